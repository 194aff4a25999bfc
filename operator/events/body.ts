import { MeshError } from '#protocols/errors.ts';
import type { EventId } from '#protocols/ids.ts';
import type { Blobs } from '#roles/ports/store/blobs.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';

export interface EventBodyParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly blobs: Pick<Blobs, 'get'>;
  readonly findEvent: (id: string) => Promise<EventId | undefined>;
}

/**
 * Returns the body of an event as its sender posted it.
 * @throws MeshError `not-found`, also for an event that was not truncated: its record holds everything, so its body is
 * not kept; `blob-missing`
 */
export async function loadEventBody(
  idOrPrefix: string,
  { findEvent, blobs, ...logs }: EventBodyParts,
): Promise<Uint8Array> {
  const id = await findEvent(idOrPrefix);
  if (id === undefined) throw new MeshError('not-found', { what: 'event', id: idOrPrefix });
  const { event } = await loadEventHistory(id, logs);
  if (event?.dataref === undefined)
    throw new MeshError(
      'not-found',
      { what: 'stored body of event', id },
      { fix: `Not every event has a body. Run \`mindmesh explain ${id}\` to see the event.` },
    );
  return blobs.get(event.dataref, id);
}
