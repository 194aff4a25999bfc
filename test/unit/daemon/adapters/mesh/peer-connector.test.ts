import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Connections } from '../../../../../daemon/adapters/mesh/connections.ts';
import { DialQueue, MAX_HANDSHAKES } from '../../../../../daemon/adapters/mesh/dial-queue.ts';
import { PeerConnector } from '../../../../../daemon/adapters/mesh/peer-connector.ts';
import { hasCode, MeshError } from '../../../../../protocols/errors.ts';
import type { PeerId } from '../../../../../protocols/ids.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';

const SELF = peerNamed('self');
const FAR = peerNamed('far');
const ADDRESS = '/ip4/10.0.0.5/tcp/7946';
const MINUTE = 60_000;

/** A node in a mesh in which every peer has an address and none answers. */
function setUp({ kept = [] as readonly PeerId[], stalls = false } = {}) {
  const runtime = manualRuntime();
  const dialled: PeerId[] = [];
  const keeper = new PeerConnector(
    { self: SELF },
    {
      contacts: {
        persistentPeers: () => new Set(kept),
        find: (peer) => ({ peer, listed: [], learnt: [ADDRESS] }),
        isListed: () => false,
      },
      connections: new Connections({ self: SELF }, { runtime }),
      admission: { mayBelong: () => true, dialBlockRemainingMs: () => 0 },
      queue: new DialQueue(runtime),
      runtime,
      meter: { count: () => undefined, observe: () => undefined },
      dial: async ({ peer }, signal, onConnect) => {
        dialled.push(peer);
        onConnect?.();
        if (stalls) await once(signal, 'abort');
        throw new MeshError('peer-unreachable', { peer, problem: `${ADDRESS}: no answer` });
      },
    },
  );
  keeper.start();
  return { keeper, runtime, dialled };
}

test('mesh / keeper / does not dial peers that are not kept and have no work', async () => {
  const { runtime, dialled } = setUp();
  await runtime.advance(MINUTE);
  assert.deepEqual(dialled, []);
});

test('mesh / keeper / dials a peer at once when there is work, and until the work is 10 minutes old', async () => {
  const { keeper, runtime, dialled } = setUp();
  const isUnreachable = (error: unknown) => hasCode(error, 'peer-unreachable') && error.message.includes(ADDRESS);
  await assert.rejects(keeper.reach(FAR), isUnreachable);
  assert.deepEqual(dialled, [FAR]);
  await assert.rejects(keeper.reach(FAR), isUnreachable);
  assert.equal(dialled.length, 1, 'the next request does not wait for another dial');
  assert.deepEqual(keeper.unreached(), [{ peer: FAR, since: runtime.monotonic(), problem: `${ADDRESS}: no answer` }]);
  await runtime.advance(9 * MINUTE);
  assert.ok(dialled.length > 30, `${dialled.length} calls`);
  await runtime.advance(2 * MINUTE);
  const before = dialled.length;
  await runtime.advance(10 * MINUTE);
  assert.deepEqual([dialled.length, keeper.unreached()], [before, []]);
});

test('mesh / keeper / dials a peer that cannot reach this node and asks to be dialled', async () => {
  const { keeper, runtime, dialled } = setUp();
  keeper.dialBack(FAR);
  await runtime.advance(1_000);
  assert.equal(dialled[0], FAR);
});

test('mesh / keeper / dials thirty peers a few at a time, but a peer with work at once', async () => {
  const kept = Array.from({ length: 30 }, (_, i) => peerNamed(`peer-${i}`));
  const { keeper, runtime, dialled } = setUp({ kept, stalls: true });
  await runtime.advance(1_000);
  assert.equal(dialled.length, MAX_HANDSHAKES);
  const refused = assert.rejects(keeper.reach(FAR));
  assert.equal(dialled.at(-1), FAR);
  await runtime.advance(10 * MINUTE);
  await refused;
  assert.equal(new Set(dialled).size, kept.length + 1);
});

test('mesh / keeper / hung peers leave a slot for a peer that has not failed', async () => {
  const kept = Array.from({ length: 10 }, (_, i) => peerNamed(`peer-${i}`));
  const { keeper, runtime, dialled } = setUp({ kept, stalls: true });
  await runtime.advance(MINUTE);
  for (const name of ['new-1', 'new-2', 'new-3']) {
    kept.push(peerNamed(name));
    keeper.reconcile();
    await runtime.advance(1_000);
    assert.ok(dialled.includes(peerNamed(name)));
    await runtime.advance(10_000);
  }
});
