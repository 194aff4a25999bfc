import { formatUtcDay } from '#protocols/time.ts';
import { type LastingRowsOf, remove } from '#roles/replica/tables/projection.ts';
import { eachRow, getRow } from '#roles/replica/tables/rows.ts';

/** The outcomes of remarks last as long as the usage of their day. */
export const LASTING_REMARKS: LastingRowsOf<'remarks'> = {
  field: 'remarks',
  async *iterate({ firstKeptDay, canRenew, tables }) {
    const [[oldest = firstKeptDay] = []] = await tables.range('outcomes', { limit: 1 });
    const hasExpired = oldest < firstKeptDay;
    if (!hasExpired && !canRenew) return;
    for await (const [key, { remark, at }] of eachRow(tables, 'remarks')) {
      if (formatUtcDay(remark.since) >= firstKeptDay) yield { item: remark, recordedAt: at };
      else yield { deletions: [remove('remarks', key)], subject: remark.subject };
    }
    if (!hasExpired) return;
    for await (const [key] of eachRow(tables, 'proved_remarks')) {
      const since = getRow(tables, 'remarks', key)?.remark.since ?? 0;
      if (formatUtcDay(since) < firstKeptDay) yield { deletions: [remove('proved_remarks', key)] };
    }
    // The sums are removed last, because the next sweep uses them to detect unfinished work.
    for await (const [key] of eachRow(tables, 'outcomes')) {
      if (key >= firstKeptDay) break;
      yield { deletions: [remove('outcomes', key)] };
    }
  },
};
