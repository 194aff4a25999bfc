import { MAX_HOPS } from '../../protocols/effects/marker.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { buildSlotId, type EventId, type PeerId } from '../../protocols/ids.ts';
import { DAY_MS, HOUR_MS } from '../../protocols/time.ts';
import { CODE_DIGITS } from '../policy/approval-code.ts';
import { type ApproverOptions, isWrittenByPerson, scopeApprovers } from '../policy/approvers.ts';
import { asksForHelp, findMisspeltCommand, isAddressed, parseCommands } from '../policy/commands.ts';
import { mentionsMesh } from '../policy/question.ts';
import { StandbyRunner } from '../policy/standby-runner.ts';
import { rankWriters } from '../policy/writing-order.ts';
import type { Effect, EffectService } from '../ports/effects.ts';
import type { Roster } from '../ports/mesh/roster.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Journal } from '../ports/store/journal.ts';
import { type Tables, tableKey } from '../ports/store/tables.ts';
import { getConversation } from '../replica/queries/conversation.ts';
import { loadEventHistory } from '../replica/queries/event-histories.ts';
import { getLessonRow } from '../replica/queries/lessons.ts';
import { canActorApprove, getNewCommentOrReview } from '../replica/queries/permissions.ts';
import { getEventRow } from '../replica/queries/subject-events.ts';
import { rangeRows } from '../replica/tables/rows.ts';
import { type CommandReply, chooseReply, OWN_ACCOUNT_REPLY } from './command-reply.ts';
import { type DecidedComment, explainIneffectiveCommands } from './ineffective-commands.ts';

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

const COMMANDS: readonly (readonly [usage: string, effect: string, only?: Place])[] = [
  ['review', 'Reviews the changes since the last review', 'pull request'],
  ['review full', 'Reviews the whole change again', 'pull request'],
  ['why', 'Shows the state of the review, and why a reviewer was skipped', 'pull request'],
  ['ask QUESTION', 'Answers a question. You can also mention this account in your question', 'pull request'],
  ['fix [WHAT]', 'Pushes a fix, or suggests one', 'pull request'],
  ['prove', 'Writes and runs a test for the finding in this thread, or for all open findings', 'pull request'],
  ['ok [HASH]', 'Allows what an agent is waiting to do. HASH selects a request or a commit', 'pull request'],
  ['ok [CODE]', 'Approves this issue for development', 'issue'],
  ['deny [REASON]', 'Denies or withdraws an approval'],
  ['steer TEXT', 'Sends a message to the agents that are working here'],
  ['pause', 'Pauses the agents'],
  ['resume', 'Resumes the agents'],
  ['cancel', 'Cancels the agents’ work'],
  ['forget ID', 'Deletes a lesson learned in this repository'],
];

const SLOT = buildSlotId('commands');
/** Long enough for the previous node to have recorded its reply. */
const TURN_MS = 60_000;
/** A later reply would be useless. */
const MAX_REPLY_AGE_MS = HOUR_MS;
/** A reply is never older than its comment; clocks may differ by this much. */
const MAX_CLOCK_SKEW_MS = DAY_MS;
/** Number of recent events that a node scans at startup. */
const STARTUP_SCAN_LIMIT = 1_000;
const COMMENT_KINDS: readonly string[] = ['issue_commented', 'pr_commented', 'review_commented'];

/**
 * Replies once to each comment with commands from a member: with a reaction if they were accepted, otherwise with the
 * reason. Untrusted authors get no reply. Commands run when their event is decided, so the reply waits for that.
 */
export class CommandReplies {
  readonly #options: CommandRepliesOptions;
  readonly #parts: CommandRepliesParts;
  readonly #runner: StandbyRunner;
  readonly #undecided = new Set<EventId>();

  constructor(options: CommandRepliesOptions, parts: CommandRepliesParts) {
    this.#options = options;
    this.#parts = parts;
    this.#runner = new StandbyRunner(
      { self: options.self, turnMs: TURN_MS, failure: 'cannot reply to a command' },
      parts,
    );
    parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) {
        if (!decoded.ok) continue;
        const { record } = decoded;
        if (
          record.type === 'event' &&
          (isCommandComment(record.event) || mentionsMesh(record.event, options.approvers))
        )
          this.#scheduleReply(record.event.id, record.at);
        if (record.type === 'distribution' && this.#undecided.delete(record.eventId)) {
          this.#scheduleReply(record.eventId, record.at);
        }
      }
    });
  }

  /** Schedules the replies that an earlier boot did not post. */
  async start(): Promise<void> {
    for (const [, line] of await rangeRows(this.#parts.tables, 'events', { limit: STARTUP_SCAN_LIMIT })) {
      if (COMMENT_KINDS.includes(line.kind)) this.#scheduleReply(line.eventId, line.at);
    }
  }

  stop(): Promise<void> {
    return this.#runner.stop();
  }

  #scheduleReply(eventId: EventId, at: number): void {
    const { roster, runtime, service, tables } = this.#parts;
    if (at < runtime.wall() - MAX_REPLY_AGE_MS || !service.serves('reaction')) return;
    const subject = getEventRow(eventId, tables)?.subject ?? '';
    this.#runner.add({
      key: eventId,
      order: rankWriters(eventId, { kind: 'comment', subject }, roster.members()),
      facts: { eventId },
      run: async ({ signal }) => {
        await this.#write(eventId, signal);
        return undefined;
      },
    });
  }

  async #write(eventId: EventId, signal: AbortSignal): Promise<void> {
    const { service, runtime } = this.#parts;
    // Added first: the decision may be recorded while the history is read.
    this.#undecided.add(eventId);
    const { event, distribution, receivedAt = 0 } = await loadEventHistory(eventId, this.#parts);
    if (event === undefined || distribution === undefined) return;
    this.#undecided.delete(eventId);
    if (receivedAt < runtime.wall() - MAX_REPLY_AGE_MS) return;
    const reply = await this.#buildReply({ event, distribution, receivedAt });
    const effect = reply && toEffect(event, reply);
    if (effect !== undefined && service.serves(effect.kind)) await service.perform(effect, signal);
  }

  async #buildReply(comment: DecidedComment): Promise<CommandReply | undefined> {
    const { event, receivedAt } = comment;
    const { tables } = this.#parts;
    if (mentionsMesh(event, this.#options.approvers)) return this.#acknowledgeMention(comment);
    const statement = isCommandComment(event) ? getNewCommentOrReview(event) : undefined;
    if (statement === undefined) return undefined;
    const { approvers } = this.#options;
    if (
      isWrittenByPerson(event, statement) &&
      scopeApprovers(approvers, event.repository).isOwn?.(event.actor) === true
    )
      return OWN_ACCOUNT_REPLY;
    if (!canActorApprove(event, statement, tables, approvers)) return undefined;
    const approvals = await rangeRows(tables, 'approvals', { prefix: tableKey(event.subject, '') });
    // A newer one may have replaced it.
    const isDecisionRecorded = approvals.some(([, { eventId, at }]) => eventId === event.id || at > receivedAt);
    const conversation = getConversation(event.subject, tables);
    const code =
      conversation?.status === 'ready_for_dev'
        ? (conversation.code ?? conversation.textHash).slice(0, CODE_DIGITS)
        : undefined;
    const commands = parseCommands(statement.body);
    const unforgotten = commands
      .flatMap((command) => (command.name === 'forget' ? [command.id] : []))
      .filter((id) => getLessonRow(event, id, tables)?.forgotten === undefined);
    return chooseReply({
      commands,
      unforgotten,
      misspelt: findMisspeltCommand(statement.body),
      help: asksForHelp(statement.body)
        ? formatHelp(event.kind === 'issue_commented' ? 'issue' : 'pull request')
        : undefined,
      isDecisionRecorded,
      code,
      unmet: await explainIneffectiveCommands(commands, comment, this.#parts),
    });
  }

  /**
   * A mention that reaches no general gets no explanation: answers may be disabled, and the account may be a person's.
   */
  #acknowledgeMention({ event, distribution }: DecidedComment): CommandReply | undefined {
    const isApprover = canActorApprove(event, { author: event.actor }, this.#parts.tables, this.#options.approvers);
    return isApprover && distribution.isQuestion === true ? { react: 'eyes' } : undefined;
  }
}

/** Whether a new comment addresses the mesh. */
function isCommandComment(event: MeshEvent): boolean {
  return COMMENT_KINDS.includes(event.kind) && isAddressed(event.data.comment?.body ?? '');
}

/** Undefined if nobody could read the reply. */
function toEffect(event: MeshEvent, reply: CommandReply): Effect | undefined {
  const { id: eventId, kind, repository, hops, time } = event;
  const { comment, issue, pullRequest, readers } = event.data;
  const number = issue?.number ?? pullRequest?.number;
  if (comment === undefined || number === undefined || readers === 'nobody' || hops + 1 > MAX_HOPS) return undefined;
  // Another node may have written it before this one took its turn.
  const base = { eventId, slot: SLOT, name: 'reply', hops: hops + 1, isRepeat: true };
  if ('say' in reply) {
    const since = new Date(Date.parse(time) - MAX_CLOCK_SKEW_MS).toISOString();
    return { ...base, kind: 'comment', target: { repository, number, since }, body: reply.say };
  }
  const target = { repository, comment: comment.id, on: kind === 'review_commented' ? 'line' : 'thread' };
  return { ...base, kind: 'reaction', target, body: { content: reply.react } };
}

type Place = 'issue' | 'pull request';

/** Returns the answer to `/mindmesh help`: the commands that work in this place. */
function formatHelp(place: Place): string {
  const rows = COMMANDS.filter(([, , only = place]) => only === place).map(
    ([usage, effect]) => `| \`/mindmesh ${usage}\` | ${effect} |`,
  );
  const intro = `Write a command on a line of its own, in a new comment on this ${place}.`;
  return [intro, '', '| Command | Effect |', '|---|---|', ...rows].join('\n');
}
