import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { BLOB_PART_BYTES } from '../../protocols/blob.ts';
import { MINUTE_MS } from '../../protocols/time.ts';
import { BlobSync, PART_TIMEOUT_MS } from '../../roles/replica/sync/blob-sync.ts';
import { BodySync } from '../../roles/replica/sync/body-sync.ts';
import { LogSync } from '../../roles/replica/sync/log-sync.ts';
import { FakeNetwork } from '../fakes/fake-mesh.ts';
import { ManualClock, manualRuntime } from '../fakes/manual-runtime.ts';
import { MemoryBlobs } from '../fakes/memory-blobs.ts';
import { eventRecord } from '../fakes/records.ts';
import { startedNode } from '../fakes/replica-node.ts';

const BODY = Buffer.alloc(2 * BLOB_PART_BYTES + 7, 'mesh');

/** Blobs whose reads can be slow, or hang. */
class SlowBlobs extends MemoryBlobs {
  beforeRead: () => Promise<void> = async () => {};

  override async getPart(...args: Parameters<MemoryBlobs['getPart']>) {
    await this.beforeRead();
    return super.getPart(...args);
  }
}

/** Starts an aggregator that has stored a truncated event and a later small one. The tests make the connections. */
async function storeLargeEvent() {
  const [clock, network] = [new ManualClock(), new FakeNetwork()];
  const boot = async (name: string, { copiesBodies = true } = {}) => {
    const { peer, replica, meter, runtime } = await startedNode(name, { runtime: manualRuntime({ clock }) });
    const [store, mesh] = [new SlowBlobs(), network.mesh(peer)];
    const blobs = new BlobSync({ store, mesh, runtime });
    const bodies = new BodySync({ blobs, runtime });
    const sync = new LogSync(
      { self: peer },
      { replica, mesh, runtime, meter, bodies: copiesBodies ? bodies : undefined },
    );
    sync.start();
    return { peer, replica, runtime, store, blobs, bodies, sync };
  };
  type Node = Awaited<ReturnType<typeof boot>>;
  const origin = await boot('origin');
  const record = eventRecord(1);
  const dataref = await origin.blobs.keep(BODY, record.event.id);
  const large = await origin.replica.append({ ...record, event: { ...record.event, dataref } });
  const small = await origin.replica.append(eventRecord(2));
  const connect = (a: Node, b: Node, ms = 500) => {
    network.connect(a.peer, b.peer);
    return clock.advance(ms);
  };
  const holdings = async ({ replica, store }: Node) => ({
    records: replica.lengthOf(small) > small.seq,
    body: (await store.get(dataref)) !== undefined,
  });
  return { clock, network, boot, origin, large, dataref, connect, holdings };
}

const ALL = { records: true, body: true };
const NOTHING = { records: false, body: false };
const ONLY_RECORDS = { records: true, body: false };

describe('sim / bodies', () => {
  test('a body travels with its record, also through another node', async () => {
    const { network, boot, origin, connect, holdings } = await storeLargeEvent();
    const [relay, successor] = [await boot('relay'), await boot('successor')];
    await connect(origin, relay);
    network.cut(origin.peer, relay.peer);
    await connect(relay, successor);
    assert.deepEqual([await holdings(successor), successor.bodies.pending], [ALL, 0]);
  });

  test('while the body does not arrive, neither ack: peer nor a shutdown sees a copy; later both do', async () => {
    const { clock, boot, origin, large, connect, holdings } = await storeLargeEvent();
    const peer = await boot('peer');
    const isCopied = async () => {
      const { sync } = origin;
      const waits = [sync.copies.stored(large, { peers: 1, withinMs: 5_000 }), sync.waitForReplication(5_000)];
      await clock.advance(5_000);
      return Promise.all(waits);
    };
    origin.store.beforeRead = () => new Promise(() => {});
    await connect(origin, peer, 10 * MINUTE_MS);
    assert.deepEqual([await isCopied(), await holdings(peer)], [[false, false], NOTHING]);

    origin.store.beforeRead = async () => {};
    await clock.advance(2 * PART_TIMEOUT_MS);
    assert.deepEqual([await isCopied(), await holdings(peer)], [[true, true], ALL]);
  });

  test('a starting node has not caught up while a slow body arrives (W8)', async () => {
    const { clock, boot, origin, connect, holdings } = await storeLargeEvent();
    const successor = await boot('successor');
    origin.store.beforeRead = () => new Promise((resolve) => origin.runtime.after(20_000, resolve));
    await connect(origin, successor);
    for (let seconds = 1; seconds < 60; seconds++) {
      assert.deepEqual([successor.sync.isCaughtUp(), successor.bodies.pending], [false, 1], `after ${seconds} s`);
      await clock.advance(1_000);
    }
    await clock.advance(1_000);
    assert.deepEqual([successor.sync.isCaughtUp(), await holdings(successor)], [true, ALL]);
  });

  test('a body that the node in between did not copy is found once its holder connects', async () => {
    const { boot, origin, connect, holdings } = await storeLargeEvent();
    const [relay, successor] = [await boot('relay', { copiesBodies: false }), await boot('successor')];
    await connect(origin, relay);
    await connect(relay, successor, 10_000);
    assert.deepEqual([await holdings(successor), successor.bodies.pending], [ONLY_RECORDS, 1]);
    await connect(origin, successor, MINUTE_MS);
    assert.deepEqual([await holdings(successor), successor.bodies.pending], [ALL, 0]);
  });

  for (const loss of ['lost', 'damaged'] as const) {
    test(`a ${loss} body delays neither the records nor the start, and is reported`, async () => {
      const { clock, boot, origin, dataref, connect, holdings } = await storeLargeEvent();
      await origin.store.remove([dataref]);
      const note = { at: 0, bytes: 1, eventId: eventRecord(1).event.id };
      if (loss === 'damaged') await origin.store.put(dataref, Buffer.from('x'), note);
      const successor = await boot('successor');
      await connect(origin, successor);
      assert.deepEqual([await holdings(successor), successor.sync.isCaughtUp()], [ONLY_RECORDS, true]);
      await clock.advance(5 * MINUTE_MS);
      assert.equal(successor.bodies.pending, 0);
      assert.match(JSON.stringify(successor.runtime.lines), /no reachable node has the body of an event/);
    });
  }
});
