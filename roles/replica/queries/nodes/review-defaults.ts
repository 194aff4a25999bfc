import { compareText, type PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { ReviewLayer } from '#protocols/repositories/review-defaults.ts';
import type { Member } from '../../../ports/mesh/roster.ts';

/**
 * Returns the defaults that the orchestrators of an org announce, in the order in which they replace each other: their
 * configurations, of live nodes last, and then the newest applied set.
 * @param stored the cards of orchestrators in the logs, so that an outage lifts no exclusion
 */
export function collectReviewDefaults(
  org: string,
  members: readonly Member[],
  stored: readonly NodeCard[] = [],
): readonly ReviewLayer[] {
  const isOrchestrator = (card: NodeCard) => card.org === org && card.roles.includes('orchestrator');
  const present = members.filter(({ presence }) => isOrchestrator(presence.card));
  const isLive = (peer: PeerId) => Number(present.some((each) => each.peer === peer && each.live));
  const absent = stored.filter((card) => isOrchestrator(card) && members.every(({ peer }) => peer !== card.peer));
  const layers = [...absent, ...present.map(({ presence }) => presence.card)]
    .sort((a, b) => isLive(a.peer) - isLive(b.peer) || compareText(a.peer, b.peer))
    .flatMap(({ reviewDefaults = [] }) => reviewDefaults);
  // The newest set may have no defaults.
  const running = present.map(({ presence }) => presence.definitions?.running?.version ?? 0);
  const newest = Math.max(...running, ...layers.map(({ version = 0 }) => version));
  return [
    ...layers.filter(({ version }) => version === undefined),
    ...layers.filter(({ version }) => version === newest),
  ];
}
