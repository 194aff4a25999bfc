import type { AuditLine } from '#protocols/records/audit-line.ts';
import { appendOutcomeItems } from '#roles/replica/retention/append-outcome-items.ts';
import { computeFirstKeptDay } from '#roles/replica/retention/expire-usage.ts';
import { remove, type Sweep } from '#roles/replica/tables/projection.ts';
import { decodeRows, eachPage } from '#roles/replica/tables/rows.ts';
import { toUtcDay } from '#roles/replica/tables/usage.ts';

const PAGE_SIZE = 512;

/**
 * Expires decisions with the outcomes of their day. Records the others again once their records are old, so that new
 * nodes and backups get them from the logs (L10).
 */
export async function retainDecisions({ cutoff, now, tables, replica, journal }: Sweep): Promise<void> {
  const first = computeFirstKeptDay(cutoff, now);
  for await (const page of eachPage(tables, 'people_decisions', { limit: PAGE_SIZE })) {
    const rows = decodeRows('people_decisions', page);
    const isExpired = (line: AuditLine) => toUtcDay(line.at) < first;
    const expired = rows.filter(([, { line }]) => isExpired(line));
    if (expired.length > 0) await replica.note(expired.map(([key]) => remove('people_decisions', key)));
    const due = rows.flatMap(([, { line, at }]) => (at <= cutoff && !isExpired(line) ? [line] : []));
    if (journal !== undefined) await appendOutcomeItems('decisions', due, now, journal);
  }
}
