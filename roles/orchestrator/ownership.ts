import type { PeerId } from '#protocols/ids.ts';
import { hasFeature } from '#protocols/presence.ts';
import { isQuestionSubject } from '#protocols/work/question.ts';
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

/** The nodes that may own subjects. */
export interface Owners {
  readonly all: readonly PeerId[];
  /** The owners that can read questions. compat: 0.1.0 cannot. */
  readonly ofQuestions: readonly PeerId[];
  /**
   * The one owner of all alert groups, which thus sees every group of an incident. compat: 0.2.0 chooses an
   * owner for each group, so this is absent while such a node may own subjects.
   */
  readonly ofAlerts?: PeerId;
}

export function listOwners(org: string, members: readonly Member[]): Owners {
  const able = members.filter(({ presence }) => presence.card.knowsAsking === true);
  const all = listOrchestrators(org, members);
  const isMixed = members.some(({ peer, presence }) => all.includes(peer) && !hasFeature(presence.card, 'incidents'));
  const ofAlerts = isMixed ? undefined : rendezvousOwner('alerts', all);
  return { all, ofQuestions: listOrchestrators(org, able), ofAlerts };
}

export const NO_OWNERS: Owners = { all: [], ofQuestions: [] };

export function areSameOwners(a: Owners, b: Owners): boolean {
  return a.all.join() === b.all.join() && a.ofQuestions.join() === b.ofQuestions.join() && a.ofAlerts === b.ofAlerts;
}

/** The subject of an alert group ends with its fingerprint, unlike those of repositories such as `grafana/loki`. */
const ALERT_SUBJECT = /^(?:alertmanager|grafana)\/(?:.*\/)?[0-9a-f]{12}$/s;

/** Returns the node that decides about a subject. All nodes with the same roster agree on it. */
export function findOwner(subject: string, { all, ofQuestions, ofAlerts }: Owners): PeerId | undefined {
  if (ofAlerts !== undefined && ALERT_SUBJECT.test(subject)) return ofAlerts;
  return rendezvousOwner(subject, isQuestionSubject(subject) ? ofQuestions : all);
}
