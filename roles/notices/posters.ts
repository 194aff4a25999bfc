import type { PeerId } from '../../protocols/ids.ts';
import type { Member } from '../ports/mesh/roster.ts';

/**
 * Returns the nodes that share the subjects of a channel between them. One that has not caught up is left out: it does
 * not know yet what has been posted.
 */
export function listPosters(channelId: string, members: readonly Member[]): PeerId[] {
  return members
    .filter(
      ({ live, presence: { card, ready, draining } }) =>
        live && ready && !draining && card.notices?.includes(channelId),
    )
    .map(({ peer }) => peer)
    .sort();
}
