import { MAX_REMARKS_PER_RECORD, type RemarkOutcomes } from '#protocols/records/outcome-records.ts';
import type { TableOp } from '#roles/ports/store/tables.ts';
import { computeFirstKeptDay } from '#roles/replica/retention/expire-usage.ts';
import type { Sweep } from '#roles/replica/tables/projection.ts';
import { remove } from '#roles/replica/tables/projection.ts';
import { eachRow, getRow } from '#roles/replica/tables/rows.ts';
import { markSubjects } from '#roles/replica/tables/summaries.ts';
import { toUtcDay } from '#roles/replica/tables/usage.ts';
import { appendOutcomes } from './append-outcomes.ts';

const PAGE_SIZE = 512;

/** Expires outcomes with the usage of their day. */
export async function expireOutcomes({ cutoff, now, tables, replica }: Sweep): Promise<void> {
  const first = computeFirstKeptDay(cutoff, now);
  const [[oldest = first] = []] = await tables.range('outcomes', { limit: 1 });
  if (oldest >= first) return;
  const ops: TableOp[] = [];
  const subjects: string[] = [];
  const write = () => replica.note(ops.splice(0), markSubjects(subjects.splice(0)));
  const expire = async (op: TableOp) => {
    if (ops.push(op) >= PAGE_SIZE) await write();
  };
  for await (const [key] of eachRow(tables, 'proved_remarks')) {
    // An older version may have expired the remark.
    const since = getRow(tables, 'remarks', key)?.remark.since ?? 0;
    if (toUtcDay(since) < first) await expire(remove('proved_remarks', key));
  }
  for await (const [key, { remark }] of eachRow(tables, 'remarks')) {
    if (toUtcDay(remark.since) >= first) continue;
    subjects.push(remark.subject);
    await expire(remove('remarks', key));
  }
  // The sums are removed last, because the next sweep uses them to detect unfinished work.
  for await (const [key] of eachRow(tables, 'outcomes')) {
    if (key >= first) break;
    await expire(remove('outcomes', key));
  }
  if (ops.length > 0) await write();
}

/** Records outcomes again once their records are old, so that new nodes and backups get them from the logs (L10). */
export async function renewOutcomes({ cutoff, now, tables, journal }: Sweep): Promise<void> {
  if (journal === undefined) return;
  const due: RemarkOutcomes[] = [];
  const write = () => appendOutcomes(due.splice(0), now, journal);
  for await (const [, { remark, at }] of eachRow(tables, 'remarks')) {
    if (at <= cutoff && due.push(remark) === MAX_REMARKS_PER_RECORD) await write();
  }
  await write();
}
