import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

/**
 * Returns the login of whoever approved the issue in a comment, to request their review. The name on a CLI approval is
 * not a login, and may belong to someone else on the forge.
 */
export function listReviewers(subject: string, textHash: string, tables: Pick<Tables, 'get'>): string[] {
  const approval = getRow(tables, 'approvals', tableKey(subject, textHash));
  return approval?.verdict === 'approved' && approval.via === 'comment' ? [approval.by] : [];
}
