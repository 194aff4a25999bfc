import { compareText, type Epoch } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { ReviewLayer } from '#protocols/repositories/review-defaults.ts';
import type { Member } from '../../../ports/mesh/roster.ts';
import { toSuccessionKey } from './replaced-nodes.ts';

/** An orchestrator, whose card says what the organisation has decided (T16). */
export interface Announcer {
  readonly card: NodeCard;
  /** Its last boot. */
  readonly epoch: Epoch;
  readonly isLive: boolean;
  /** Of the applied set that it runs; 0 if it runs none, or is known only from the logs. */
  readonly setVersion: number;
}

/**
 * Returns the orchestrators of an org in the order in which their values replace each other: live ones last.
 * @param stored the cards in the logs, so that an outage lifts nothing
 */
export function listAnnouncers(
  org: string,
  members: readonly Member[],
  stored: readonly Pick<Announcer, 'card' | 'epoch'>[],
): Announcer[] {
  const present = members.map(({ live, presence: { card, epoch, definitions } }) => {
    return { card, epoch, isLive: live, setVersion: definitions?.running?.version ?? 0 };
  });
  const absent = stored
    .filter(({ card }) => members.every(({ peer }) => peer !== card.peer))
    .map(({ card, epoch }) => ({ card, epoch, isLive: false, setVersion: 0 }));
  return [...absent, ...present]
    .filter(({ card }) => card.org === org && card.roles.includes('orchestrator'))
    .sort((a, b) => Number(a.isLive) - Number(b.isLive) || compareText(a.card.peer, b.card.peer));
}

/** A Pod without a volume has a new key after each start. Its earlier cards must not keep a removed budget alive. */
export function omitReplaced(announcers: readonly Announcer[]): Announcer[] {
  const isReplaced = ({ card, epoch }: Announcer) =>
    announcers.some(
      (other) =>
        toSuccessionKey(other.card) === toSuccessionKey(card) && (other.isLive || compareText(other.epoch, epoch) > 0),
    );
  return announcers.filter((each) => each.isLive || !isReplaced(each));
}

/** Returns the defaults for reviews: those of the configurations, and then those of the newest applied set. */
export function collectReviewDefaults(announcers: readonly Announcer[]): readonly ReviewLayer[] {
  const layers = announcers.flatMap(({ card }) => card.reviewDefaults ?? []);
  // The newest set may have no defaults.
  const running = announcers.map(({ setVersion }) => setVersion);
  const newest = Math.max(...running, ...layers.map(({ version = 0 }) => version));
  return [
    ...layers.filter(({ version }) => version === undefined),
    ...layers.filter(({ version }) => version === newest),
  ];
}
