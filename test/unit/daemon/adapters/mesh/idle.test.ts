import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONNECTIONS_LOW_WATER, IdlePeers } from '../../../../../daemon/adapters/mesh/idle.ts';
import type { PeerId } from '../../../../../protocols/ids.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';

const MINUTE = 60_000;

/** A node with this many connections. Of every three, the first is inbound and the second belongs to a kept peer. */
function setUp(count: number) {
  const runtime = manualRuntime();
  const peers = Array.from({ length: count }, (_, i) => peerNamed(`n${i}`));
  const open = new Set<PeerId>(peers);
  const idle = new IdlePeers({
    connections: {
      peers: () => [...open],
      ageOf: () => runtime.monotonic(),
      isOnlyOutbound: (peer) => peers.indexOf(peer) % 3 !== 0,
      hangUp: (peer) => open.delete(peer),
    },
    contacts: { persistentPeers: () => new Set(peers.filter((_, i) => i % 3 === 1)) },
    runtime,
  });
  idle.start();
  return { runtime, peers, open, idle };
}

test('mesh / idle / keeps all connections while there are few', async () => {
  const { runtime, open } = setUp(CONNECTIONS_LOW_WATER);
  await runtime.advance(60 * MINUTE);
  assert.equal(open.size, CONNECTIONS_LOW_WATER);
});

test('mesh / idle / among many, closes those that this node opened for finished work', async () => {
  const { runtime, peers, open, idle } = setUp(60);
  const busy = peers[2] as PeerId;
  for (let i = 0; i < 10; i++) {
    idle.markUsed(busy);
    await runtime.advance(MINUTE);
  }
  const left = peers.filter((_, i) => i % 3 !== 2 || i === 2);
  assert.deepEqual([...open].sort(), left.sort());
});

test('mesh / idle / closes them within a minute near the limit', async () => {
  const { runtime, open } = setUp(240);
  await runtime.advance(MINUTE);
  assert.equal(open.size, 160);
});
