import { sumBy } from '#lib/sum.ts';
import type { EventId, Position, SlotId } from '#protocols/ids.ts';
import { type TableOp, tableKey } from '../../ports/store/tables.ts';
import { isLowerPosition } from './events.ts';
import { byType, type EntryOf, type Projection, put, type RowReader, remove } from './projection.ts';
import type { Row } from './rows.ts';

/**
 * Which events are open and which are settled. A `settled` record may arrive before the event itself, and before a
 * retry of a dead letter that it knows of, because they are in different logs. A `settled` record that does not know of
 * every retry settles nothing.
 */
export const PROGRESS: Projection = {
  name: 'progress',
  version: 2,
  tables: ['open', 'settled', 'reopened'],
  project: byType({
    event: ({ record: { event }, position }, rows) => {
      const settled = rows.get('settled', event.id);
      if (settled === undefined)
        return isLowerPosition(position, rows.get('open', event.id)) ? [put('open', event.id, position)] : [];
      return isLowerPosition(position, settled.event)
        ? [put('settled', event.id, { ...settled, event: position })]
        : [];
    },
    settled: settle,
    retried: reopen,
    kept: ({ record: { record, end } }, rows) => {
      if (end === undefined || record.type !== 'event') return [];
      const { origin, epoch, seq, ...endFields } = end;
      return settle({ position: { origin, epoch, seq }, record: { ...endFields, eventId: record.event.id } }, rows);
    },
  }),
};

interface SettledEntry {
  readonly position: Position;
  readonly record: Pick<EntryOf<'settled'>['record'], 'eventId' | 'at' | 'outcome' | 'retries'>;
}

function settle({ record, position }: SettledEntry, rows: RowReader): readonly TableOp[] {
  const { eventId, at, outcome, retries = 0 } = record;
  if (retries < sumRetries(rows.get('reopened', eventId))) return [];
  const known = rows.get('settled', eventId);
  if (known !== undefined && !takesPrecedence({ retries, position }, known)) return [];
  const open = rows.get('open', eventId);
  const event = known?.event ?? open;
  const row = put('settled', eventId, {
    ...position,
    at,
    outcome,
    ...(retries > 0 && { retries }),
    ...(event && { event }),
  });
  return open ? [row, remove('open', eventId)] : [row];
}

function reopen({ record: { eventId, slot, round } }: EntryOf<'retried'>, rows: RowReader): readonly TableOp[] {
  const before = rows.get('reopened', eventId) ?? {};
  if ((before[slot] ?? 0) >= round) return [];
  const rounds = { ...before, [slot]: round };
  const ops = [put('reopened', eventId, rounds)];
  const settled = rows.get('settled', eventId);
  if (settled === undefined || (settled.retries ?? 0) >= sumRetries(rounds)) return ops;
  const reopenOps = settled.event && [put('open', eventId, settled.event)];
  return [...ops, remove('settled', eventId), ...(reopenOps ?? [])];
}

function sumRetries(rounds: Row<'reopened'> = {}): number {
  return sumBy(Object.values(rounds), (round) => round);
}

/** True if `a` knows of more retries or, with equally many, has the lower position. */
function takesPrecedence(a: { readonly retries: number; readonly position: Position }, b: Row<'settled'>): boolean {
  const known = b.retries ?? 0;
  return a.retries > known || (a.retries === known && isLowerPosition(a.position, b));
}

/** Dead letters, with what operators did about each. `isPendingDeadLetter` says which still need attention. */
export const DEAD_LETTERS: Projection = {
  name: 'dead-letters',
  version: 1,
  tables: ['dead'],
  project: byType({
    dead: ({ record, position }, rows) => {
      const { eventId, slot, at, reason, round = 0 } = record;
      const { letter, ...row } = getDeadRow(eventId, slot, rows);
      const isNewer =
        letter === undefined || round > letter.round || (round === letter.round && isLowerPosition(position, letter));
      return isNewer
        ? [put('dead', tableKey(eventId, slot), { ...row, letter: { ...position, at, reason, round } })]
        : [];
    },
    retried: ({ record: { eventId, slot, round } }, rows) => {
      const row = getDeadRow(eventId, slot, rows);
      return round > (row.retried ?? 0) ? [put('dead', tableKey(eventId, slot), { ...row, retried: round })] : [];
    },
    dropped: ({ record: { eventId, slot, round } }, rows) => {
      const row = getDeadRow(eventId, slot, rows);
      return round > (row.dropped ?? -1) ? [put('dead', tableKey(eventId, slot), { ...row, dropped: round })] : [];
    },
  }),
};

function getDeadRow(eventId: EventId, slot: SlotId, rows: RowReader): Row<'dead'> {
  return rows.get('dead', tableKey(eventId, slot)) ?? {};
}

/** True if nobody has retried or dropped the dead letter since. */
export function isPendingDeadLetter({ letter, retried = 0, dropped = -1 }: Row<'dead'>): boolean {
  return letter !== undefined && letter.round >= retried && letter.round > dropped;
}
