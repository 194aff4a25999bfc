import { compareText, type EventId } from '../../../protocols/ids.ts';
import type { Trial, TrialEnd } from '../../../protocols/records/experiment-records.ts';
import { type TableOp, type Tables, tableKey } from '../../ports/store/tables.ts';
import { byType, type Projection, put, type RowReader } from './projection.ts';
import { getRow, type Row } from './rows.ts';

/**
 * Which variant of a route got which event, and the outcome of its tasks. The decision itself creates the row, so a
 * crash cannot lose it. Remarks are not counted again here: `remarks` has them, by the same subject.
 */
export const TRIALS: Projection = {
  name: 'trials',
  version: 1,
  tables: ['trials'],
  // They outlive their records. `retainTrials` removes them.
  keeps: () => true,
  project: byType({
    distribution: ({ record: { at, subject, eventId, variants } }, rows) =>
      variants === undefined
        ? []
        : projectTrials(
            variants.map((variant) => ({ subject, eventId, since: at, variant })),
            at,
            rows,
          ),
    outcomes: ({ record: { at, trials = [] } }, rows) => projectTrials(trials, at, rows),
  }),
};

/** Returns the trial of a route on an event; undefined if the event had no variant of it. */
export function getTrial(route: string, subject: string, eventId: EventId, tables: Pick<Tables, 'get'>) {
  return getRow(tables, 'trials', tableKey(route, subject, eventId))?.trial;
}

function projectTrials(trials: readonly Trial[], at: number, rows: RowReader): readonly TableOp[] {
  const changed = new Map<string, Row<'trials'>>();
  for (const reported of trials) {
    const key = tableKey(reported.variant.route, reported.subject, reported.eventId);
    const known = changed.get(key) ?? rows.get('trials', key);
    changed.set(key, { trial: uniteTrials(reported, known?.trial ?? reported), at: Math.max(at, known?.at ?? 0) });
  }
  return [...changed].map(([key, row]) => put('trials', key, row));
}

/** The first decision counts, and the last end: an operator may have retried a dead letter. */
function uniteTrials(a: Trial, b: Trial): Trial {
  const { subject, eventId, since, variant } = (a.since - b.since || compareJson(a.variant, b.variant)) <= 0 ? a : b;
  const end = [a.end ?? [], b.end ?? []].flat().sort(compareEnds).at(-1);
  return { subject, eventId, since, variant, ...(end && { end }) };
}

/** Of two reports about the same end, the one that found a flaw wins. */
function compareEnds(a: TrialEnd, b: TrialEnd): number {
  return a.at - b.at || compareText(a.flaw ?? '', b.flaw ?? '') || compareJson(a, b);
}

function compareJson(a: object, b: object): number {
  return compareText(JSON.stringify(a), JSON.stringify(b));
}
