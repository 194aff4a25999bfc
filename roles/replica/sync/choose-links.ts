import type { PeerId } from '#protocols/ids.ts';
import { rendezvousOrder } from '../../policy/rendezvous.ts';

/** Maximum number of links that a node reads from (L6). */
export const MAX_LINKS = 6;

/**
 * Returns all peers if they are few, otherwise those that a hash of both ids ranks first. So each node reads from a
 * different set, and always from the same one.
 */
export function chooseLinks(self: PeerId, connected: readonly PeerId[], limit: number): readonly PeerId[] {
  return connected.length <= limit ? connected : rendezvousOrder(self, connected).slice(0, limit);
}
