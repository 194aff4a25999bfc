import type { PeerId } from '../../protocols/ids.ts';
import { rendezvousOwner } from '../policy/rendezvous.ts';
import type { Member } from '../ports/roster.ts';

/**
 * Returns the nodes that may own subjects of an org (W1): its live orchestrators that are not draining. Nodes that have
 * not caught up yet count only if no other node is left.
 */
export function listOrchestrators(org: string, members: readonly Member[]): PeerId[] {
  const live = members.filter(
    ({ live, presence: { card, draining } }) =>
      live && !draining && card.org === org && card.roles.includes('orchestrator'),
  );
  const ready = live.filter(({ presence }) => presence.ready);
  return (ready.length > 0 ? ready : live).map(({ peer }) => peer).sort();
}

/** Returns the node that decides about a subject. All nodes with the same roster agree on it. */
export function findOwner(subject: string, orchestrators: readonly PeerId[]): PeerId | undefined {
  return rendezvousOwner(subject, orchestrators);
}
