import { omitUndefined } from '#lib/omit-undefined.ts';
import { comparePositions, type Position } from '#protocols/ids.ts';
import type { RecordType } from '#protocols/records/record.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { newestFirst, type TableOp, tableKey } from '../../ports/store/tables.ts';
import type { Sweep } from './projection.ts';
import {
  type EntryOf,
  type Projection,
  type ProjectionEntry,
  positionKey,
  put,
  type RowReader,
  remove,
} from './projection.ts';
import { eachRow, getRow, type Row } from './rows.ts';

/** Keys of the table `counters`. */
export const COUNTERS = {
  /** Distinct events. */
  events: 'events',
  /** Distinct events of one kind. */
  kind: (kind: string) => `kind:${kind}`,
  /** Records of one type, copies included. */
  records: (type: RecordType) => `records:${type}`,
  unreadable: 'unreadable',
  /** Records whose writers were not authorised to write them. */
  refused: 'refused',
  /** The part of a counter whose records lie below a floor by now. A rebuild keeps it (L5). */
  cut: (key: string) => `cut:${key}`,
} as const;

/** Returns a counter, including what was counted below the floors. */
export function readCount(tables: Tables, key: string): number {
  return (getRow(tables, 'counters', key) ?? 0) + (getRow(tables, 'counters', COUNTERS.cut(key)) ?? 0);
}

/**
 * All events, and how many there are of each kind. Of several copies in different logs, only the one with the lowest
 * position counts (I2).
 */
export const EVENTS: Projection = {
  name: 'events',
  version: 5,
  tables: ['ids', 'acts', 'alert_groups', 'firing_groups', 'events', 'counters'],
  keeps: (table, key) => table === 'alert_groups' || key.startsWith(COUNTERS.cut('')),
  expire: expireAlertGroups,
  project: (entry, rows) => {
    const { decoded, position } = entry;
    if (!decoded.ok) return addToCounter(rows, decoded.isRefused ? COUNTERS.refused : COUNTERS.unreadable, 1);
    const { record } = decoded;
    const counted = entry.isCopy ? [] : addToCounter(rows, COUNTERS.records(record.type), 1);
    return record.type === 'event' ? [...counted, ...projectEvent({ ...entry, record, position }, rows)] : counted;
  },
};

/** Records that could not be read or do not count, and why (L3, T2). */
export const UNREADABLE: Projection = {
  name: 'unreadable',
  version: 1,
  tables: ['unreadable'],
  project: ({ decoded, position }: ProjectionEntry) =>
    decoded.ok ? [] : [put('unreadable', positionKey(position), { problem: decoded.problem })],
};

function projectEvent({ record, position }: EntryOf<'event'>, rows: RowReader): readonly TableOp[] {
  const { event, at, mac } = record;
  const row: Row<'ids'> = { ...position, at, kind: event.kind };
  const ops: TableOp[] = [...projectAct(record, rows), ...projectAlerts(record, position, rows)];
  if (mac !== undefined && isLowerPosition(position, rows.get('ids', macId(mac))))
    ops.push(put('ids', macId(mac), row));
  const known = rows.get('ids', event.id);
  if (!isLowerPosition(position, known)) return ops;
  if (known) ops.push(remove('events', tableKey(newestFirst(known.at), event.id)));
  const eventRow = toEventRow(record, position);
  ops.push(put('ids', event.id, row), put('events', tableKey(newestFirst(at), event.id), eventRow));
  return [...ops, ...recount(known?.kind, event.kind, rows)];
}

function projectAct({ act, event }: EntryOf<'event'>['record'], rows: RowReader): readonly TableOp[] {
  const known = act === undefined ? [] : (rows.get('acts', act) ?? []);
  return act === undefined || known.includes(event.id) ? [] : [put('acts', act, [...known, event.id].sort())];
}

/** Whether an event comes directly from a monitoring system. A replay says nothing about the state of the alert. */
export function isAlertNotification(eventId: string): boolean {
  return /^(?:alertmanager|grafana):/.test(eventId);
}

function projectAlerts(
  { alerts, event, at }: EntryOf<'event'>['record'],
  position: Position,
  rows: RowReader,
): readonly TableOp[] {
  if (!isAlertNotification(event.id)) return [];
  const known = rows.get('alert_groups', event.subject);
  if (known && (at - known.at || comparePositions(position, known)) < 0) return [];
  const row = { ...position, at, eventId: event.id, ...(alerts && { alerts }) };
  const isFiring = event.data.alert?.status === 'firing';
  return [
    put('alert_groups', event.subject, row),
    isFiring ? put('firing_groups', event.subject, true) : remove('firing_groups', event.subject),
  ];
}

/** The state of a firing group outlives its event by this long, so that reminders of a standing alert stay duplicates. */
export const STANDING_ALERT_MS = 90 * DAY_MS;

async function expireAlertGroups({ cutoff, tables, replica }: Sweep): Promise<void> {
  const isOld = (row: Row<'alert_groups'> | undefined) => row !== undefined && row.at < cutoff - STANDING_ALERT_MS;
  for await (const [key, row] of eachRow(tables, 'alert_groups')) {
    if (isOld(row))
      await replica.note([], (rows) =>
        isOld(rows.get('alert_groups', key)) ? [remove('alert_groups', key), remove('firing_groups', key)] : [],
      );
  }
}

/** Returns the second id of an event: the verified signature of its body (I2). */
export function macId(mac: string): string {
  return `mac:${mac}`;
}

export function isLowerPosition(a: Position, b: Position | undefined): boolean {
  return b === undefined || comparePositions(a, b) < 0;
}

function toEventRow({ event, at, mac, act }: EntryOf<'event'>['record'], { origin }: Position): Row<'events'> {
  const { kind, type, subject, repository, actor } = event;
  return {
    eventId: event.id,
    at,
    kind,
    type,
    subject,
    repository,
    actor,
    by: origin,
    ...omitUndefined({ mac, act }),
  };
}

/** The copy that counts now may have another kind than the one that counted before. */
function recount(before: string | undefined, after: string, rows: RowReader): readonly TableOp[] {
  if (before === after) return [];
  const first =
    before === undefined ? addToCounter(rows, COUNTERS.events, 1) : addToCounter(rows, COUNTERS.kind(before), -1);
  return [...first, ...addToCounter(rows, COUNTERS.kind(after), 1)];
}

/** A counter at zero has no row, so that counting up and down leaves the table unchanged. */
function addToCounter(rows: RowReader, key: string, by: number): readonly TableOp[] {
  const value = (rows.get('counters', key) ?? 0) + by;
  return [value === 0 ? remove('counters', key) : put('counters', key, value)];
}
