import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Epoch, PeerId } from '../../protocols/ids.ts';
import { encodeRecord } from '../../protocols/records/encode-record.ts';
import { QUARANTINED_LENGTH } from '../../protocols/wire/log-sync.ts';
import { Acknowledger } from '../../roles/aggregator/acknowledger.ts';
import { Aggregator } from '../../roles/aggregator/aggregator.ts';
import { emptyTip, extendTip, signHead } from '../../roles/replica/log/chain.ts';
import { decodeLogFrame, encodeHave } from '../../roles/replica/sync/frames.ts';
import { listRecordPositions } from '../../roles/replica/tables/record-positions.ts';
import { fakeIdentity } from '../fakes/fake-identity.ts';
import { keeperOf } from '../fakes/memory-blobs.ts';
import { eventId, eventRecord } from '../fakes/records.ts';
import { type SimReplica, SimReplicas } from '../fakes/sim-replicas.ts';
import { readWebhook } from '../support/deliveries.ts';

describe('sim / two heads that disagree', () => {
  // Length of what the holder of a copy of a's key wrote to its log, which b has: shorter than a's own log, equal,
  // longer.
  for (const length of [1, 3, 9]) {
    test(`no acknowledged record is lost from the mesh: the other head is at ${length}, ours at 3`, async () => {
      const sim = new SimReplicas();
      const [a, b] = [await sim.boot('a'), await sim.boot('b')];
      await sim.append('a', eventRecord(1), eventRecord(2));
      const log = { origin: a.peer, epoch: a.replica.epoch };
      assert.equal(a.replica.lengthOf(log), 3);
      const records = Array.from({ length }, (_, i) => encodeRecord(eventRecord(500 + i)));
      const head = signHead(fakeIdentity(a.peer), log, extendTip(emptyTip(log), records));
      await b.replica.apply({ from: 0, records, head }, b.peer);
      sim.connectAll();
      await sim.clock.advance(5_000);
      await sim.append('a', eventRecord(3));
      await sim.clock.advance(60_000);
      const missing = [1, 2, 3].filter((number) => b.disk.get('ids', eventId(number)) === undefined);
      assert.deepEqual(missing, [], 'events of a that b does not have');
      const quarantined = sim.nodes.map(({ replica }) => replica.stats().quarantined.length);
      assert.ok(quarantined.every((count) => count <= 1));
      assert.ok(
        sim.nodes.some(({ runtime }) => runtime.lines.some(({ level }) => level === 'error')),
        'it is logged',
      );
    });
  }
});

describe('sim / an abandoned log', () => {
  test('records are rewritten only once, even if more peers refuse the old log, and after a restart', async () => {
    const sim = new SimReplicas();
    const [a] = [await sim.boot('a'), await sim.boot('b')];
    await sim.append('a', eventRecord(1), eventRecord(2));
    const log = { origin: a.peer, epoch: a.replica.epoch };
    const records = [encodeRecord(eventRecord(500))];
    const head = signHead(fakeIdentity(a.peer), log, extendTip(emptyTip(log), records));
    for (const name of ['b', 'c']) {
      if (name === 'c') await sim.boot('c');
      await sim.node(name).replica.apply({ from: 0, records, head }, a.peer);
    }
    sim.connectAll();
    await sim.clock.advance(60_000);
    assert.equal(listRecordPositions(eventId(1), a.disk).length, 2, 'the old place and the new one');
    const disk = await sim.kill('a');
    const again = await sim.boot('a', disk);
    sim.connectAll();
    await sim.clock.advance(180_000);
    assert.equal(listRecordPositions(eventId(1), again.disk).length, 2);
    for (const name of ['b', 'c']) assert.notEqual(sim.node(name).disk.get('ids', eventId(2)), undefined);
  });

  test('with ack: peer a repeat of a rewritten event is acknowledged, also after a restart', async () => {
    const sim = new SimReplicas();
    const a = await sim.boot('a');
    const b = await sim.boot('b');
    const post = async ({ replica, disk, runtime, meter, sync }: SimReplica) => {
      const acknowledger = new Acknowledger({ ack: 'peer' }, { copies: sync.copies, runtime, meter });
      const parts = { journal: replica, tables: disk, blobs: keeperOf(), runtime, meter, acknowledger };
      const payload = { action: 'opened', issue: { number: 7, title: 'one' } };
      const answer = new Aggregator({}, parts).admit(readWebhook({ event: 'issues', payload }, 'one'), 'github');
      await sim.clock.advance(6_000);
      return (await answer).status;
    };
    assert.equal(await post(a), 'refused');
    const log = { origin: a.peer, epoch: a.replica.epoch };
    const records = [encodeRecord(eventRecord(500))];
    await b.replica.apply(
      { from: 0, records, head: signHead(fakeIdentity(a.peer), log, extendTip(emptyTip(log), records)) },
      a.peer,
    );
    sim.connectAll();
    await sim.clock.advance(60_000);
    assert.equal(await post(a), 'duplicate');
    const again = await sim.boot('a', await sim.kill('a'));
    sim.connectAll();
    await sim.clock.advance(60_000);
    assert.equal(await post(again), 'duplicate');
  });

  test('a peer that refuses every log does not make this node start new ones endlessly', async () => {
    const sim = new SimReplicas();
    const [a, b] = await sim.bootAll('a', 'b');
    assert.ok(a && b);
    sim.network.tap = (from, _to, bytes) =>
      from === b.peer ? refusingAll(bytes, a.peer, () => a.replica.epoch) : bytes;
    for (let i = 0; i < 60; i++) {
      await sim.append('a', eventRecord(i));
      await sim.clock.advance(5_000);
    }
    const epochs = new Set(a.replica.have().map(([, epoch]) => epoch));
    assert.ok(epochs.size <= 7, `${epochs.size} epochs in five minutes`);
  });
});

/** Changes each `have` so that it refuses the current log. */
function refusingAll(bytes: Uint8Array, origin: PeerId, epoch: () => Epoch): Uint8Array {
  const message = decodeLogFrame(bytes, origin);
  if (message.type !== 'have') return bytes;
  return encodeHave({ ...message.have, logs: [[origin, epoch(), QUARANTINED_LENGTH, '']] });
}
