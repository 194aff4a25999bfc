import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { PROJECTIONS } from '../../daemon/node/agents.ts';
import type { LogLengths, MeshRecord } from '../../protocols/records/record.ts';
import { Retention } from '../../roles/replica/retention/retention.ts';
import { remove } from '../../roles/replica/tables/projection.ts';
import { getRow } from '../../roles/replica/tables/rows.ts';
import { approvalRecord } from '../fakes/agent-records.ts';
import { peerNamed } from '../fakes/cards.ts';
import { seeded } from '../fakes/manual-runtime.ts';
import { cardRecord, doneRecord, eventId, eventRecord, settledRecord, statusRecord } from '../fakes/records.ts';
import { restored } from '../fakes/restored-disk.ts';
import { type SimReplica, SimReplicas } from '../fakes/sim-replicas.ts';
import { FakeWriterCredentials, fakeCredential } from '../fakes/writer-credentials.ts';

const GRANTS: Record<string, { readonly roles: string[]; readonly generals?: string[] }> = {
  issuer: { roles: ['orchestrator', 'issuer'] },
  ingest: { roles: ['aggregator'] },
  general: { roles: ['general'], generals: ['security-general'] },
  late: { roles: ['aggregator', 'orchestrator', 'general'] },
  // These write whatever they like.
  liar: { roles: ['general'], generals: ['security-general'] },
  demoted: { roles: ['orchestrator'] },
};
const HONEST = ['issuer', 'ingest', 'general', 'late'];
/** Retention. The simulation takes long for days. */
const KEEP_MS = 10 * 60_000;

function simOf(): SimReplicas {
  const known = new Map(
    Object.entries(GRANTS).map(([name, grant]) => {
      const credentials = new FakeWriterCredentials(fakeCredential(peerNamed(name), grant));
      if (!HONEST.includes(name)) credentials.keys = '';
      return [name, credentials];
    }),
  );
  return new SimReplicas({ keepMs: KEEP_MS, credentials: (name) => known.get(name) });
}

function lengthsAt({ replica }: SimReplica): LogLengths {
  const lengths: LogLengths = {};
  for (const [origin, epoch, length] of replica.have()) {
    lengths[origin] = { ...lengths[origin], [epoch]: length };
  }
  return lengths;
}

/** Has the issuer require credentials from now on. */
async function requireCredentials(sim: SimReplicas): Promise<void> {
  await sim.append('issuer', cardRecord('issuer', { required: lengthsAt(sim.node('issuer')) }));
}

/** Has the issuer end the logs of a node for the revoked id: its own, or that of its credential. */
async function revoke(sim: SimReplicas, name: string, id: string): Promise<void> {
  const issuer = sim.node('issuer');
  const revoked = { [id]: lengthsAt(issuer)[peerNamed(name)] ?? {} };
  await sim.append('issuer', cardRecord('issuer', { ...issuer.replica.writers.requirement, revoked }));
}

const verdictAt = (node: SimReplica, number: number) =>
  getRow(node.disk, 'approvals', `issue ${number}\u0000${'a'.repeat(64)}`)?.verdict;
const approval = (number: number) => approvalRecord(number, { subject: `issue ${number}` });

function assertEqual(sim: SimReplicas, names = HONEST): void {
  const pictures = sim.pictures(names.map((name) => sim.node(name)));
  // The whole pictures would fill the screen.
  for (const [i, name] of names.entries()) assert.ok(pictures[i] === pictures[0], `${name} differs from ${names[0]}`);
}

describe('replica / which records count', () => {
  test('a general approves nothing once credentials are required, and what it wrote before stays (T6)', async () => {
    const sim = simOf();
    await sim.bootAll(...HONEST, 'liar');
    await sim.append('liar', approval(1));
    await sim.clock.advance(1_000);
    await requireCredentials(sim);
    await sim.clock.advance(1_000);
    await sim.append('liar', approval(2), statusRecord('security-general'), eventRecord(3), doneRecord(4));
    await sim.append('issuer', approval(5));
    await sim.clock.advance(1_000);
    assertEqual(sim);
    for (const name of HONEST) {
      const node = sim.node(name);
      assert.deepEqual(
        [1, 2, 5].map((number) => verdictAt(node, number)),
        ['approved', undefined, 'approved'],
      );
      assert.deepEqual([node.disk.rows('generals'), getRow(node.disk, 'ids', eventId(3))], [[], undefined]);
      assert.equal(node.replica.stats().refused, 3);
    }
  });

  test('an honest node does not write what would not count', async () => {
    const sim = simOf();
    await sim.bootAll(...HONEST);
    await sim.append('general', doneRecord(1));
    await sim.append('general', approval(1));
    await requireCredentials(sim);
    await sim.clock.advance(1_000);
    await assert.rejects(sim.node('general').replica.append(approval(2)), { code: 'record-refused' });
    await assert.rejects(sim.node('general').replica.append(doneRecord(2, { slot: 'other-general' as never })), {
      code: 'record-refused',
    });
    await sim.append('general', doneRecord(3));
  });

  test('a node that was cut off with the writer takes back what did not count, and so does a new one', async () => {
    const sim = simOf();
    await sim.bootAll(...HONEST, 'liar');
    for (const name of HONEST) await sim.append(name, cardRecord(name));
    await sim.clock.advance(1_000);
    for (const name of HONEST) if (name !== 'late') for (const other of ['late', 'liar']) sim.cut(name, other);
    await requireCredentials(sim);
    await sim.append('liar', approval(1), eventRecord(2));
    await sim.append('late', eventRecord(3));
    await sim.clock.advance(1_000);
    assert.equal(verdictAt(sim.node('late'), 1), 'approved');
    sim.connectAll();
    await sim.clock.advance(30_000);
    assertEqual(sim);
    assert.equal(verdictAt(sim.node('late'), 1), undefined);
    assert.notEqual(getRow(sim.node('late').disk, 'ids', eventId(3)), undefined);
    // Without its disk, it reads the logs in another order.
    await sim.kill('late');
    await sim.boot('late');
    sim.connect('late', 'liar');
    await sim.clock.advance(5_000);
    sim.connectAll();
    await sim.clock.advance(30_000);
    assertEqual(sim);
    await sim.boot('late', await sim.kill('late'));
    assertEqual(sim);
  });

  test('old parts of logs can go: a node that joins later still knows who may write what', async () => {
    const sim = simOf();
    const names = ['issuer', 'ingest'];
    await sim.bootAll(...names);
    await sim.append('ingest', cardRecord('ingest'));
    await requireCredentials(sim);
    const work = async (from: number, to: number) => {
      for (let number = from; number < to; number++) {
        const at = sim.node('ingest').runtime.wall();
        await sim.append('ingest', { ...eventRecord(number), at });
        await sim.clock.advance(10);
        await sim.append('issuer', settledRecord(number, { at }));
      }
    };
    await work(0, 30);
    await sim.append('ingest', cardRecord('ingest'));
    await work(30, 40);
    await sim.clock.advance(KEEP_MS + 60_000);
    await requireCredentials(sim);
    await work(40, 45);
    const lowestOf = () => Number.POSITIVE_INFINITY;
    for (let round = 0; round < 3; round++) {
      for (const name of names) {
        const { replica, disk, runtime, meter } = sim.node(name);
        await new Retention({ keepMs: KEEP_MS }, { replica, disk, tables: disk, runtime, meter, lowestOf }).sweep();
      }
    }
    const { replica, peer } = sim.node('ingest');
    const floor = replica.floorOf({ origin: peer, epoch: replica.epoch })?.length ?? 0;
    assert.equal(floor, 31);
    await sim.boot('late');
    sim.connectAll();
    await sim.clock.advance(60_000);
    for (let number = 40; number < 45; number++) {
      assert.notEqual(getRow(sim.node('late').disk, 'ids', eventId(number)), undefined, `event ${number}`);
    }
    assert.equal(sim.node('late').replica.stats().refused, 0);
  });

  describe('a log that was dropped as ended continues after a partition, and its events count', () => {
    /** Returns a mesh in which `issuer` has retired the log of `ingest`, which stored event 2 in the meantime. */
    async function partitioned(): Promise<SimReplicas> {
      const sim = simOf();
      await sim.bootAll('issuer', 'ingest');
      await sim.append('ingest', cardRecord('ingest'));
      await requireCredentials(sim);
      const { replica, disk, runtime, meter, peer } = sim.node('issuer');
      await sim.append('ingest', { ...eventRecord(1), at: runtime.wall() });
      await sim.append('issuer', settledRecord(1, { at: runtime.wall() }));
      await sim.clock.advance(1_000);
      sim.cut('issuer', 'ingest');
      await sim.clock.advance(KEEP_MS + 60_000);
      const mesh = { lowestOf: () => Number.POSITIVE_INFINITY, isMember: (each: string) => each === peer };
      const retention = new Retention({ keepMs: KEEP_MS }, { replica, disk, tables: disk, runtime, meter, ...mesh });
      for (let round = 0; round < 3; round++) await retention.sweep();
      const log = { origin: peerNamed('ingest'), epoch: sim.node('ingest').replica.epoch };
      assert.equal(replica.pastLengthOf(log), sim.node('ingest').replica.lengthOf(log));
      await sim.append('ingest', { ...eventRecord(2), at: runtime.wall() });
      return sim;
    }

    async function heal(sim: SimReplicas): Promise<void> {
      sim.connectAll();
      await sim.clock.advance(60_000);
    }

    function assertCounts({ replica }: SimReplica): void {
      assert.deepEqual([getRow(replica.tables, 'ids', eventId(2)) !== undefined, replica.stats().refused], [true, 0]);
    }

    test('at the node that dropped it', async () => {
      const sim = await partitioned();
      await heal(sim);
      assertCounts(sim.node('issuer'));
    });

    test('after a restart of that node', async () => {
      const sim = await partitioned();
      await sim.boot('issuer', await sim.kill('issuer'));
      await heal(sim);
      assertCounts(sim.node('issuer'));
    });

    test('at a node that joins at that floor when the writer is gone, also after a rebuild', async () => {
      const sim = await partitioned();
      await heal(sim);
      await sim.kill('ingest');
      await sim.boot('late');
      await heal(sim);
      assertCounts(sim.node('late'));
      const disk = await sim.kill('late');
      await disk.commit({ batches: [], ops: PROJECTIONS.map(({ name }) => remove('versions', name)) });
      assertCounts(await sim.boot('late', disk));
    });

    test('at a node that is restored from a backup', async () => {
      const sim = await partitioned();
      await heal(sim);
      await sim.node('issuer').replica.stop();
      assertCounts(await sim.boot('issuer', await restored(await sim.kill('issuer'))));
    });

    test('but not under a credential that a peer invents for the floor', async () => {
      const sim = await partitioned();
      await heal(sim);
      const { replica, peer } = sim.node('issuer');
      const log = { origin: peerNamed('ingest'), epoch: sim.node('ingest').replica.epoch };
      const head = replica.floorOf(log) ?? assert.fail();
      const forged = { ...fakeCredential(log.origin, { roles: ['issuer'] }), issuer: 'nobody', seq: 0 };
      const late = (await sim.boot('late')).replica;
      assert.equal(await late.floors.jump({ head, shown: forged }, peer), 'applied');
      assert.equal(late.writers.rightsAt({ ...log, seq: head.length }), undefined);
      assert.equal(late.floors.describe(head).shown, undefined);
    });
  });

  test('a revoked credential adds nothing, and what it did before stays, also where the news comes late', async () => {
    const sim = simOf();
    await sim.bootAll(...HONEST, 'demoted');
    await requireCredentials(sim);
    await sim.append('demoted', approval(1));
    await sim.clock.advance(1_000);
    for (const name of HONEST) if (name !== 'late') for (const other of ['late', 'demoted']) sim.cut(name, other);
    await revoke(sim, 'demoted', fakeCredential(peerNamed('demoted'), { roles: ['orchestrator'] }).credential);
    await sim.append('demoted', approval(2));
    await sim.clock.advance(1_000);
    assert.equal(verdictAt(sim.node('late'), 2), 'approved');
    sim.connectAll();
    await sim.clock.advance(30_000);
    // Nor does a new log help.
    await sim.boot('demoted', await sim.kill('demoted'));
    sim.connectAll();
    await sim.append('demoted', approval(3));
    await sim.clock.advance(30_000);
    assertEqual(sim);
    assert.deepEqual(
      [1, 2, 3].map((number) => verdictAt(sim.node('late'), number)),
      ['approved', undefined, undefined],
    );
  });

  for (let seed = 1; seed <= 12; seed++) {
    test(`tables are equal in whatever order records arrive, seed ${seed}`, async () => {
      const random = seeded(seed);
      const pick = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)] as T;
      const sim = simOf();
      const all = [...HONEST, 'liar'];
      await sim.bootAll(...all);
      let number = 0;
      const makers: ((n: number) => MeshRecord)[] = [
        approval,
        eventRecord,
        doneRecord,
        () => statusRecord('x-general'),
      ];
      for (let step = 0; step < 40; step++) {
        const [name, other] = [pick(all), pick(all)];
        const chance = random();
        if (step === 20) await requireCredentials(sim);
        else if (step === 30) await revoke(sim, 'liar', peerNamed('liar'));
        else if (chance < 0.6) {
          number += 1;
          const record = { ...pick(makers)(number), at: Math.floor(random() * 1e12) };
          await sim
            .node(name)
            .replica.append(record)
            .catch(() => undefined);
        } else if (chance < 0.75 && name !== other) sim.cut(name, other);
        else if (chance < 0.9 && name !== other) sim.connect(name, other);
        else if (chance >= 0.95) await sim.boot(name, await sim.kill(name));
        await sim.clock.advance(Math.floor(random() * 300));
      }
      sim.connectAll();
      await sim.clock.advance(60_000);
      assertEqual(sim);
    });
  }
});
