import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DirectReach } from '../../../../daemon/mesh/direct-reach.ts';
import { peerNamed } from '../../../fakes/cards.ts';

const [a, b, c, d] = [peerNamed('a'), peerNamed('b'), peerNamed('c'), peerNamed('d')];

// `a` writes a presence; `b` decides whether to forward it.
const cases = [
  { id: 'all are connected', sentTo: [b, c], heardAgo: { [b]: 0, [c]: 5_000 }, neighbours: [c, a], reached: true },
  { id: 'a neighbour is not connected to the author', sentTo: [b], heardAgo: { [b]: 0 }, neighbours: [a, c] },
  { id: 'the author has never heard a neighbour itself', sentTo: [b, c], heardAgo: { [b]: 0 }, neighbours: [a, c] },
  { id: 'a connection has stalled', sentTo: [b, c], heardAgo: { [b]: 0, [c]: 6_001 }, neighbours: [a, c] },
  { id: 'as many, but others', sentTo: [b, d], heardAgo: { [b]: 0, [d]: 0 }, neighbours: [a, c] },
];

for (const { id, sentTo, heardAgo, neighbours, reached = false } of cases) {
  test(`mesh / direct reach / ${id}: ${reached ? 'not forwarded' : 'forwarded'}`, () => {
    let now = 0;
    const author = new DirectReach(a, () => now);
    for (const [peer, ago] of Object.entries(heardAgo)) {
      now = -ago;
      author.heard(peer);
    }
    now = 0;
    assert.equal(new DirectReach(b, () => now).hasReached(author.claim(sentTo), neighbours), reached);
  });
}
