import { type PeerId, parseEpoch } from '../../protocols/ids.ts';
import type { Presence } from '../../protocols/presence.ts';
import { cardOf } from '../fakes/cards.ts';

let counter = 0;

/** A well-formed presence, each with a counter of its own. */
export function presenceOf(peer: PeerId): Presence {
  counter++;
  const card = cardOf('n', { peer, org: 'o', roles: [] });
  const epoch = parseEpoch('01ARZ3NDEKTSV4RRFFQ69G5FAV');
  return { v: 1, card, epoch, counter, clock: Date.now(), ready: true, draining: false, load: [] };
}
