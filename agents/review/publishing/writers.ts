import type { PeerId } from '#protocols/ids.ts';
import { hasForgeAccess } from '#roles/policy/forge-access.ts';
import { rendezvousOrder } from '#roles/policy/rendezvous.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';

/** compat: 0.6.0 adds this entry to `writes`. It is no kind of effect, and both versions must compute the same order. */
const RANKING_WRITE = 'review-defaults';

/**
 * Returns the nodes that may publish on a pull request for all generals, in failover order. Nodes that may write more
 * kinds of effects come first, so that users get both a review and a comment if any node can post both. Among
 * those, nodes with a model come first, because the publisher checks the findings.
 */
export function rankReviewWriters(subject: string, members: readonly Member[]): readonly PeerId[] {
  const countKinds = ({ card }: Member['presence']) =>
    card.writes?.filter((kind) => kind !== RANKING_WRITE).length ?? 0;
  const eligible = members.filter(
    ({ live, presence }) =>
      live && !presence.draining && countKinds(presence) > 0 && hasForgeAccess(presence.card, subject),
  );
  const rate = (presence: Member['presence']) => 2 * countKinds(presence) + Number(presence.card.models?.length !== 0);
  const rates = new Map(eligible.map(({ peer, presence }) => [peer, rate(presence)]));
  const order = rendezvousOrder(subject, [...rates.keys()]);
  return order.sort((a, b) => (rates.get(b) ?? 0) - (rates.get(a) ?? 0));
}
