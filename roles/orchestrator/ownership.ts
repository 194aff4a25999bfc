import type { PeerId } from '#protocols/ids.ts';
import { rendezvousOwner } from '../policy/rendezvous.ts';
import type { Member } from '../ports/mesh/roster.ts';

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

export function areSameOwners(a: readonly PeerId[], b: readonly PeerId[]): boolean {
  return a.join() === b.join();
}

/** The subject of an alert group ends with its fingerprint, unlike those of repositories such as `grafana/loki`. */
const ALERT_SUBJECT = /^(?:alertmanager|grafana)\/(?:.*\/)?[0-9a-f]{12}$/s;

/**
 * Returns the node that decides about a subject. All nodes with the same roster agree on it. One node owns all alert
 * groups, so that it sees every group of an incident.
 */
export function findOwner(subject: string, owners: readonly PeerId[]): PeerId | undefined {
  return rendezvousOwner(ALERT_SUBJECT.test(subject) ? 'alerts' : subject, owners);
}
