import type { MeshEvent } from '#protocols/events/event.ts';
import { isFromForge } from '#roles/policy/forges/forges.ts';
import { parseProofEvent } from '#roles/policy/proof.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getNewCommentOrReview } from '#roles/replica/queries/permissions.ts';
import { lookupEventPull } from '#roles/replica/tables/developed-pulls.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { findGrant } from '../../tables/grant.ts';
import { isAboutIssue } from '../progress.ts';

/**
 * Returns the login of whoever approved the issue in a comment, to request their review. The name on a CLI approval is
 * not a login, and may belong to someone else on the forge.
 */
export function listReviewers(subject: string, textHash: string, tables: Pick<Tables, 'get'>): string[] {
  const approval = getRow(tables, 'approvals', tableKey(subject, textHash));
  return approval?.verdict === 'approved' && approval.via === 'comment' ? [approval.by] : [];
}

/**
 * Returns the login of the person who stands behind a task: who approved its issue or asked for it on a pull request.
 * An automatic proof has the author of the change. Undefined if nobody on the forge does, as for a waiver.
 */
export async function findApproverLogin(event: MeshEvent, tables: Tables): Promise<string | undefined> {
  const actor = isFromForge(event) && event.actortype === 'user' ? event.actor : undefined;
  if (isAboutIssue(event)) {
    const grant = await findGrant(event, { tables, isApprovalWanted: () => false });
    return grant && (grant.by === undefined ? actor : listReviewers(event.subject, grant.textHash, tables)[0]);
  }
  if (getNewCommentOrReview(event) !== undefined) return actor;
  const developed = lookupEventPull(event, tables);
  if (developed !== undefined) return listReviewers(developed.subject, developed.textHash, tables)[0];
  return parseProofEvent(event) === undefined ? actor : (event.data.pullRequest ?? event.data.issue)?.author;
}
