import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import type { ApproverOptions } from '#roles/policy/approvers.ts';
import type { CommandOf } from '#roles/policy/commands.ts';
import { isPolled } from '#roles/policy/forges/forges.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getConversation, isCoveredByCode } from '#roles/replica/queries/conversation.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { findNewestHead, loadOpenSubjectEventIds } from '#roles/replica/queries/subject-events.ts';
import { isEnded } from '#roles/replica/tables/event-history.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import { computeEventTextHash } from '../tables/development-rule.ts';
import { computePlanHash, parseSplit } from '../tables/issue-plan.ts';
import { findApprovalRound } from '../tables/rounds.ts';
import { isAddedByNonApprover } from './additions.ts';
import { matchesApprovalCode } from './approval-code.ts';
import { buildRelayRecords } from './relay.ts';
import { buildStopRecords } from './stop-work.ts';

/** A full git sha, or a full hash of a text: globally unambiguous. */
const FULL_HASH = /^(?:[0-9a-f]{40}|[0-9a-f]{64})$/;

/** Decides which text or commit `/mindmesh ok` and `/mindmesh deny` refer to, and records the verdict. */
export class Approvals {
  readonly #options: ApproverOptions;
  readonly #parts: EventHistoryParts;

  constructor(options: ApproverOptions, parts: EventHistoryParts) {
    this.#options = options;
    this.#parts = parts;
  }

  async buildRecords(event: MeshEvent, command: CommandOf<'ok' | 'deny'>, at: number): Promise<NewRecord[]> {
    // Read together with the code that is matched: the product owner may announce something else at any moment.
    const announced = this.#conversationOf(event);
    const textHash = await this.#resolveTextHash(event, command);
    if (textHash === undefined) return [];
    if (command.name === 'ok' && !command.isAnyway && findUnseenDenial(event, this.#parts.tables)) return [];
    const { plan } = announced?.textHash === textHash ? parseSplit(announced) : {};
    const isForPlan = plan !== undefined && plan.isDone !== true && command.name === 'ok' && command.hash !== textHash;
    // Anyone's comment may have replaced the plan, so only the approval code shows which version was read.
    if (isForPlan && (command.hash === undefined || announced?.code?.startsWith(command.hash) !== true)) return [];
    const { subject, actor, id } = event;
    const verdict = command.name === 'ok' ? 'approved' : 'denied';
    const reason = command.name === 'deny' && command.reason !== undefined && { reason: command.reason };
    const early = verdict === 'approved' &&
      !isForPlan &&
      isEarly(event, textHash, this.#parts.tables) && { early: true as const };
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
    return [{ type: 'approval', at, ...approval }, ...stops, ...relayed];
  }

  /** An approval on a closed issue starts no new round, because anyone who reopens the issue would trigger it. */
  async #findRound(event: MeshEvent, textHash: string): Promise<number | undefined> {
    if (event.data.issue?.state !== 'open')
      return getRow(this.#parts.tables, 'approvals', tableKey(event.subject, textHash))?.round;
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
    if (isEarly(event, textHash, this.#parts.tables)) return false;
    // A poll may find the comment after webhooks have brought a later edit, and that edit was announced.
    const announced = getRow(this.#parts.tables, 'agent_rows', tableKey('conversations', event.subject));
    return !isPolled(event) || (announced !== undefined && announced.at <= Date.parse(event.time));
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
}

/** Returns the denial of the issue's text, unless the actor wrote it or it only marks a lapsed approval. */
export function findUnseenDenial(event: MeshEvent, tables: Pick<Tables, 'get'>): Row<'approvals'> | undefined {
  const row = getRow(tables, 'approvals', tableKey(event.subject, computeEventTextHash(event) ?? ''));
  const isOwn = row?.via === 'comment' && row.by === event.actor;
  return row?.verdict === 'denied' && row.lapsed !== true && !isOwn ? row : undefined;
}

/** True for an issue if exactly this text has not been announced as ready yet. */
export function isEarly(event: MeshEvent, textHash: string, tables: Tables): boolean {
  if (computeEventTextHash(event) !== textHash) return false;
  const conversation = getConversation(event.subject, tables);
  const isPastQuestions = conversation?.status === 'ready_for_dev' || conversation?.status === 'in_development';
  return !isPastQuestions || conversation.textHash !== textHash;
}
