import { comparePositions, type Position } from '../../../protocols/ids.ts';
import { askingOrgOf } from '../../../protocols/lent-work.ts';
import { type TableOp, tableKey } from '../../ports/tables.ts';
import { byType, type EntryOf, type Projection, put, type RowReader, remove } from './projection.ts';
import type { Row } from './rows.ts';

type RunEntry = EntryOf<'run-requested'> | EntryOf<'run-admitted'> | EntryOf<'run-begun'> | EntryOf<'run-ended'>;
type Stage = Pick<Row<'runs'>, 'requested' | 'admitted' | 'begun' | 'ended'>;

/**
 * Which runs exist and how far each has come. The highest attempt counts, and for each of its stages the oldest record.
 */
export const RUNS: Projection = {
  name: 'runs',
  version: 3,
  tables: ['runs', 'openRuns'],
  project: byType({
    'run-requested': (entry, rows) => {
      const { eventId, kind, repository, branches, cluster, task, lost } = entry.record;
      // What another org asks for stays in its event, which is encrypted.
      const hasTask = task !== undefined || askingOrgOf(eventId) !== undefined;
      const wish = { kind, repository, branches, cluster, hasTask, ...(lost && { lost }) };
      return advance(entry, rows, { requested: { ...when(entry), ...wish } });
    },
    'run-admitted': (entry, rows) => advance(entry, rows, { admitted: when(entry) }),
    'run-begun': (entry, rows) => {
      const { job, tokenHash } = entry.record;
      return advance(entry, rows, { begun: { ...when(entry), job, tokenHash } });
    },
    'run-ended': (entry, rows) => advance(entry, rows, { ended: { ...when(entry), outcome: entry.record.outcome } }),
  }),
};

function advance({ record }: RunEntry, rows: RowReader, news: Stage): readonly TableOp[] {
  const { eventId, slot, attempt } = record;
  const key = tableKey(eventId, slot);
  const known = rows.get('runs', key);
  if (known !== undefined && known.attempt > attempt) return [];
  const before: Stage = known?.attempt === attempt ? known : {};
  const requested = older(before.requested, news.requested);
  const admitted = older(before.admitted, news.admitted);
  const begun = older(before.begun, news.begun);
  const ended = older(before.ended, news.ended);
  const row = {
    eventId,
    slot,
    attempt,
    ...(requested && { requested }),
    ...(admitted && { admitted }),
    ...(begun && { begun }),
    ...(ended && { ended }),
  };
  const isOpen = requested !== undefined && ended === undefined;
  return [put('runs', key, row), isOpen ? put('openRuns', key, true) : remove('openRuns', key)];
}

interface When extends Position {
  readonly at: number;
}

function when({ position, record }: RunEntry): When {
  return { ...position, at: record.at };
}

function older<T extends When>(a: T | undefined, b: T | undefined): T | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return (a.at - b.at || comparePositions(a, b)) <= 0 ? a : b;
}
