import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Connections } from '../../../../../../daemon/adapters/mesh/connections.ts';
import { DialQueue } from '../../../../../../daemon/adapters/mesh/dial-queue.ts';
import { PeerFinder } from '../../../../../../daemon/adapters/mesh/discovery/finder.ts';
import { peerNamed } from '../../../../../fakes/cards.ts';
import { manualRuntime } from '../../../../../fakes/manual-runtime.ts';

test('mesh / finder / an address that a connected peer announces is dialled until one dial succeeds', async () => {
  const runtime = manualRuntime();
  let dials = 0;
  const finder = new PeerFinder([{ name: 'balancer', addresses: async () => [{ host: '127.0.0.1', port: 7946 }] }], {
    connections: new Connections({ self: peerNamed('self') }, { runtime }),
    queue: new DialQueue(runtime),
    runtime,
    isOwn: () => false,
    isRefused: () => false,
    isOfConnectedPeer: () => true,
    call: async () => {
      if (++dials < 3) throw new Error('ECONNREFUSED');
      return peerNamed('other');
    },
  });
  finder.start();
  await runtime.advance(60_000);
  finder.stop();
  assert.equal(dials, 3);
  assert.deepEqual(finder.problems(), []);
});
