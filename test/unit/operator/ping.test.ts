import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pingPeer } from '../../../operator/ping.ts';
import { hasCode } from '../../../protocols/errors.ts';
import { peerNamed } from '../../fakes/cards.ts';

const PEERS = [
  { peer: peerNamed('old boss'), name: 'boss', self: false, live: false },
  { peer: peerNamed('me'), name: 'me', self: true, live: true },
  { peer: peerNamed('boss'), name: 'boss', self: false, live: true },
];

const CASES: readonly { readonly id: string; readonly called: string; readonly gives: readonly [string, number] }[] = [
  { id: 'a live peer by the name of its node', called: 'boss', gives: ['boss', 7] },
  { id: 'a peer by its id', called: peerNamed('boss'), gives: ['boss', 7] },
  { id: 'this node, which needs no round trip', called: 'me', gives: ['me', 0] },
];
for (const { id, called, gives } of CASES) {
  test(`operator / ping / ${id}`, async () => {
    const { name, rttMs } = await pingPeer(called, PEERS, async (peer) => (peer === peerNamed('boss') ? 7 : 99));
    assert.deepEqual([name, rttMs], gives);
  });
}

test('operator / ping / an unknown name is not found, and no peer is pinged', async () => {
  const ping = () => assert.fail('pinged');
  await assert.rejects(pingPeer('bos', PEERS, ping), (error) => hasCode(error, 'not-found'));
});
