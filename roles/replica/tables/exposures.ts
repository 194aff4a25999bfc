import { compareText, type EventId } from '#protocols/ids.ts';
import type { Exposure, ExposureEnd } from '#protocols/records/experiment-records.ts';
import { type TableOp, type Tables, tableKey } from '../../ports/store/tables.ts';
import { byType, type Projection, put, type RowReader } from './projection.ts';
import { getRow, type Row } from './rows.ts';

/**
 * Which variant of a route got which event, and the outcome of its tasks. The decision itself creates the row, so a
 * crash cannot lose it. Remarks are not counted again here: `remarks` has them, by the same subject.
 */
export const EXPOSURES: Projection = {
  name: 'trials',
  version: 1,
  tables: ['trials'],
  // They outlive their records. See `LASTING_EXPOSURES`.
  keeps: () => true,
  project: byType({
    distribution: ({ record: { at, subject, eventId, variants } }, rows) =>
      variants === undefined
        ? []
        : projectExposures(
            variants.map((variant) => ({ subject, eventId, since: at, variant })),
            at,
            rows,
          ),
    outcomes: ({ record: { at, trials: exposures = [] } }, rows) => projectExposures(exposures, at, rows),
  }),
};

/** Returns the exposure of a route on an event; undefined if the event had no variant of it. */
export function getExposure(route: string, subject: string, eventId: EventId, tables: Pick<Tables, 'get'>) {
  return getRow(tables, 'trials', tableKey(route, subject, eventId))?.trial;
}

function projectExposures(exposures: readonly Exposure[], at: number, rows: RowReader): readonly TableOp[] {
  const changed = new Map<string, Row<'trials'>>();
  for (const reported of exposures) {
    const key = tableKey(reported.variant.route, reported.subject, reported.eventId);
    const known = changed.get(key) ?? rows.get('trials', key);
    changed.set(key, { trial: uniteExposures(reported, known?.trial ?? reported), at: Math.max(at, known?.at ?? 0) });
  }
  return [...changed].map(([key, row]) => put('trials', key, row));
}

/** The first decision counts, and the last end: an operator may have retried a dead letter. */
function uniteExposures(a: Exposure, b: Exposure): Exposure {
  const { subject, eventId, since, variant } = (a.since - b.since || compareJson(a.variant, b.variant)) <= 0 ? a : b;
  const end = [a.end ?? [], b.end ?? []].flat().sort(compareEnds).at(-1);
  return { subject, eventId, since, variant, ...(end && { end }) };
}

/** Of two reports about the same end, the one that found a flaw wins. */
function compareEnds(a: ExposureEnd, b: ExposureEnd): number {
  return a.at - b.at || compareText(a.flaw ?? '', b.flaw ?? '') || compareJson(a, b);
}

function compareJson(a: object, b: object): number {
  return compareText(JSON.stringify(a), JSON.stringify(b));
}
