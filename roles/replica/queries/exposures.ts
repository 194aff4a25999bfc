import type { Trial } from '../../../protocols/records/experiment-records.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { eachRow, type Row } from '../tables/rows.ts';

export interface SubjectTrials {
  /** When the first of them began. */
  readonly firstSince: number;
  readonly rows: readonly (readonly [key: string, row: Row<'trials'>])[];
}

/** Yields all trials, those of one route on one subject together. */
export async function* iterateSubjectTrials(tables: Tables): AsyncGenerator<SubjectTrials> {
  const rows: SubjectTrials['rows'][number][] = [];
  const take = (): SubjectTrials => ({
    firstSince: rows.reduce((first, [, { trial }]) => Math.min(first, trial.since), Number.POSITIVE_INFINITY),
    rows: rows.splice(0),
  });
  for await (const entry of eachRow(tables, 'trials')) {
    const [previous] = rows;
    if (previous !== undefined && toGroupKey(previous[1].trial) !== toGroupKey(entry[1].trial)) yield take();
    rows.push(entry);
  }
  if (rows.length > 0) yield take();
}

function toGroupKey({ variant, subject }: Trial): string {
  return tableKey(variant.route, subject);
}
