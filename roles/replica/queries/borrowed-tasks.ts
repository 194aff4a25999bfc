import type { EventId } from '#protocols/ids.ts';
import { isBorrowedName } from '#protocols/orgs/lent-work.ts';
import { PARTNER_CAUSES } from '#protocols/work/review-state.ts';
import { parsePartner } from '../../policy/asking/directory.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { findLastFailure, type Task } from '../tables/event-history.ts';
import { getRow } from '../tables/rows.ts';

/** Returns the partner whose general does a task; undefined for a general of this org. */
export function findLender({ general, plan }: Task): string | undefined {
  return !plan.own && isBorrowedName(general) ? parsePartner(general) : undefined;
}

/** Whether a person at the partner has yet to approve the task. */
export function awaitsPartnerApproval(eventId: EventId, task: Task, tables: Pick<Tables, 'get'>): boolean {
  const session = getRow(tables, 'sessions', tableKey(eventId, task.slot));
  return (
    task.state === 'running' && session?.parkedFor === 'partner' && session.attempt === task.attempts.at(-1)?.number
  );
}

/** Returns the partner because of which a task becomes a dead letter, and why. */
export function explainDeadLetter(task: Task): { readonly org: string; readonly cause: string } | undefined {
  const org = task.plan.absentOrgs?.join(', ') ?? findLender(task);
  if (org === undefined) return undefined;
  const failure = findLastFailure(task);
  if (failure?.code === 'org-refused' || failure?.code === 'org-denied') return { org, cause: PARTNER_CAUSES.rejected };
  // A task is not started while its partner is known to be unavailable, so it may have no failure.
  return failure === undefined || failure.away === 'org' ? { org, cause: PARTNER_CAUSES.overdue } : undefined;
}
