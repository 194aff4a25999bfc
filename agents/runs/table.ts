import { comparePositions, type Position } from '#protocols/ids.ts';
import { parseRequestingOrg } from '#protocols/orgs/lent-work.ts';
import { type TableOp, tableKey } from '#roles/ports/store/tables.ts';
import {
  byType,
  type EntryOf,
  type Projection,
  put,
  type RowReader,
  remove,
} from '#roles/replica/tables/projection.ts';
import type { Row } from '#roles/replica/tables/rows.ts';

type RunEntry = EntryOf<'run-requested'> | EntryOf<'run-admitted'> | EntryOf<'run-begun'> | EntryOf<'run-ended'>;
type RunStages = Pick<Row<'runs'>, 'requested' | 'admitted' | 'begun' | 'interrupted' | 'ended'>;

/**
 * Which runs exist and how far each has come. The highest attempt counts, and for each of its stages the oldest record.
 */
export const RUNS: Projection = {
  name: 'runs',
  version: 4,
  tables: ['runs', 'openRuns'],
  project: byType({
    'run-requested': (entry, rows) => {
      const { eventId, kind, repository, branches, cluster, task, lost } = entry.record;
      // The task of another org stays in its event, which is encrypted.
      const hasTask = task !== undefined || parseRequestingOrg(eventId) !== undefined;
      const request = { kind, repository, branches, cluster, hasTask, ...(lost && { lost }) };
      return advance(entry, rows, { requested: { ...toStamp(entry), ...request } });
    },
    'run-admitted': (entry, rows) => {
      const { lost } = entry.record;
      const admitted = toStamp(entry);
      return advance(entry, rows, { admitted, interrupted: lost === undefined ? undefined : { ...admitted, lost } });
    },
    'run-begun': (entry, rows) => {
      const { job, tokenHash } = entry.record;
      return advance(entry, rows, { begun: { ...toStamp(entry), job, tokenHash } });
    },
    'run-ended': (entry, rows) => advance(entry, rows, { ended: { ...toStamp(entry), outcome: entry.record.outcome } }),
  }),
};

function advance({ record }: RunEntry, rows: RowReader, update: RunStages): readonly TableOp[] {
  const { eventId, slot, attempt } = record;
  const key = tableKey(eventId, slot);
  const known = rows.get('runs', key);
  if (known !== undefined && known.attempt > attempt) return [];
  const before: RunStages = known?.attempt === attempt ? known : {};
  const requested = pickOlder(before.requested, update.requested);
  const admitted = pickOlder(before.admitted, update.admitted);
  const begun = pickOlder(before.begun, update.begun);
  const interrupted = pickOlder(before.interrupted, update.interrupted);
  const ended = pickOlder(before.ended, update.ended);
  const row = {
    eventId,
    slot,
    attempt,
    ...(requested && { requested }),
    ...(admitted && { admitted }),
    ...(begun && { begun }),
    ...(interrupted && { interrupted }),
    ...(ended && { ended }),
  };
  const isOpen = requested !== undefined && ended === undefined;
  return [put('runs', key, row), isOpen ? put('openRuns', key, true) : remove('openRuns', key)];
}

interface Stamp extends Position {
  readonly at: number;
}

function toStamp({ position, record }: RunEntry): Stamp {
  return { ...position, at: record.at };
}

function pickOlder<T extends Stamp>(a: T | undefined, b: T | undefined): T | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return (a.at - b.at || comparePositions(a, b)) <= 0 ? a : b;
}
