import type { PeerId } from '#protocols/ids.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import type { MessageScope } from './message.ts';

/** The nodes on which the messages of a channel depend. */
export interface ChannelStaff extends Pick<MessageScope, 'expectsDecisions'> {
  /** The nodes that share the subjects of the channel between them. */
  readonly posters: readonly PeerId[];
  /** Those that post the answers to mentions. */
  readonly answerPosters?: readonly PeerId[];
}

/** A node that has not caught up is no poster: it does not know yet what has been posted. */
export function findStaff(channelId: string, members: readonly Member[]): ChannelStaff {
  const cards = members
    .filter(({ live, presence: { ready, draining } }) => live && ready && !draining)
    .map(({ presence }) => presence.card);
  const posters = cards.filter((card) => card.notices?.includes(channelId));
  return {
    posters: posters.map(({ peer }) => peer).sort(),
    answerPosters: posters.flatMap((card) => (card.takesMentions ? [card.peer] : [])).sort(),
    expectsDecisions: cards.some((card) => card.roles.includes('orchestrator')),
  };
}
