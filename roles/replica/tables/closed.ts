import type { EventId, LogId, Position } from '#protocols/ids.ts';
import type { TableName } from '#protocols/tables/tables.ts';
import { DAY_MS } from '#protocols/time.ts';
import { KEY_SEPARATOR, type Tables } from '../../ports/store/tables.ts';
import { getKeptCopies } from './kept.ts';
import { listRecordPositions } from './record-positions.ts';
import { getRow } from './rows.ts';

export interface ClosedParts {
  readonly tables: Tables;
  readonly replica: { floorOf(log: LogId): { readonly length: number } | undefined };
}

/** A time that is a year ahead of this node's clock is invalid, and would keep logs forever. */
const MAX_FUTURE_MS = 365 * DAY_MS;

/** An event without a row in any of these tables is forgotten. */
const EVENT_INDEX_TABLES: readonly TableName[] = ['ids', 'open', 'settled'];

/** Whether the event has not expired. Records about an expired event are not needed. */
export function isEventKnown(eventId: EventId, tables: Pick<Tables, 'get'>): boolean {
  return EVENT_INDEX_TABLES.some((table) => tables.get(table, eventId) !== undefined);
}

/**
 * Returns the events with work in this node's inbox, or with an active run anywhere. They are few, and read once for
 * many checks, because LevelDB takes 80 µs to find that a range is empty.
 */
export async function loadActiveEventIds(tables: Tables): Promise<ReadonlySet<string>> {
  const rows = await Promise.all([tables.range('inbox'), tables.range('openRuns')]);
  return new Set(rows.flat().map(([key]) => key.slice(0, key.indexOf(KEY_SEPARATOR))));
}

/** True if the event was settled before the cutoff and nobody works on it. */
export function isEventClosed(
  eventId: EventId,
  cutoff: number,
  atWork: ReadonlySet<string>,
  tables: Pick<Tables, 'get'>,
): boolean {
  const settled = getRow(tables, 'settled', eventId);
  if (settled === undefined || atWork.has(eventId)) return false;
  // An event whose end has an invalid time is as old as its own record.
  const at = isImplausible(settled.at, cutoff) ? getRow(tables, 'ids', eventId)?.at : settled.at;
  if (at !== undefined && at > cutoff && !isImplausible(at, cutoff)) return false;
  return getRow(tables, 'open', eventId) === undefined;
}

/** True if a time lies before the cutoff, or is invalid. */
export function isOld(at: number, cutoff: number): boolean {
  return at <= cutoff || isImplausible(at, cutoff);
}

function isImplausible(at: number, cutoff: number): boolean {
  return at > cutoff + MAX_FUTURE_MS;
}

/** True if no log holds a record about the event any more. */
export function isWithoutRecords(eventId: EventId, parts: ClosedParts): boolean {
  return findStoredPositions(listRecordPositions(eventId, parts.tables), parts).length === 0;
}

/** Returns where logs still hold these records, or copies of them. */
export function findStoredPositions(positions: readonly Position[], parts: ClosedParts): readonly Position[] {
  return positions
    .flatMap((position) => [position, ...getKeptCopies(position, parts.tables)])
    .filter((position) => !isBelowFloor(position, parts));
}

/** True if a position lies below the floor of its log. */
export function isBelowFloor(position: Position, { replica }: Pick<ClosedParts, 'replica'>): boolean {
  return position.seq < (replica.floorOf(position)?.length ?? 0);
}
