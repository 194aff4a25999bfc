import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { cardRecord, eventRecord } from '../fakes/records.ts';
import { SimReplicas } from '../fakes/sim-replicas.ts';

const EVENTS = 12;

/** `liar` has dropped everything that `a` wrote, as if all of it were old. */
async function withLiar(...others: readonly string[]) {
  const sim = new SimReplicas();
  const [a, liar] = await sim.bootAll('a', 'liar', ...others);
  assert.ok(a && liar);
  for (let i = 0; i < EVENTS; i++) await sim.append('a', eventRecord(i));
  await sim.clock.advance(1_000);
  const log = { origin: a.peer, epoch: a.replica.epoch };
  const head = await liar.disk.headAt(log, EVENTS + 1);
  assert.ok(head);
  await liar.replica.floors.cut(head, () => []);
  return { sim, log };
}

describe('sim / false floors', () => {
  test('a new node skips nothing that any of its links still has (L5)', async () => {
    const { sim, log } = await withLiar('b', 'c');
    const fresh = await sim.boot('fresh');
    // The first link to open is the first to be asked.
    sim.connect('fresh', 'liar');
    for (const name of ['a', 'b', 'c']) sim.connect('fresh', name);
    await sim.clock.advance(5_000);
    assert.deepEqual([fresh.replica.floorOf(log), fresh.replica.lengthOf(log)], [undefined, EVENTS + 1]);
    assert.deepEqual([fresh.disk.rows('open').length, fresh.sync.isCaughtUp()], [EVENTS, true]);
    await sim.append('a', eventRecord(100));
    await sim.clock.advance(1_000);
    assert.ok(sim.nodes.every(({ disk }) => disk.get('ids', 'github:event-100') !== undefined));
  });

  test('a log continues after the floor within a minute if its records are nowhere else and its writer is gone', async () => {
    const { sim, log } = await withLiar('b');
    await sim.kill('a');
    await sim.kill('b');
    const fresh = await sim.boot('fresh');
    await sim.boot('empty');
    sim.connectAll();
    await sim.clock.advance(5_000);
    assert.equal(fresh.replica.floorOf(log), undefined);
    await sim.clock.advance(55_000);
    assert.deepEqual([fresh.replica.floorOf(log)?.length, fresh.sync.isCaughtUp()], [EVENTS + 1, true]);
  });

  for (const { keepMs, floor, id } of [
    { keepMs: 3_600_000, floor: undefined, id: 'young ones are kept' },
    { keepMs: 60_000, floor: 3, id: 'old ones are dropped after five minutes' },
  ]) {
    test(`one peer alone says that records are gone, and others name no floor: ${id}`, async () => {
      const sim = new SimReplicas({ keepMs });
      const [a, liar, late] = await sim.bootAll('a', 'liar', 'late');
      assert.ok(a && liar && late);
      const log = { origin: a.peer, epoch: a.replica.epoch };
      const at = a.runtime.wall();
      await sim.append('a', eventRecord(0, { at }));
      await sim.clock.advance(1_000);
      for (const name of ['a', 'liar']) sim.cut(name, 'late');
      await sim.append('a', eventRecord(1, { at }));
      await sim.clock.advance(1_000);
      const head = await liar.disk.headAt(log, 3);
      assert.ok(head);
      await liar.replica.floors.cut(head, () => []);
      // Its disk is lost, and with it the last record.
      await sim.kill('a');
      await sim.boot('a');
      sim.connectAll();
      await sim.clock.advance(4 * 60_000);
      assert.deepEqual([late.replica.floorOf(log), late.replica.lengthOf(log)], [undefined, 2]);
      await sim.clock.advance(2 * 60_000);
      assert.deepEqual([late.replica.floorOf(log)?.length, late.sync.isCaughtUp()], [floor, true]);
    });
  }

  for (const { keepMs, floor, id } of [
    {
      keepMs: 3_600_000,
      floor: undefined,
      id: 'young records are awaited for as long as their writer is out of reach',
    },
    { keepMs: 60_000, floor: 2, id: 'old records are awaited for five minutes' },
  ]) {
    test(`${id}, and the node is ready`, async () => {
      const sim = new SimReplicas({ keepMs });
      const [a, liar, late] = await sim.bootAll('a', 'liar', 'late');
      assert.ok(a && liar && late);
      const log = { origin: a.peer, epoch: a.replica.epoch };
      const at = a.runtime.wall();
      await sim.append('a', cardRecord('a', { at }));
      await sim.clock.advance(1_000);
      for (const name of ['a', 'liar']) sim.cut(name, 'late');
      await sim.append('a', eventRecord(1, { at }));
      await sim.clock.advance(1_000);
      await liar.replica.floors.cut((await liar.disk.headAt(log, 2)) ?? assert.fail('no head'), () => []);
      sim.connect('liar', 'late');
      await sim.clock.advance(4 * 60_000);
      assert.deepEqual([late.replica.floorOf(log), late.sync.isCaughtUp()], [undefined, false]);
      await sim.clock.advance(10 * 60_000);
      assert.deepEqual([late.replica.floorOf(log)?.length, late.sync.isCaughtUp()], [floor, true]);
      sim.connectAll();
      await sim.clock.advance(60_000);
      assert.deepEqual([late.replica.lengthOf(log), late.disk.rows('open').length], [2, floor === undefined ? 1 : 0]);
    });
  }

  test('a link that never answers delays that by 45 s', async () => {
    const { sim, log } = await withLiar();
    await sim.kill('a');
    const fresh = await sim.boot('fresh');
    const silent = sim.network.mesh((await sim.boot('silent')).peer);
    silent.serve('/mindmesh/log/1', () => ({ frame: () => undefined, closed: () => undefined }));
    sim.connectAll();
    await sim.clock.advance(40_000);
    assert.equal(fresh.replica.lengthOf(log), 0);
    await sim.clock.advance(10_000);
    assert.equal(fresh.replica.lengthOf(log), EVENTS + 1);
  });
});
