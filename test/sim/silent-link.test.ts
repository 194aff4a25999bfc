import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PROTOCOLS } from '../../protocols/names.ts';
import { SILENCE_CHECK_MS } from '../../roles/replica/sync/link-manager.ts';
import { peerNamed } from '../fakes/cards.ts';
import { SimReplicas } from '../fakes/sim-replicas.ts';

test('sim / replication / a link on which the peer never responds is replaced, and an idle one is not', async () => {
  const sim = new SimReplicas();
  await sim.bootAll('a', 'idle');
  let opened = 0;
  sim.network.mesh(peerNamed('silent')).serve(PROTOCOLS.log, () => {
    opened++;
    return { frame: () => {}, closed: () => {} };
  });
  sim.connect('a', 'silent');
  await sim.clock.advance(SILENCE_CHECK_MS);
  assert.equal(opened, 1);
  await sim.clock.advance(SILENCE_CHECK_MS + 1_000);
  assert.deepEqual([opened, sim.node('a').sync.stats().live], [2, 1]);
});
