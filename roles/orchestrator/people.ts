import type { MeshEvent } from '../../protocols/events/event.ts';
import { hasTrait } from '../../protocols/generals.ts';
import type { EventId } from '../../protocols/ids.ts';
import { WIRE_VERSION } from '../../protocols/names.ts';
import type { DistributionRecord, MeshRecord } from '../../protocols/records/record.ts';
import type { AuthorPermission } from '../../protocols/repositories/permission.ts';
import { matchesApprovalCode } from '../policy/approval-code.ts';
import type { ApproverOptions } from '../policy/approvers.ts';
import { COMMANDS } from '../policy/command-table.ts';
import { type CommandOf, type CommentCommand, isRouted, listEventCommands } from '../policy/commands.ts';
import type { EventStanding } from '../policy/definitions/rule.ts';
import { computeEventTextHash, decideDevelopment } from '../policy/development.ts';
import { isPolled } from '../policy/forges/forges.ts';
import { computePlanHash, parseSplit } from '../policy/issue-plan.ts';
import { listOverrideCommands } from '../policy/override.ts';
import { isForDeveloper } from '../policy/pull-feedback.ts';
import { isRepairEvent } from '../policy/repair.ts';
import { buildOrderRecords } from '../policy/session-order.ts';
import type { Journal } from '../ports/store/journal.ts';
import { type Tables, tableKey } from '../ports/store/tables.ts';
import { getConversation, isCoveredByCode } from '../replica/queries/conversation.ts';
import { findApprovalRound } from '../replica/queries/developments.ts';
import { loadEventHistory } from '../replica/queries/event-histories.ts';
import { isFixRequest } from '../replica/queries/fix-request.ts';
import { buildForgetRecord, getLessonRow } from '../replica/queries/lessons.ts';
import {
  canActorApprove,
  canActorUse,
  decideTrust,
  findEarlyApproval,
  getNewCommentOrReview,
  isAddedByNonApprover,
} from '../replica/queries/permissions.ts';
import { isProofRequest } from '../replica/queries/proof-request.ts';
import { selectTasksForOrder } from '../replica/queries/session-orders.ts';
import { buildStopRecords, isIssueClosing } from '../replica/queries/stop-work.ts';
import { findNewestHead, loadOpenSubjectEventIds } from '../replica/queries/subject-events.ts';
import { lookupEventPull } from '../replica/tables/developed-pulls.ts';
import { developmentKey } from '../replica/tables/developments.ts';
import { isEnded } from '../replica/tables/event-history.ts';
import { getRow, rangeRows } from '../replica/tables/rows.ts';
import type { AwaitedPermissions } from './awaited-permissions.ts';
import { buildRelayRecords, findRelays } from './issues/relay.ts';
import { buildOverrideRecords } from './overrides.ts';

/** Who may approve, and where approval is required. */
export interface PeopleOptions extends ApproverOptions {
  /** Whether development in this repository needs an approval. Default: everywhere. */
  readonly isWanted?: (repository: string) => boolean;
  /** Whether a developer's pull request is merged once it is approved. Default: nowhere. */
  readonly isMergeWanted?: (repository: string) => boolean;
}

export interface PeopleCommandsParts {
  readonly journal: Journal;
  readonly tables: Tables;
  /** Absent: decisions do not wait for GitHub's answer. */
  readonly awaited?: Pick<AwaitedPermissions, 'waitDeadline' | 'describeAuthor'>;
}

/** A full git sha, or a full hash of a text: globally unambiguous. */
const FULL_HASH = /^(?:[0-9a-f]{40}|[0-9a-f]{64})$/;

/**
 * Executes the commands that members write in comments. The owner of the subject does this before it decides about the
 * comment's event, so commands run in the order of the subject, and a repeat after a crash is idempotent.
 */
export class PeopleCommands {
  readonly #options: PeopleOptions & Required<Pick<PeopleOptions, 'isWanted' | 'isMergeWanted'>>;
  readonly #parts: PeopleCommandsParts;
  /** The event with which the development of a text began in this process. Its record may not be in the tables yet. */
  readonly #begun = new Map<string, EventId>();

  constructor(options: PeopleOptions, parts: PeopleCommandsParts) {
    this.#options = { isWanted: () => true, isMergeWanted: () => false, ...options };
    this.#parts = parts;
  }

  /** Returns the commands in an event; only those that its author may use. */
  parseCommands(event: MeshEvent): readonly CommentCommand[] {
    return listEventCommands(event).filter(({ name }) => canActorUse(name, event, this.#parts.tables, this.#options));
  }

  /**
   * Monotonic time until which the decision waits for GitHub's answer about the event's author; undefined if it need
   * not wait.
   */
  awaitsUntil(event: MeshEvent): number | undefined {
    return this.#parts.awaited?.waitDeadline(event);
  }

  /** Returns why an apparently untrusted author is trusted or not, to be recorded with the decision. */
  describeAuthor(event: MeshEvent): AuthorPermission | undefined {
    return this.#parts.awaited?.describeAuthor(event);
  }

  /** True if records must be written before the event is decided. */
  needsRecords(event: MeshEvent): boolean {
    if (isIssueClosing(event) || findRelays(event, this.#parts.tables).length > 0) return true;
    if (listOverrideCommands(event).length > 0) return true;
    return this.parseCommands(event).length > 0 || this.#findLapsedApproval(event) !== undefined;
  }

  /** @param at wall-clock time at which the comment was received, so that every execution writes the same records */
  async buildRecords(event: MeshEvent, at: number): Promise<readonly MeshRecord[]> {
    const records: MeshRecord[] = [...this.#buildLapseRecords(event, at)];
    if (isIssueClosing(event)) records.push(...(await buildStopRecords(event, { at }, this.#parts)));
    for (const relay of findRelays(event, this.#parts.tables))
      records.push(...(await buildRelayRecords(relay, { cause: event, at }, this.#parts)));
    for (const command of this.parseCommands(event)) records.push(...(await this.#execute(event, command, at)));
    return [...records, ...(await buildOverrideRecords(event, { at, approvers: this.#options }, this.#parts))];
  }

  async #execute(event: MeshEvent, command: CommentCommand, at: number): Promise<readonly MeshRecord[]> {
    // Overrides have their own, stricter check of the permission.
    if (isRouted(command) || command.name === 'override') return [];
    switch (command.name) {
      case 'forget':
        return this.#buildForgetRecords(event, command.id, at);
      case 'ok':
      case 'deny':
        return this.#buildApprovalRecords(event, command, at);
      case 'pause':
      case 'resume':
      case 'cancel':
      case 'steer':
        return this.#buildSessionOrders(event, command, at);
    }
  }

  /** Returns the hash of the text whose development begins with this event; undefined if none does. */
  findDevelopment(event: MeshEvent): string | undefined {
    const { tables } = this.#parts;
    const answer = decideDevelopment({
      event,
      isWanted: this.#options.isWanted(event.repository),
      verdictOn: (hash) => {
        const approval = getRow(tables, 'approvals', tableKey(event.subject, hash));
        // Approving a plan means that the issue must not be implemented as a whole.
        return approval?.plan === undefined ? approval?.verdict : 'denied';
      },
      approvesAnnounced: this.#approvesAnnounced(event),
      hasBegun: (hash) => {
        const key = developmentKey(event.subject, hash, this.#getRound(event, hash));
        const by = this.#begun.get(key) ?? getRow(tables, 'developments', key)?.eventId;
        // The same event may be decided again if its decision could not be written.
        return by !== undefined && by !== event.id;
      },
    });
    return answer.may ? answer.textHash : undefined;
  }

  /**
   * Returns what this org knows about an event besides its content. Does not say whether a development begins with it.
   */
  resolveStanding(event: MeshEvent): EventStanding {
    const { tables } = this.#parts;
    const trust = decideTrust(event, tables);
    if (isFixRequest(event, tables, this.#options)) return { trust, ...COMMANDS.fix.match };
    if (isProofRequest(event, tables, this.#options)) return { trust, ...COMMANDS.prove.match };
    if (isRepairEvent(event)) return { trust, development: 'repair' };
    const { review, issue } = event.data;
    // Comments on lines arrive once more, with their review.
    const statement = event.kind === 'review_commented' ? undefined : getNewCommentOrReview(event);
    if (statement === undefined || lookupEventPull(event, tables) === undefined) return { trust };
    if (!canActorApprove(event, statement, tables, this.#options)) return { trust };
    if (review === undefined) {
      const isAsked = issue?.state === 'open' && isForDeveloper(statement.body, issue.author);
      return { trust, development: isAsked ? 'reviewed' : undefined };
    }
    if (review.state !== 'approved') return { trust, development: 'reviewed' };
    return { trust, development: this.#options.isMergeWanted(event.repository) ? 'approved' : undefined };
  }

  /** Remembers a development whose decision is about to be recorded, and returns it for that record. */
  markBegun(event: Pick<MeshEvent, 'id' | 'subject'>, textHash: string): DistributionRecord['development'] {
    const round = this.#getRound(event, textHash);
    this.#begun.set(developmentKey(event.subject, textHash, round), event.id);
    return { textHash, round };
  }

  #getRound({ subject }: Pick<MeshEvent, 'subject'>, textHash: string): number | undefined {
    return getRow(this.#parts.tables, 'approvals', tableKey(subject, textHash))?.round;
  }

  /** The product owner comments before it sets the label, and records its code before it comments. */
  #approvesAnnounced(event: MeshEvent): boolean {
    const conversation = event.kind === 'issue_commented' ? this.#conversationOf(event) : undefined;
    if (conversation === undefined || conversation.textHash !== computeEventTextHash(event)) return false;
    const { status, textHash, code } = conversation;
    const approval = getRow(this.#parts.tables, 'approvals', tableKey(event.subject, textHash));
    const isAnnounced = !this.#isEarly(event, textHash) || (status === 'analyzing' && code !== undefined);
    return isAnnounced && approval?.eventId === event.id;
  }

  /**
   * Returns the hash of a text that was approved before its questions were answered, and to which someone who may not
   * approve has now added.
   */
  #findLapsedApproval(event: MeshEvent): string | undefined {
    const { tables } = this.#parts;
    const textHash = isAddedByNonApprover(event, tables, this.#options) ? findEarlyApproval(event, tables) : undefined;
    if (textHash === undefined) return undefined;
    return this.#begun.has(developmentKey(event.subject, textHash, this.#getRound(event, textHash)))
      ? undefined
      : textHash;
  }

  #buildLapseRecords(event: MeshEvent, at: number): MeshRecord[] {
    const textHash = this.#findLapsedApproval(event);
    if (textHash === undefined) return [];
    const { subject, id: eventId } = event;
    const reason = 'a user who may not approve added to the issue before it was ready';
    const decision = { verdict: 'denied', lapsed: true, by: 'mindmesh', via: 'comment', eventId, reason } as const;
    return [{ v: WIRE_VERSION, type: 'approval', at, subject, textHash, ...decision }];
  }

  #buildForgetRecords(event: MeshEvent, id: string, at: number): MeshRecord[] {
    const row = getLessonRow(event, id, this.#parts.tables);
    return row === undefined || row.forgotten ? [] : [buildForgetRecord(row.lesson, { by: event.actor, at })];
  }

  async #buildApprovalRecords(event: MeshEvent, command: CommandOf<'ok' | 'deny'>, at: number): Promise<MeshRecord[]> {
    // Read together with the code that is matched: the product owner may announce something else at any moment.
    const announced = this.#conversationOf(event);
    const textHash = await this.#resolveTextHash(event, command);
    if (textHash === undefined) return [];
    const { plan } = announced?.textHash === textHash ? parseSplit(announced) : {};
    const isForPlan = plan !== undefined && plan.isDone !== true && command.name === 'ok' && command.hash !== textHash;
    // Anyone's comment may have replaced the plan, so only the approval code shows which version was read.
    if (isForPlan && (command.hash === undefined || announced?.code?.startsWith(command.hash) !== true)) return [];
    const { subject, actor, id } = event;
    const verdict = command.name === 'ok' ? 'approved' : 'denied';
    const reason = command.name === 'deny' && command.reason !== undefined && { reason: command.reason };
    const early = verdict === 'approved' && !isForPlan && this.#isEarly(event, textHash) && { early: true as const };
    const round = verdict === 'approved' ? await this.#findRound(event, textHash) : undefined;
    const approval = {
      subject,
      textHash,
      verdict,
      by: actor,
      via: 'comment',
      eventId: id,
      ...reason,
      ...early,
      ...(round && { round }),
      ...(isForPlan && { plan: computePlanHash(plan) }),
    } as const;
    const stops = verdict === 'denied' ? await buildStopRecords(event, { at, textHash }, this.#parts) : [];
    const relay = { subject, facts: { decidedAt: at } };
    const relayed = plan === undefined ? [] : await buildRelayRecords(relay, { cause: event, at }, this.#parts);
    return [{ v: WIRE_VERSION, type: 'approval', at, ...approval }, ...stops, ...relayed];
  }

  /** An approval on a closed issue starts no new round, because anyone who reopens the issue would trigger it. */
  async #findRound(event: MeshEvent, textHash: string): Promise<number | undefined> {
    if (event.data.issue?.state !== 'open') return this.#getRound(event, textHash);
    return findApprovalRound({ subject: event.subject, textHash }, this.#parts);
  }

  /**
   * Returns the hash that a command refers to: the issue's text when the comment was written, the head of the pull
   * request, or a text that an agent asked about.
   */
  async #resolveTextHash(event: MeshEvent, { name, hash }: CommandOf<'ok' | 'deny'>): Promise<string | undefined> {
    const text = computeEventTextHash(event);
    if (text !== undefined && (hash === undefined || matchesApprovalCode(hash, text, this.#conversationOf(event)))) {
      if (name === 'deny' || hash === text) return text;
      const isSeen = hash !== undefined || this.#hasSeen(event, text);
      return isSeen && !(await this.#hasUnreadAddition(event, text, hash !== undefined)) ? text : undefined;
    }
    const headSha = hash === undefined ? undefined : event.data.pullRequest?.head.sha;
    const known = new Set([
      ...(headSha === undefined ? [] : [headSha]),
      ...(await this.#listRequestedHashes(event.subject)),
    ]);
    const matches = [...known].filter((each) => hash === undefined || each.startsWith(hash));
    if (matches.length === 1) return matches[0];
    if (hash === undefined || event.data.issue?.isPullRequest !== true) return undefined;
    if (FULL_HASH.test(hash)) return hash;
    const head = await findNewestHead(event.subject, this.#parts);
    return head?.startsWith(hash) ? head : undefined;
  }

  /**
   * A command without a hash may mean an older text, because the author could have edited it at the same moment. So it
   * counts only from the author of the issue, or for a text that was announced as ready before it was written.
   */
  #hasSeen(event: MeshEvent, textHash: string): boolean {
    if (event.data.issue?.author === event.actor) return true;
    if (this.#isEarly(event, textHash)) return false;
    // A poll may find the comment after webhooks have brought a later edit, and that edit was announced.
    const announced = getRow(this.#parts.tables, 'agent_rows', tableKey('conversations', event.subject));
    return !isPolled(event) || (announced !== undefined && announced.at <= Date.parse(event.time));
  }

  /** True for an issue if exactly this text has not been announced as ready yet. */
  #isEarly(event: MeshEvent, textHash: string): boolean {
    if (computeEventTextHash(event) !== textHash) return false;
    const conversation = this.#conversationOf(event);
    const isPastQuestions = conversation?.status === 'ready_for_dev' || conversation?.status === 'in_development';
    return !isPastQuestions || conversation.textHash !== textHash;
  }

  #conversationOf({ subject }: MeshEvent) {
    return getConversation(subject, this.#parts.tables);
  }

  /**
   * True while an addition by someone who may not approve is still being read: nobody has been shown yet what an
   * approval would cover.
   */
  async #hasUnreadAddition(event: MeshEvent, textHash: string, hasCode: boolean): Promise<boolean> {
    const { tables } = this.#parts;
    const conversation = this.#conversationOf(event);
    if (conversation?.textHash !== textHash) return false;
    for (const eventId of await loadOpenSubjectEventIds(event.subject, tables)) {
      // The approval code in the command already covers this event.
      if (eventId === event.id || (hasCode && eventId === conversation.eventId && conversation.code !== undefined))
        continue;
      const { event: other, distribution, tasks } = await loadEventHistory(eventId, this.#parts);
      if (hasCode && other !== undefined && isCoveredByCode(other, conversation)) continue;
      // Only the command's event has a permission lookup, so the approver's own comment may look like anyone's.
      if (other?.actor === event.actor && other.actortype === 'user') continue;
      const isRead =
        distribution !== undefined && tasks.every((task) => !hasTrait(task.general, 'refines-issues') || isEnded(task));
      if (!isRead && other !== undefined && isAddedByNonApprover(other, tables, this.#options)) return true;
    }
    return false;
  }

  async #listRequestedHashes(subject: string): Promise<string[]> {
    const rows = await rangeRows(this.#parts.tables, 'approvals_asked');
    const isOpen = (eventId: string) => getRow(this.#parts.tables, 'open', eventId) !== undefined;
    return rows.flatMap(([, row]) => (row.subject === subject && isOpen(row.eventId) ? [row.textHash] : []));
  }

  /** Applies a command to all open events of the subject except the comment's own. */
  async #buildSessionOrders(
    { id, subject, actor: by }: MeshEvent,
    command: CommandOf<'pause' | 'resume' | 'cancel' | 'steer'>,
    at: number,
  ): Promise<MeshRecord[]> {
    const order = { order: command.name, by, at, ...(command.name === 'steer' && { text: command.text }) };
    const records: MeshRecord[] = [];
    for (const eventId of await loadOpenSubjectEventIds(subject, this.#parts.tables)) {
      if (eventId === id) continue;
      const history = await loadEventHistory(eventId, this.#parts);
      for (const task of selectTasksForOrder(history, order.order)) records.push(...buildOrderRecords(task, order));
    }
    return records;
  }
}
