import type { OutcomeField, OutcomeItem } from '#protocols/records/outcome-records.ts';
import type { TableOp } from '../../ports/store/tables.ts';
import type { LastingRows, LastingSweep, Projection } from '../tables/projection.ts';
import { markSubjects } from '../tables/summaries.ts';
import { appendOutcomeItems } from './append-outcome-items.ts';
import { LASTING_ACTIONS } from './lasting-actions.ts';
import { LASTING_EXPOSURES } from './lasting-exposures.ts';

/** Rows deleted in one write. */
const MAX_DELETIONS = 512;

/** Those of the mesh's own tables are declared here, because they depend on queries, which `tables/` cannot import. */
export function listLastingRows(projections: readonly Projection[]): readonly LastingRows[] {
  return [LASTING_EXPOSURES, LASTING_ACTIONS, ...projections.flatMap(({ lasting }) => lasting ?? [])];
}

/**
 * Records lasting rows again when their records are old, so that new nodes and backups get them from the logs (L10), and
 * deletes those that are past their limits.
 */
export async function retainLastingRows(projections: readonly Projection[], sweep: LastingSweep): Promise<void> {
  for (const rows of listLastingRows(projections))
    await appendOutcomeItems(rows.field, sweepRows(rows, sweep), sweep.now, sweep.journal);
}

/** Deletes the expired rows, and yields the items that are to be recorded. */
async function* sweepRows({ iterate }: LastingRows, sweep: LastingSweep): AsyncGenerator<OutcomeItem<OutcomeField>> {
  const { cutoff, canRecord, canRenew, replica } = sweep;
  const deletions: TableOp[] = [];
  const subjects: string[] = [];
  const write = () => replica.note(deletions.splice(0), markSubjects(subjects.splice(0)));
  for await (const row of iterate(sweep)) {
    if ('deletions' in row) {
      if (row.subject !== undefined) subjects.push(row.subject);
      if (deletions.push(...row.deletions) >= MAX_DELETIONS) await write();
    } else if (row.recordedAt === undefined ? canRecord : canRenew && row.recordedAt <= cutoff) yield row.item;
  }
  if (deletions.length > 0) await write();
}
