import type { PeerId } from '../../../protocols/ids.ts';
import { writesToForge } from '../../policy/forge-access.ts';
import { rendezvousOrder } from '../../policy/rendezvous.ts';
import type { Member } from '../../ports/mesh/roster.ts';

/**
 * Returns the nodes that may publish on a pull request for all generals, in failover order. Nodes that may write more
 * kinds of effects come first, so that users get both a review and a comment if any node can post both.
 */
export function rankReviewWriters(subject: string, members: readonly Member[]): readonly PeerId[] {
  const countKinds = ({ card }: Member['presence']) => card.writes?.length ?? 0;
  const eligible = members.filter(
    ({ live, presence }) =>
      live && !presence.draining && countKinds(presence) > 0 && writesToForge(presence.card, subject),
  );
  const kinds = new Map(eligible.map(({ peer, presence }) => [peer, countKinds(presence)]));
  const order = rendezvousOrder(subject, [...kinds.keys()]);
  return order.sort((a, b) => (kinds.get(b) ?? 0) - (kinds.get(a) ?? 0));
}
