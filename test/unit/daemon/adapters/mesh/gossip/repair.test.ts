import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Connection } from '@libp2p/interface';
import { GossipRepair } from '../../../../../../daemon/adapters/mesh/gossip/repair.ts';
import { peerNamed } from '../../../../../fakes/cards.ts';
import { countingMeter, manualRuntime } from '../../../../../fakes/manual-runtime.ts';

test('mesh / gossip repair / a pause of this node does not count as a failed repair', async () => {
  const clock = manualRuntime();
  let pausedMs = 0;
  const actions: string[] = [];
  const connection = {} as Connection;
  new GossipRepair({
    connections: {
      onEvent: () => {},
      peers: () => [peerNamed('a')],
      all: () => [],
      preferred: () => connection,
      ageOf: clock.monotonic,
      isIdentified: () => true,
      hangUp: () => actions.push('hang up'),
    },
    admission: { ban: () => actions.push('ban') },
    gossip: { isGossip: () => true, isGraylisted: () => false },
    identify: async () => actions.push('identify'),
    runtime: { ...clock, monotonic: () => clock.monotonic() + pausedMs },
    meter: countingMeter(),
  }).start();
  await clock.advance(5_000);
  pausedMs = 60_000;
  await clock.advance(2_000);
  assert.deepEqual(actions, ['identify', 'identify']);
  await clock.advance(2_000);
  assert.deepEqual(actions, ['identify', 'identify', 'hang up']);
});
