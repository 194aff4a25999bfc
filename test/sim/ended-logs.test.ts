import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Retention } from '../../roles/replica/retention/retention.ts';
import { eventId, eventRecord, settledRecord } from '../fakes/records.ts';
import { type SimReplica, SimReplicas } from '../fakes/sim-replicas.ts';

const KEEP_MS = 60_000;
const BOOTS = 5;

const retentionOf = ({ replica, disk, runtime, meter }: SimReplica, isMember?: () => boolean): Retention =>
  new Retention(
    { keepMs: KEEP_MS },
    {
      replica,
      disk,
      tables: disk,
      runtime,
      meter,
      lowestOf: () => Number.POSITIVE_INFINITY,
      ...(isMember && { isMember }),
    },
  );
const originsAt = ({ replica }: SimReplica) => replica.have().map(([origin]) => origin);
const openAt = ({ disk }: SimReplica) => disk.rows('open').map(([id]) => id);

/** `a` has had several boots, each with an event that has ended, and all of it is old. */
async function withOldBoots() {
  const sim = new SimReplicas({ keepMs: KEEP_MS });
  await sim.bootAll('a', 'b');
  for (let boot = 0; boot < BOOTS; boot++) {
    await sim.append('a', eventRecord(boot), settledRecord(boot));
    await sim.clock.advance(1_000);
    if (boot < BOOTS - 1) await sim.boot('a', await sim.kill('a'));
    sim.connectAll();
    await sim.clock.advance(1_000);
  }
  await sim.clock.advance(3 * KEEP_MS);
  return sim;
}

/** `c` left with an open event. `a` and `b` have settled it, and forgotten both logs. */
async function withOneAway() {
  const sim = new SimReplicas({ keepMs: KEEP_MS });
  await sim.bootAll('a', 'b', 'c');
  await sim.append('a', eventRecord(0));
  await sim.clock.advance(1_000);
  const disk = await sim.kill('c');
  await sim.append('b', settledRecord(0));
  await sim.clock.advance(1_000);
  for (const name of ['a', 'b']) await sim.boot(name, await sim.kill(name));
  sim.connectAll();
  await sim.clock.advance(3 * KEEP_MS);
  for (const [i, name] of ['a', 'b'].entries()) {
    await sim.append(name, eventRecord(i + 1, { at: sim.node(name).runtime.wall() }));
  }
  await sim.clock.advance(1_000);
  for (const node of sim.nodes) {
    const retention = retentionOf(node);
    for (let sweeps = 0; sweeps < 4; sweeps++) await retention.sweep();
    assert.equal(node.replica.have().length, 2);
  }
  return { sim, disk };
}

/** `a` holds an old log of `b` for `c`, which left before its last record. */
async function withLogHeldForAbsentNode() {
  const sim = new SimReplicas({ keepMs: KEEP_MS });
  await sim.bootAll('a', 'b', 'c');
  const log = { origin: sim.node('b').peer, epoch: sim.node('b').replica.epoch };
  const disk = await sim.kill('c');
  await sim.append('b', eventRecord(0), settledRecord(0));
  await sim.clock.advance(1_000);
  await sim.boot('b', await sim.kill('b'));
  await sim.append('b', eventRecord(1), settledRecord(1));
  sim.connectAll();
  await sim.clock.advance(3 * KEEP_MS);
  const { replica, sync } = sim.node('a');
  const lacking = () => sync.lacking(log, replica.lengthOf(log));
  const back = await sim.boot('c', disk);
  assert.deepEqual(lacking(), [back.peer]);
  return { sim, log, back, lacking };
}

describe('sim / ended logs', () => {
  test('logs of earlier boots are forgotten once nothing is left of them, also by the next boot', async () => {
    const sim = await withOldBoots();
    const b = sim.node('b');
    assert.equal(originsAt(b).length, BOOTS);
    const retention = retentionOf(b);
    for (let sweeps = 0; sweeps < 3; sweeps++) await retention.sweep();
    assert.deepEqual(originsAt(b), [sim.node('a').peer]);
    const again = await sim.boot('b', await sim.kill('b'));
    assert.equal(originsAt(again).length, 1);
    // Others still have the records, and bring them back. They change nothing.
    sim.connectAll();
    await sim.clock.advance(30_000);
    assert.equal(again.disk.get('ids', eventId(0)), undefined);
    assert.deepEqual(again.disk.rows('open'), []);
  });

  test('the last log of a node that is gone is forgotten too', async () => {
    const sim = await withOldBoots();
    await sim.kill('a');
    const b = sim.node('b');
    const retention = retentionOf(b, () => false);
    for (let sweeps = 0; sweeps < 3; sweeps++) await retention.sweep();
    assert.deepEqual(originsAt(b), []);
  });

  test('a node that was away learns from forgotten logs that its open events have ended', async () => {
    const { sim, disk } = await withOneAway();
    const back = await sim.boot('c', disk);
    sim.connectAll();
    await sim.clock.advance(30_000);
    assert.deepEqual(openAt(back), [eventId(1), eventId(2)]);
  });

  test('so does a new node that gets such a log from it, after it has asked the others', async () => {
    const { sim, disk } = await withOneAway();
    const fresh = await sim.boot('d');
    sim.connectAll();
    await sim.clock.advance(30_000);
    const back = await sim.boot('c', disk);
    const [[origin, epoch] = assert.fail('no log')] = back.replica.have();
    sim.connect('c', 'd');
    await sim.clock.advance(120_000);
    assert.equal(fresh.replica.lengthOf({ origin, epoch }), back.replica.lengthOf({ origin, epoch }));
    assert.deepEqual(openAt(fresh), [eventId(1), eventId(2)]);
  });

  test('the last node to drop a log does not wait for peers that have forgotten it', async () => {
    const sim = await withOldBoots();
    const [a, b] = [sim.node('a'), sim.node('b')];
    const [[origin, epoch, length] = assert.fail('no log')] = b.replica.have();
    const retention = retentionOf(a);
    for (let seconds = 0; seconds < 120; seconds++) {
      for (let sweeps = 0; sweeps < 3; sweeps++) await retention.sweep();
      await sim.clock.advance(1_000);
      assert.equal(b.sync.lowestOf({ origin, epoch }), length);
    }
  });

  test('a node that returns stops holding back a log as soon as it has fetched it', async () => {
    const { sim, lacking } = await withLogHeldForAbsentNode();
    sim.connect('c', 'a');
    // Less than the time until its first periodic exchange.
    await sim.clock.advance(2_000);
    assert.deepEqual(lacking(), []);
  });

  test('so does one that has fetched the log elsewhere, and forgets it between any two exchanges', async () => {
    const { sim, log, back, lacking } = await withLogHeldForAbsentNode();
    const retention = retentionOf(back);
    const sweepFor = async (seconds: number) => {
      for (let sweeps = 0; sweeps < 2 * seconds; sweeps++) {
        await sim.clock.advance(500);
        await retention.sweep();
      }
    };
    sim.connect('c', 'b');
    await sweepFor(4);
    assert.equal(back.replica.pastLengthOf(log), sim.node('a').replica.lengthOf(log));
    sim.connect('c', 'a');
    await sweepFor(120);
    assert.deepEqual(lacking(), []);
  });
});
