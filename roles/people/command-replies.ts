import type { MeshEvent } from '../../protocols/event.ts';
import { type EventId, type PeerId, slotOf } from '../../protocols/ids.ts';
import { MAX_HOPS } from '../../protocols/marker.ts';
import { DAY_MS, HOUR_MS } from '../../protocols/time.ts';
import { CODE_DIGITS } from '../policy/approval-code.ts';
import { type ApproverOptions, isPersons } from '../policy/approvers.ts';
import { commandsIn, isAddressed, misspeltIn } from '../policy/commands.ts';
import { TurnTaking } from '../policy/turn-taking.ts';
import { writingOrder } from '../policy/writing-order.ts';
import type { Effect, EffectService } from '../ports/effects.ts';
import type { Journal } from '../ports/journal.ts';
import type { Roster } from '../ports/roster.ts';
import type { Runtime } from '../ports/runtime.ts';
import { type Tables, tableKey } from '../ports/tables.ts';
import { conversationOf } from '../replica/queries/conversation.ts';
import { loadStory } from '../replica/queries/event-histories.ts';
import { mayApproveIn, wordIn } from '../replica/queries/permissions.ts';
import { rangeRows } from '../replica/tables/rows.ts';
import { type Reply, replyTo, TO_OWN_ACCOUNT } from './command-reply.ts';

export interface CommandRepliesOptions {
  readonly self: PeerId;
  readonly approvers?: ApproverOptions;
}

export interface CommandRepliesParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly roster: Roster;
  readonly service: EffectService;
  readonly runtime: Pick<Runtime, 'after' | 'random' | 'wall' | 'log'>;
}

const SLOT = slotOf('commands');
/** By then the node before has recorded what it wrote. */
const TURN_MS = 60_000;
/** Later than this a reply is of no use. */
const NEWS_MS = HOUR_MS;
/** A reply is never older than its comment; clocks may differ by this much. */
const CLOCKS_MS = DAY_MS;
/** Newest events that a node looks through when it starts. */
const LOOKED_THROUGH = 1_000;
const COMMENTS: readonly string[] = ['issue_commented', 'pr_commented', 'review_commented'];

/**
 * Replies to commands of members: a reaction if the command was accepted, else the reason, once for each comment.
 * Strangers get no reply. Commands are executed with the decision about their event, so the reply waits for it.
 */
export class CommandReplies {
  readonly #options: CommandRepliesOptions;
  readonly #parts: CommandRepliesParts;
  readonly #turns: TurnTaking;
  readonly #undecided = new Set<EventId>();

  constructor(options: CommandRepliesOptions, parts: CommandRepliesParts) {
    this.#options = options;
    this.#parts = parts;
    this.#turns = new TurnTaking({ self: options.self, turnMs: TURN_MS, failure: 'cannot reply to a command' }, parts);
    parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) {
        if (!decoded.ok) continue;
        const { record } = decoded;
        if (record.type === 'event' && isSpoken(record.event)) this.#answer(record.event.id, record.at);
        if (record.type === 'distribution' && this.#undecided.delete(record.eventId)) {
          this.#answer(record.eventId, record.at);
        }
      }
    });
  }

  /** Catches up with what an earlier boot left undone. */
  async start(): Promise<void> {
    for (const [, line] of await rangeRows(this.#parts.tables, 'events', { limit: LOOKED_THROUGH })) {
      if (COMMENTS.includes(line.kind)) this.#answer(line.eventId, line.at);
    }
  }

  stop(): Promise<void> {
    return this.#turns.stop();
  }

  #answer(eventId: EventId, at: number): void {
    const { roster, runtime, service } = this.#parts;
    if (at < runtime.wall() - NEWS_MS || !service.serves('reaction')) return;
    this.#turns.add({
      key: eventId,
      order: writingOrder(eventId, 'comment', roster.members()),
      facts: { eventId },
      run: async ({ signal }) => {
        await this.#write(eventId, signal);
        return undefined;
      },
    });
  }

  async #write(eventId: EventId, signal: AbortSignal): Promise<void> {
    const { service, runtime } = this.#parts;
    // Added first: the decision may be recorded while the story is read.
    this.#undecided.add(eventId);
    const { event, distribution, receivedAt = 0 } = await loadStory(eventId, this.#parts);
    if (event === undefined || distribution === undefined) return;
    this.#undecided.delete(eventId);
    if (receivedAt < runtime.wall() - NEWS_MS) return;
    const reply = await this.#replyTo(event, receivedAt);
    const effect = reply && effectOf(event, reply);
    if (effect !== undefined && service.serves(effect.kind)) await service.perform(effect, signal);
  }

  async #replyTo(event: MeshEvent, receivedAt: number): Promise<Reply | undefined> {
    const { tables } = this.#parts;
    const word = isSpoken(event) ? wordIn(event) : undefined;
    if (word === undefined) return undefined;
    const { approvers } = this.#options;
    if (isPersons(event, word) && approvers?.isOwn?.(event.actor) === true) return TO_OWN_ACCOUNT;
    if (!mayApproveIn(event, word, tables, approvers)) return undefined;
    const words = await rangeRows(tables, 'approvals', { prefix: tableKey(event.subject, '') });
    // A newer one may have replaced it.
    const isDecisionRecorded = words.some(([, { eventId, at }]) => eventId === event.id || at > receivedAt);
    const told = conversationOf(event.subject, tables);
    const code = told?.status === 'ready_for_dev' ? (told.code ?? told.textHash).slice(0, CODE_DIGITS) : undefined;
    return replyTo({ commands: commandsIn(word.body), misspelt: misspeltIn(word.body), isDecisionRecorded, code });
  }
}

/** Whether a new comment addresses the mesh. */
function isSpoken(event: MeshEvent): boolean {
  return COMMENTS.includes(event.kind) && isAddressed(event.data.comment?.body ?? '');
}

/** Undefined if nobody could read the reply. */
function effectOf(event: MeshEvent, reply: Reply): Effect | undefined {
  const { id: eventId, kind, repository, hops, time } = event;
  const { comment, issue, pullRequest, readers } = event.data;
  const number = issue?.number ?? pullRequest?.number;
  if (comment === undefined || number === undefined || readers === 'nobody' || hops + 1 > MAX_HOPS) return undefined;
  // Another node may have written it before this one took its turn.
  const about = { eventId, slot: SLOT, name: 'reply', hops: hops + 1, isRepeat: true };
  if ('say' in reply) {
    const since = new Date(Date.parse(time) - CLOCKS_MS).toISOString();
    return { ...about, kind: 'comment', target: { repository, number, since }, body: reply.say };
  }
  const target = { repository, comment: comment.id, on: kind === 'review_commented' ? 'line' : 'thread' };
  return { ...about, kind: 'reaction', target, body: { content: reply.react } };
}
