import { type Tables, tableKey } from '../../../../ports/store/tables.ts';
import { getRow } from '../../../../replica/tables/rows.ts';

/**
 * Returns the logins to ask for a review of what was built for a text: who approved it in a comment. The name behind an
 * approval on the command line is no login, and may be a stranger's at the forge.
 */
export function listReviewers(subject: string, textHash: string, tables: Pick<Tables, 'get'>): string[] {
  const approval = getRow(tables, 'approvals', tableKey(subject, textHash));
  return approval?.verdict === 'approved' && approval.via === 'comment' ? [approval.by] : [];
}
