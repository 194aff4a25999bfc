import { buildEventId, computeDigest } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import { Follower } from '#roles/background/follower.ts';
import type { FollowerParts } from '#roles/orchestrator/capability.ts';
import type { CommittedRecord } from '#roles/ports/store/journal.ts';
import { KEY_SEPARATOR, tableKey } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { createBlankIssue, createIssueEvent } from '../routing/issue-event.ts';
import { APPROVAL_SOURCE, READY_LABEL } from '../tables/development-rule.ts';
import { developmentKey } from '../tables/developments.ts';
import { isPlanApproved, listPartIssues, parseSplit, withNumber } from '../tables/issue-plan.ts';

export type PartStarterParts = Pick<FollowerParts, 'journal' | 'tables' | 'runtime'>;

/**
 * Starts the next part of a split issue. The product owner only says which part is next: its text comes from the plan
 * that a person approved, and inherits that approval (T6). The event id is derived from the part, so several
 * orchestrators start it only once.
 */
export class PartStarter extends Follower {
  readonly #parts: PartStarterParts;

  constructor(parts: PartStarterParts) {
    super('cannot start the next part of a split issue', parts.runtime);
    this.#parts = parts;
  }

  /** Resumes the plans that were in development before this start. */
  protected async catchUp(): Promise<void> {
    const rows = await this.#parts.tables.range('conversations_status', { prefix: tableKey('in_development', '') });
    for (const [key] of rows) this.#enqueue(key.slice(key.indexOf(KEY_SEPARATOR) + 1));
  }

  onCommit({ decoded }: CommittedRecord): void {
    if (!decoded.ok) return;
    const { record } = decoded;
    if (record.type === 'conversation' && record.status === 'in_development') this.#enqueue(record.conversationId);
    // Logs arrive in any order.
    if (record.type === 'approval' && record.plan !== undefined) this.#enqueue(record.subject);
  }

  #enqueue(parent: string): void {
    this.schedule(parent, () => this.#beginDuePart(parent));
  }

  async #beginDuePart(parent: string): Promise<void> {
    const { tables, journal, runtime } = this.#parts;
    const conversation = getConversation(parent, tables);
    const { plan } = parseSplit(conversation);
    if (conversation?.status !== 'in_development' || plan?.due === undefined) return;
    const approval = getRow(tables, 'approvals', tableKey(parent, conversation.textHash));
    const [number, part] = [plan.issues?.[plan.due], listPartIssues(parent, plan)[plan.due]];
    if (approval === undefined || !isPlanApproved(plan, approval) || number === undefined || part === undefined) return;
    const { title, textHash } = part;
    const subject = withNumber(parent, number);
    const id = buildEventId(APPROVAL_SOURCE, `part-${computeDigest([subject, textHash], 24)}`);
    const isDenied = getRow(tables, 'approvals', tableKey(subject, textHash))?.verdict === 'denied';
    // The id expires with its event, while the pull request may stay open.
    const hasBegun = getRow(tables, 'developments', developmentKey(subject, textHash)) !== undefined;
    if (isDenied || hasBegun || getRow(tables, 'ids', id) !== undefined) return;
    const { event: cause } = await loadEventHistory(conversation.eventId, this.#parts);
    if (cause === undefined) return;
    // Dated like the plan's approval, so that it covers no comment on the sub-issue.
    const { at, by, via } = approval;
    await journal.append({ type: 'approval', at, subject, textHash, verdict: 'approved', by, via });
    const issue = { ...createBlankIssue(number), title, labels: [READY_LABEL] };
    const now = timestamp(runtime);
    const fields = { id, type: 'dev.mindmesh.approval', subject, actor: by, time: new Date(now).toISOString() };
    const event = createIssueEvent(cause, fields, { action: 'approved', issue, facts: { textHash } });
    await journal.append({ type: 'event', at: now, event });
  }
}
