import type { MeshEvent } from '#protocols/events/event.ts';
import { type ApproverOptions, isWrittenByPerson } from '#roles/policy/approvers.ts';
import { isOnlyCommands } from '#roles/policy/commands.ts';
import { isFromForge } from '#roles/policy/forges/forges.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { canActorApprove } from '#roles/replica/queries/permissions.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { computeEventTextHash } from '../tables/development-rule.ts';
import { developmentKey } from '../tables/developments.ts';

/** Returns a comment that a person wrote or edited on an issue. Such text may become part of what is built. */
export function getIssueAddition({ kind, data }: MeshEvent) {
  const { issue, comment, action } = data;
  const isOnIssue = kind.startsWith('issue_') && issue !== undefined && !issue.isPullRequest;
  const hasContent = comment !== undefined && action !== 'deleted' && !isOnlyCommands(comment.body);
  return isOnIssue && hasContent ? comment : undefined;
}

/** True if someone who may not approve added something to an issue. */
export function isAddedByNonApprover(
  event: MeshEvent,
  tables: Pick<Tables, 'get'>,
  approvers: ApproverOptions = {},
): boolean {
  const added = getIssueAddition(event);
  if (added === undefined) return false;
  // A poll cannot tell who edited a comment.
  if (event.actortype === 'unknown' && event.hops === 0 && isFromForge(event)) return true;
  return isWrittenByPerson(event, added) && !canActorApprove(event, added, tables, approvers);
}

/** Returns the hash of an issue's text that was approved before it was ready and whose development has not begun. */
export function findEarlyApproval(event: MeshEvent, tables: Pick<Tables, 'get'>): string | undefined {
  const textHash = getIssueAddition(event) && computeEventTextHash(event);
  if (textHash === undefined) return undefined;
  const approval = getRow(tables, 'approvals', tableKey(event.subject, textHash));
  const key = developmentKey(event.subject, textHash, approval?.round);
  const isEarly = approval?.verdict === 'approved' && approval.early === true;
  return isEarly && getRow(tables, 'developments', key) === undefined ? textHash : undefined;
}
