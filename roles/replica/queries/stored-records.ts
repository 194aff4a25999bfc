import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId, Position } from '#protocols/ids.ts';
import type { MeshRecord, RecordType } from '#protocols/records/record.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { getRow } from '../tables/rows.ts';

/** Returns the record at a position; undefined if it is not here, is unreadable, or has another type. */
export async function readRecord<T extends RecordType>(
  position: Position | undefined,
  type: T,
  { journal }: { readonly journal: Pick<Journal, 'read'> },
): Promise<Extract<MeshRecord, { type: T }> | undefined> {
  const decoded = position && (await journal.read(position));
  return decoded?.ok && decoded.record.type === type ? (decoded.record as Extract<MeshRecord, { type: T }>) : undefined;
}

/** Returns an event as its record has it, without the trust that its history adds. */
export async function loadStoredEvent(
  id: EventId,
  parts: { readonly journal: Pick<Journal, 'read'>; readonly tables: Pick<Tables, 'get'> },
): Promise<MeshEvent | undefined> {
  return (await readRecord(getRow(parts.tables, 'ids', id), 'event', parts))?.event;
}
