import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DirectReach } from '../../../../../daemon/adapters/mesh/direct-reach.ts';
import { peerNamed } from '../../../../fakes/cards.ts';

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
      author.recordDirect(peer);
    }
    now = 0;
    assert.equal(new DirectReach(b, () => now).hasReached(author.claim(sentTo), neighbours), reached);
  });
}

const claims = [
  { id: 'all make the same claim', said: { [b]: 'same', [c]: 'same' }, isShared: true },
  { id: 'one has another neighbour', said: { [b]: 'same', [c]: 'other' } },
  { id: 'one makes no claim', said: { [b]: 'same', [c]: undefined } },
  { id: 'one was never heard', said: { [b]: 'same' } },
  { id: 'they were heard too long ago', said: { [b]: 'same', [c]: 'same' }, ago: 6_001 },
];

for (const { id, said, ago = 0, isShared = false } of claims) {
  test(`mesh / direct reach / ${id}: ${isShared ? 'no gossip' : 'gossip'}`, () => {
    let now = 0;
    const same = new DirectReach(a, () => now);
    for (const peer of [b, c]) same.recordDirect(peer);
    const author = new DirectReach(a, () => now);
    for (const [peer, claim] of Object.entries(said))
      author.recordDirect(peer, claim === 'same' ? same.claim([b, c]) : claim);
    now = ago;
    assert.equal(author.isShared(author.claim([b, c]), [b, c]), isShared);
  });
}
