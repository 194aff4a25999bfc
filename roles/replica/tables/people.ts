import { omitUndefined } from '#lib/omit-undefined.ts';
import { comparePositions, compareText, type EventId } from '#protocols/ids.ts';
import { type TableOp, tableKey } from '../../ports/store/tables.ts';
import { isNewerRecord, isRowCut, isValidTime } from './nodes.ts';
import { byType, type EntryOf, type Projection, put, type RowReader } from './projection.ts';
import { decodeRow, type Row } from './rows.ts';

/** Pending requests for approval, and the latest verdict on each text: by wall clock, then by position. */
export const APPROVALS: Projection = {
  name: 'approvals',
  version: 4,
  tables: ['approvals', 'approvals_asked'],
  // A verdict holds while its text is open, which may be longer than any log lasts.
  keeps: (table, _key, row, isCut) => table === 'approvals' && isRowCut(decodeRow('approvals', row), isCut),
  project: byType({
    approval: ({ record, position }, rows) => {
      const { subject, textHash, at, verdict, by, via, eventId, reason, early, lapsed, round, plan } = record;
      const key = tableKey(subject, textHash);
      if (!isValidTime(at)) return [];
      const known = rows.get('approvals', key);
      const counted = addCountedEvent(known?.counted, eventId);
      const row = {
        ...position,
        at,
        verdict,
        by,
        via,
        ...omitUndefined({ eventId, reason, early, lapsed, plan, round }),
      };
      const latest = isNewerRecord(position, at, known) ? row : known;
      if (latest === undefined || (latest === known && counted === known.counted)) return [];
      return [put('approvals', key, { ...latest, ...(counted && { counted }) })];
    },
    'approval-asked': ({ record, position }, rows) => {
      const { eventId, slot, key, at, general, subject, what, textHash } = record;
      const rowKey = tableKey(eventId, slot, key);
      const row = { ...position, at, eventId, slot, key, general, subject, what, textHash };
      return isNewerRecord(position, at, rows.get('approvals_asked', rowKey))
        ? [put('approvals_asked', rowKey, row)]
        : [];
    },
  }),
};

/** Adds the comment behind a verdict to those that were counted, in an order that does not depend on their arrival. */
function addCountedEvent(known: EventId[] | undefined, eventId: EventId | undefined): EventId[] | undefined {
  if (eventId === undefined || known?.includes(eventId) === true) return known;
  return [...(known ?? []), eventId].sort(compareText);
}

/** People's orders to sessions: the latest order, and all messages to the agent. */
export const SESSION_ORDERS: Projection = {
  name: 'session-orders',
  version: 1,
  tables: ['session_orders'],
  project: byType({
    'session-order': (entry, rows) =>
      entry.record.order === 'steer' ? addMessage(entry, rows) : setOrder(entry, rows),
  }),
};

function setOrder({ record, position }: EntryOf<'session-order'>, rows: RowReader): readonly TableOp[] {
  const { eventId, slot, at, by } = record;
  const key = tableKey(eventId, slot);
  const { newest, said } = getOrdersRow(key, rows);
  // A cancel is final, whatever else was ordered at the same time.
  const isCancelled = newest?.order === 'cancel' && record.order !== 'cancel';
  const isFinal = record.order === 'cancel' && newest?.order !== 'cancel';
  if (isCancelled || !(isFinal || isNewerRecord(position, at, newest))) return [];
  return [put('session_orders', key, { newest: { ...position, at, order: record.order, by }, said })];
}

/** The same message by the same person at the same moment is a duplicate after a crash and counts once. */
function addMessage({ record, position }: EntryOf<'session-order'>, rows: RowReader): readonly TableOp[] {
  const { eventId, slot, at, by, text = '' } = record;
  const key = tableKey(eventId, slot);
  const { newest, said } = getOrdersRow(key, rows);
  const isSame = (other: SteerMessageRow) => other.at === at && other.by === by && other.text === text;
  const known = said.find(isSame);
  if (known !== undefined && comparePositions(known, position) <= 0) return [];
  const all = [...said.filter((other) => !isSame(other)), { ...position, at, by, text }].sort(compareMessages);
  return [put('session_orders', key, { ...(newest && { newest }), said: all })];
}

type SteerMessageRow = Row<'session_orders'>['said'][number];

function compareMessages(a: SteerMessageRow, b: SteerMessageRow): number {
  return a.at - b.at || comparePositions(a, b);
}

function getOrdersRow(key: string, rows: RowReader): Row<'session_orders'> {
  return rows.get('session_orders', key) ?? { said: [] };
}
