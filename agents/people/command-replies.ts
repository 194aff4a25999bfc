import { COMMENT_KINDS } from '#protocols/definitions/command.ts';
import { MAX_HOPS } from '#protocols/effects/marker.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { findGeneralKind, hasTrait } from '#protocols/generals.ts';
import { buildSlotId, type EventId, generalOfSlot, type PeerId, type TaskId } from '#protocols/ids.ts';
import { PERMISSION_WAIT_MS } from '#protocols/repositories/permission.ts';
import { DAY_MS, HOUR_MS } from '#protocols/time.ts';
import { REPOSITORY_PAUSED } from '#protocols/work/pause.ts';
import { StandbyRunner } from '#roles/background/standby-runner.ts';
import type { QueueRuntime } from '#roles/background/work-queue.ts';
import { rankWriters } from '#roles/background/writing-order.ts';
import { type ApproverOptions, isWrittenByPerson, scopeApprovers } from '#roles/policy/approvers.ts';
import { COMMAND_NAMES } from '#roles/policy/command-table.ts';
import {
  asksForHelp,
  findMisspeltCommand,
  getCommentPlace,
  isByWriter,
  isCommandComment,
  parseCommands,
} from '#roles/policy/commands.ts';
import { findLooseCommand, type LooseCommand } from '#roles/policy/loose-commands.ts';
import { mentionsMesh } from '#roles/policy/question.ts';
import { SAME_ACT_RULE } from '#roles/policy/same-act.ts';
import type { Effect, EffectService } from '#roles/ports/effects.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { canActorUse, getPermissionLookup } from '#roles/replica/queries/permissions.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { findThreadTarget } from '../context/task/tool-context.ts';
import { CODE_DIGITS } from '../develop/routing/approval-code.ts';
import { findUnseenDenial } from '../develop/routing/approvals.ts';
import { READY_LABEL } from '../develop/tables/development-rule.ts';
import { getLessonRow } from '../repository/lessons/queries.ts';
import { listOverrideCommands } from '../review/overrides/override.ts';
import {
  type CommandReply,
  chooseReply,
  explainLooseCommand,
  OWN_ACCOUNT_REPLY,
  UNCONFIRMED_REPLY,
} from './command-reply.ts';
import { formatDecision, formatPostedDecision, isDecisionEvent, isStandingDenial } from './decisions.ts';
import { describeOutcome, explainUnstarted, listUsedCommands } from './defined-commands.ts';
import { type DecidedComment, explainIneffectiveCommands } from './ineffective-commands.ts';
import { describeOverrides } from './override-reply.ts';
import { REVIEW_ID_OFFSET, restateCommands } from './restated-commands.ts';

export interface CommandRepliesOptions {
  readonly self: PeerId;
  readonly approvers?: ApproverOptions;
}

export interface CommandRepliesParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly roster: Roster;
  readonly service: EffectService;
  readonly runtime: QueueRuntime;
  readonly redact: Redact;
}

type Reply = CommandReply | { readonly unlabel: string };

const SLOT = buildSlotId('commands');
/** Long enough for the previous node to have recorded its reply. */
const TURN_MS = 60_000;
/** A later reply would be useless. A command may wait for the forge first. */
const MAX_REPLY_AGE_MS = HOUR_MS;
/** A reply is never older than its comment; clocks may differ by this much. */
const MAX_CLOCK_SKEW_MS = DAY_MS;
/** Number of recent events that a node scans at startup. */
const STARTUP_SCAN_LIMIT = 1_000;

/**
 * Replies once to each comment with commands from a person who may use some: with a reaction if they were accepted,
 * otherwise with the reason. Others get no reply. Commands run when their event is decided, so the reply waits for that.
 * A command in a form that does not run gets a hint.
 * If a Markdown general ends without answering its command, a second reply reports that.
 * A decision that was made outside the forge is posted in place of its comment.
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
          (isDecisionEvent(record.event.id) || addressesMesh(record.event, options.approvers))
        )
          this.#scheduleReply(record.event.id, record.at);
        if (record.type === 'distribution' && this.#undecided.delete(record.eventId)) {
          this.#scheduleReply(record.eventId, record.at);
        }
        if ((record.type === 'done' || record.type === 'dead') && this.#mayEndCommand(record))
          this.#scheduleReply(record.eventId, record.at);
      }
    });
  }

  /** Schedules the replies that an earlier boot did not post. */
  async start(): Promise<void> {
    for (const [, line] of await rangeRows(this.#parts.tables, 'events', { limit: STARTUP_SCAN_LIMIT })) {
      if (COMMENT_KINDS.includes(line.kind) || line.kind === 'review_submitted' || isDecisionEvent(line.eventId))
        this.#scheduleReply(line.eventId, line.at);
    }
  }

  stop(): Promise<void> {
    return this.#runner.stop();
  }

  #mayEndCommand({ eventId, slot }: TaskId): boolean {
    if (findGeneralKind(generalOfSlot(slot)) !== undefined) return false;
    return COMMENT_KINDS.includes(getEventRow(eventId, this.#parts.tables)?.kind ?? '');
  }

  #scheduleReply(eventId: EventId, at: number): void {
    const { roster, runtime, service, tables } = this.#parts;
    if (at < runtime.wall() - MAX_REPLY_AGE_MS - PERMISSION_WAIT_MS || !service.serves('reaction')) return;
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
    const { service, runtime, tables } = this.#parts;
    // Added first: the decision may be recorded while the history is read.
    this.#undecided.add(eventId);
    const { event, distribution, tasks, receivedAt = 0 } = await loadEventHistory(eventId, this.#parts);
    if (event === undefined || distribution === undefined) return;
    this.#undecided.delete(eventId);
    // The other event of the same comment gets the reply.
    if (distribution.rule === SAME_ACT_RULE) return;
    if (distribution.rule === REPOSITORY_PAUSED) return;
    const hasWaited = listOverrideCommands(event).length > 0 || getPermissionLookup(eventId, tables) !== undefined;
    const since = hasWaited ? distribution.at : receivedAt;
    const comment = { event, distribution, receivedAt };
    const used = listUsedCommands(comment);
    const thread = used.length > 0 ? findThreadTarget(event) : undefined;
    const isRecent = (at = 0) => at >= runtime.wall() - MAX_REPLY_AGE_MS;
    const post = async (name: string, reply: Reply | undefined) => {
      const effect = reply && toEffect(event, reply, name, thread);
      if (effect !== undefined && service.serves(effect.kind)) await service.perform(effect, signal);
    };
    // First, because the reaction fails if the comment was deleted.
    for (const task of tasks.filter(({ done, dead }) => isRecent((done ?? dead)?.at))) {
      const command = used.find(({ general }) => general === task.general);
      const say = command && describeOutcome(command.name, task, event);
      if (say !== undefined) await post(`${task.state}-${task.slot}`, { say });
    }
    const decision = formatPostedDecision(event, this.#parts.redact);
    if (decision !== undefined) await post('decision', { say: decision });
    if (isRecent(since)) await post('reply', await this.#buildReply(comment));
    if (isStandingDenial(event, tables)) await post('unready', { unlabel: READY_LABEL });
  }

  async #buildReply(comment: DecidedComment): Promise<CommandReply | undefined> {
    const { event, receivedAt } = comment;
    const { tables } = this.#parts;
    // The restated comment gets the reply.
    if (restateCommands(event, this.#options.approvers ?? {}, tables) !== undefined) return undefined;
    if (this.#isUnconfirmed(event)) return UNCONFIRMED_REPLY;
    const loose = findLooseCommand(event, this.#options.approvers);
    if (loose !== undefined) return this.#buildHint(loose, comment);
    if (mentionsMesh(event, this.#options.approvers)) return this.#acknowledgeMention(comment);
    const statement = isCommandComment(event) ? event.data.comment : undefined;
    const place = getCommentPlace(event);
    if (statement === undefined || place === undefined) return undefined;
    const { approvers } = this.#options;
    if (
      isWrittenByPerson(event, statement) &&
      scopeApprovers(approvers, event.repository).isOwn?.(event.actor) === true
    )
      return OWN_ACCOUNT_REPLY;
    const names = COMMAND_NAMES.filter((name) => canActorUse(name, event, tables, approvers));
    const { commands: defined = [] } = comment.distribution;
    const usable = { place, names, defined: defined.filter(({ applies }) => applies) };
    const used = listUsedCommands(comment);
    if (names.length + usable.defined.length + used.length === 0) return undefined;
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
    const denial = findUnseenDenial(event, tables);
    return chooseReply({
      denial: denial && formatDecision(denial, this.#parts.redact),
      commands,
      unforgotten,
      misspelt: findMisspeltCommand(statement.body, defined),
      usable,
      defined: used.map((command) => explainUnstarted(command, comment)),
      asksForHelp: asksForHelp(statement.body),
      overridden: names.includes('override') ? describeOverrides(event, tables) : undefined,
      isDecisionRecorded,
      code,
      unmet: await explainIneffectiveCommands(commands, comment, this.#parts),
    });
  }

  /** Whether the event shows somebody who may use commands, and the forge has not confirmed it. Others get no reply. */
  #isUnconfirmed(event: MeshEvent): boolean {
    const { approvers = {} } = this.#options;
    const { permission, problem } = getPermissionLookup(event.id, this.#parts.tables) ?? {};
    if (problem === undefined || !addressesMesh(event, approvers)) return false;
    return isByWriter(event, approvers, undefined) && !isByWriter(event, approvers, permission);
  }

  #buildHint(loose: LooseCommand, { event, distribution }: DecidedComment): CommandReply | undefined {
    const names = COMMAND_NAMES.filter((each) => canActorUse(each, event, this.#parts.tables, this.#options.approvers));
    // On its own pull request, the developer takes such a request in any form.
    const isDeveloping = [...distribution.slots, ...distribution.waiting].some(({ general }) =>
      hasTrait(general, 'develops'),
    );
    if (names.length === 0 || (isDeveloping && (loose.name === 'fix' || loose.name === 'steer'))) return undefined;
    return { say: explainLooseCommand(loose, { place: getCommentPlace(event) ?? 'pull request', names }) };
  }

  /**
   * A mention that reaches no general gets no explanation: answers may be disabled, and the account may be a person's.
   */
  #acknowledgeMention({ event, distribution }: DecidedComment): CommandReply | undefined {
    const isAllowed = canActorUse('ask', event, this.#parts.tables, this.#options.approvers);
    return isAllowed && distribution.isQuestion === true ? { react: 'eyes' } : undefined;
  }
}

function addressesMesh(event: MeshEvent, approvers: ApproverOptions | undefined): boolean {
  return isCommandComment(event) || mentionsMesh(event, approvers) || findLooseCommand(event, approvers) !== undefined;
}

/** Undefined if nobody could read the reply. */
function toEffect(
  event: MeshEvent,
  reply: Reply,
  name: string,
  thread: Effect['target'] | undefined,
): Effect | undefined {
  const { id: eventId, kind, repository, hops, time } = event;
  const { comment, issue, pullRequest, readers } = event.data;
  const number = issue?.number ?? pullRequest?.number;
  if (number === undefined || readers === 'nobody' || hops + 1 > MAX_HOPS) return undefined;
  // Another node may have written it before this one took its turn.
  const base = { eventId, slot: SLOT, name, hops: hops + 1, isRepeat: true };
  if ('unlabel' in reply)
    return { ...base, kind: 'label', target: { repository, number }, body: { remove: [reply.unlabel] } };
  if ('say' in reply) {
    if (thread !== undefined) return { ...base, kind: 'reply', target: thread, body: reply.say };
    const since = new Date(Date.parse(time) - MAX_CLOCK_SKEW_MS).toISOString();
    return { ...base, kind: 'comment', target: { repository, number, since }, body: reply.say };
  }
  // The text of a review cannot get a reaction.
  if (comment === undefined || comment.id >= REVIEW_ID_OFFSET) return undefined;
  const target = { repository, comment: comment.id, on: kind === 'review_commented' ? 'line' : 'thread' };
  return { ...base, kind: 'reaction', target, body: { content: reply.react } };
}
