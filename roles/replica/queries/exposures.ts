import type { Exposure } from '#protocols/records/experiment-records.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { eachRow, type Row } from '../tables/rows.ts';

export interface SubjectExposures {
  /** When the first of them began. */
  readonly firstSince: number;
  readonly rows: readonly (readonly [key: string, row: Row<'trials'>])[];
}

/** Yields all exposures, those of one route on one subject together. */
export async function* iterateSubjectExposures(tables: Tables): AsyncGenerator<SubjectExposures> {
  const rows: SubjectExposures['rows'][number][] = [];
  const take = (): SubjectExposures => ({
    firstSince: rows.reduce(
      (first, [, { trial: exposure }]) => Math.min(first, exposure.since),
      Number.POSITIVE_INFINITY,
    ),
    rows: rows.splice(0),
  });
  for await (const entry of eachRow(tables, 'trials')) {
    const [previous] = rows;
    if (previous !== undefined && toGroupKey(previous[1].trial) !== toGroupKey(entry[1].trial)) yield take();
    rows.push(entry);
  }
  if (rows.length > 0) yield take();
}

function toGroupKey({ variant, subject }: Exposure): string {
  return tableKey(variant.route, subject);
}
