import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { buildForgetRecord, loadLessons } from '../../agents/repository/lessons/queries.ts';
import { listOverrides } from '../../agents/review/overrides/overrides.ts';
import { PROJECTIONS } from '../../daemon/node/agents.ts';
import { loadUsageView } from '../../operator/views/usage-view.ts';
import { DeadLetters } from '../../operator/work/dead-letters.ts';
import { LIMITS } from '../../protocols/names.ts';
import { encodeRecord } from '../../protocols/records/encode-record.ts';
import { withVersion } from '../../protocols/records/version.ts';
import { formatUtcDay } from '../../protocols/time.ts';
import { tableKey } from '../../roles/ports/store/tables.ts';
import { rebuildProjections } from '../../roles/replica/log/rebuild.ts';
import { loadEventHistory } from '../../roles/replica/queries/event-histories.ts';
import { DEAD_LETTER_RETENTION } from '../../roles/replica/retention/retained-dead-letters.ts';
import { readCount } from '../../roles/replica/tables/events.ts';
import { Projector } from '../../roles/replica/tables/projector.ts';
import { getRow, rangeRows } from '../../roles/replica/tables/rows.ts';
import { createSpendReader } from '../../roles/replica/tables/usage.ts';
import { conversationRecord, lessonRecord, overrideRecord, usageRecord } from '../fakes/agent-records.ts';
import { peerNamed } from '../fakes/cards.ts';
import * as records from '../fakes/records.ts';
import { type SimReplica, SimReplicas } from '../fakes/sim-replicas.ts';
import { Sweeps } from '../fakes/sweeps.ts';

const KEEP_MS = 60_000;
const { eventId, SLOT } = records;

async function meshOf(...names: readonly string[]) {
  const sim = new SimReplicas({ keepMs: KEEP_MS });
  await sim.bootAll(...names);
  return { sim, sweeps: new Sweeps(sim, KEEP_MS), a: sim.node('a') };
}

/** Event 0 arrives at `a`, which decides; the general has posted a comment and waits. */
async function begin(sim: SimReplicas, general = 'b'): Promise<void> {
  await sim.append('a', records.eventRecord(0), records.distributionRecord(0, [peerNamed(general)]));
  const work = [records.acceptedRecord(0, { attempt: 1 }), records.intendedRecord(0), records.effectRecord(0)];
  await sim.append(general, ...work, records.sessionRecord(0), records.sessionRecord(0, { turn: 5 }));
}

async function bury(sim: SimReplicas): Promise<void> {
  await begin(sim);
  await sim.append('b', records.failedRecord(0));
  await sim.append('a', records.deadRecord(0), records.settledRecord(0, { outcome: 'dead' }));
}

/** Ten events that arrive at `b` and are settled at `a`. */
async function finish(sim: SimReplicas, first: number): Promise<void> {
  const { runtime } = sim.node('a');
  for (let i = first; i < first + 10; i++) {
    await sim.append('b', { ...records.eventRecord(i), at: runtime.wall() });
    await sim.append('a', records.settledRecord(i, { at: runtime.wall() }));
  }
  await sim.clock.advance(1_000);
}

async function join(sim: SimReplicas, ...how: Parameters<SimReplicas['boot']>): Promise<SimReplica> {
  const node = await sim.boot(...how);
  sim.connectAll();
  await sim.clock.advance(20_000);
  return node;
}

const known = ({ disk }: SimReplica) => disk.rows('ids').map(([id]) => id);
const storyAt = ({ replica }: SimReplica) => loadEventHistory(eventId(0), { journal: replica, tables: replica.tables });
const lettersAt = ({ replica, runtime }: SimReplica) =>
  new DeadLetters({ journal: replica, tables: replica.tables, runtime, findEvent: async () => eventId(0) });
const lengthAt = ({ replica }: SimReplica) => replica.have().reduce((sum, [, , length]) => sum + length, 0);

describe('sim / what outlives the retention', () => {
  test('an open event holds back only itself, and a new node gets the same story with one attempt and one intent (L10)', async () => {
    const { sim, sweeps, a } = await meshOf('a', 'b');
    await begin(sim);
    const story = await storyAt(sim.node('b'));
    for (const first of [10, 20, 30]) {
      await finish(sim, first);
      await sweeps.later();
      for (const node of sim.nodes) assert.deepEqual(known(node), [eventId(0)]);
    }
    await join(sim, 'c');
    for (const node of sim.nodes) {
      assert.deepEqual(await storyAt(node), story);
      assert.deepEqual(
        (await rangeRows(node.disk, 'effects')).map(([, { intents }]) => intents),
        [1],
      );
      const session = getRow(node.disk, 'sessions', tableKey(eventId(0), SLOT));
      assert.deepEqual(session && (await node.replica.read(session)), {
        ok: true,
        record: records.sessionRecord(0, { turn: 5 }),
      });
    }
    assert.deepEqual(sweeps.of(a).holds(), []);
  });

  test('a rebuild of the tables keeps it in the inbox, and counts it once', async () => {
    const { sim, sweeps } = await meshOf('a', 'b');
    const b = sim.node('b');
    await begin(sim);
    await finish(sim, 10);
    await sweeps.later();
    const picture = () => [
      readCount(b.disk, 'events'),
      ...(['open', 'inbox', 'effects', 'facts', 'kept'] as const).map((table) => b.disk.rows(table)),
    ];
    const before = picture();
    assert.deepEqual([before[0], b.disk.rows('inbox').length], [11, 1]);
    const projector = new Projector({
      self: b.peer,
      projections: PROJECTIONS,
      onFault: ({ problem }) => assert.fail(problem),
    });
    await rebuildProjections({ disk: b.disk, tables: b.disk, projector });
    assert.deepEqual(picture(), before);
  });

  test('once it has ended, nothing is left of it, on a node that joined in between too', async () => {
    const { sim, sweeps, a } = await meshOf('a', 'b');
    await begin(sim);
    await finish(sim, 10);
    await sweeps.later();
    await join(sim, 'c');
    await sim.append('b', records.doneRecord(0), records.sessionRecord(0, { endedAt: 1 }));
    await sim.append('a', records.settledRecord(0, { at: a.runtime.wall() }));
    for (const _ of ['its copies', 'its end']) await sweeps.later();
    for (const { disk } of sim.nodes) {
      for (const table of ['ids', 'facts', 'settled', 'kept', 'kept_events'] as const)
        assert.deepEqual(disk.rows(table), [], table);
    }
    assert.equal(readCount(a.disk, 'events'), 11);
  });

  test('a quiet mesh copies nothing again', async () => {
    const { sim, sweeps, a } = await meshOf('a', 'b');
    await begin(sim);
    await finish(sim, 10);
    await sweeps.later();
    const length = lengthAt(a);
    await sweeps.later(3 * KEEP_MS);
    assert.equal(lengthAt(a), length);
  });

  test('the log of a node that is gone is dropped, and the node still knows its own effects when it returns', async () => {
    const { sim, sweeps, a } = await meshOf('a', 'b', 'c');
    await begin(sim, 'c');
    await sim.append('c', conversationRecord(1, { status: 'ready_for_dev' }));
    await sim.clock.advance(1_000);
    const story = await storyAt(a);
    const away = await sim.kill('c');
    await finish(sim, 10);
    await sweeps.later();
    assert.deepEqual(
      a.replica.have().filter(([origin]) => origin === peerNamed('c')),
      [],
    );
    const length = lengthAt(a);
    await sweeps.later(0);
    assert.equal(lengthAt(a), length, 'all was copied once');
    const forgotten: string[] = [];
    const back = await sim.boot('c', away);
    back.replica.floors.onForgotten((events) => forgotten.push(...events));
    const fresh = await join(sim, 'd');
    assert.deepEqual(forgotten, []);
    for (const node of [back, fresh]) assert.deepEqual(await storyAt(node), story);
    assert.equal(fresh.disk.rows('conversations').length, 1);
  });

  test('a node that knew it only from copies, and was away when it ended, forgets it', async () => {
    const { sim, sweeps, a } = await meshOf('a', 'b');
    await begin(sim);
    await finish(sim, 10);
    await sweeps.later();
    assert.equal((await join(sim, 'c')).disk.rows('open').length, 1);
    const away = await sim.kill('c');
    await sim.append('b', records.doneRecord(0));
    await sim.append('a', records.settledRecord(0, { at: a.runtime.wall() }));
    for (const _ of ['its copies', 'its end']) await sweeps.later();
    assert.deepEqual((await join(sim, 'c', away)).disk.rows('open'), []);
  });

  test('a node without an orchestrator in reach copies nothing, and says so', async () => {
    const { sim, sweeps, a } = await meshOf('a', 'b');
    await begin(sim);
    await finish(sim, 10);
    for (const name of sim.names) sweeps.cards.set(name, { roles: ['aggregator'] });
    await sweeps.later();
    assert.deepEqual(a.disk.rows('kept'), []);
    assert.deepEqual(sweeps.of(sim.node('b')).holds(), [
      { by: 'cut-off', item: { kind: 'open-event', eventId: eventId(0) } },
    ]);
  });

  test('an orchestrator that has lost all peers copies nothing: they may have ended the event', async () => {
    const { sim, sweeps, a } = await meshOf('a', 'b');
    await begin(sim);
    await finish(sim, 10);
    const retention = sweeps.of(a);
    await sim.kill('b');
    await sweeps.later();
    assert.deepEqual(a.disk.rows('kept'), []);
    assert.deepEqual(retention.holds().at(0), { by: 'cut-off', item: { kind: 'open-event', eventId: eventId(0) } });
  });

  test('a record that leaves no room for a copy stays, and the hold is named until the event ends', async () => {
    const { sim, sweeps } = await meshOf('a', 'b');
    const room = LIMITS.recordBytes - encodeRecord(records.eventRecord(0, { mac: '' })).length;
    await sim.append('b', records.eventRecord(0, { mac: 'm'.repeat(room) }));
    await finish(sim, 10);
    await sweeps.later();
    const holds = () =>
      sweeps
        .of(sim.node('b'))
        .holds()
        .map(({ by }) => by);
    assert.deepEqual(holds(), ['refusal']);
    await sim.append('b', records.settledRecord(0));
    assert.deepEqual(holds(), []);
  });

  test('a dead letter is listed on a new node, and a retry there opens its event everywhere', async () => {
    const { sim, sweeps, a } = await meshOf('a', 'b');
    await bury(sim);
    await finish(sim, 10);
    const letters = await lettersAt(a).list({ limit: 10 });
    assert.equal(letters.items.length, 1);
    await sweeps.later(3 * KEEP_MS);
    const fresh = await join(sim, 'c');
    for (const node of sim.nodes) {
      assert.deepEqual([known(node), node.disk.rows('open')], [[eventId(0)], []]);
      assert.deepEqual(await lettersAt(node).list({ limit: 10 }), letters);
    }
    await lettersAt(fresh).retry(eventId(0));
    await sim.clock.advance(1_000);
    for (const node of sim.nodes)
      assert.deepEqual(
        node.disk.rows('open').map(([id]) => id),
        [eventId(0)],
      );
  });

  test('a dead letter goes once it is dropped, and a node that joins meanwhile neither lists nor opens it', async () => {
    const { sim, sweeps, a } = await meshOf('a', 'b');
    await bury(sim);
    await finish(sim, 10);
    await sweeps.later();
    await lettersAt(sim.node('b')).drop(eventId(0));
    await sweeps.later(1_000);
    const fresh = await join(sim, 'c');
    assert.deepEqual([(await lettersAt(fresh).list({ limit: 10 })).items, fresh.disk.rows('open')], [[], []]);
    for (const _ of ['its copies', 'its end']) await sweeps.later();
    assert.deepEqual([known(a), known(fresh)], [[], []]);
  });

  test('a dead letter that an older build has forgotten comes back whole after its upgrade, and never as open', async () => {
    const { sim, sweeps, a } = await meshOf('a', 'b');
    const b = sim.node('b');
    await sim.append('b', records.eventRecord(0), records.acceptedRecord(0), records.failedRecord(0));
    const ends = [records.deadRecord(0), records.settledRecord(0, { outcome: 'dead' })];
    await sim.append('a', records.distributionRecord(0, [b.peer]), ...ends);
    await finish(sim, 10);
    const story = await storyAt(b);
    await sim.clock.advance(KEEP_MS);
    // Such a build pays no heed to dead letters.
    await a.replica.note([{ table: 'dead', key: tableKey(eventId(0), SLOT), value: undefined }]);
    await sweeps.of(a).sweep();
    assert.deepEqual(known(a), []);
    await sweeps.later(0);
    assert.deepEqual([known(a), a.disk.rows('open')], [[eventId(0)], []]);
    await sweeps.later(KEEP_MS / 2);
    for (const node of sim.nodes) assert.deepEqual([known(node), await storyAt(node)], [[eventId(0)], story]);
  });

  test('a dead letter that nobody answers goes after 90 days', async () => {
    const { sim, sweeps, a } = await meshOf('a');
    const at = a.runtime.wall() - DEAD_LETTER_RETENTION.ms + 2 * KEEP_MS;
    await sim.append('a', records.eventRecord(0), records.deadRecord(0, { at }), records.settledRecord(0));
    await sweeps.later();
    assert.deepEqual(known(a), [eventId(0)]);
    await sweeps.later();
    assert.deepEqual(known(a), []);
  });

  test('usage reaches new nodes, also through a node that only ever had the totals, and counts once', async () => {
    const { sim, sweeps, a } = await meshOf('a', 'b');
    for (const name of ['a', 'b', 'b']) await sim.append(name, usageRecord(1));
    const usageAt = async ({ disk, runtime }: SimReplica) => {
      const views = (['general', 'pull-request'] as const).map((by) =>
        loadUsageView({ by, now: runtime.wall() }, disk),
      );
      const spent = createSpendReader(disk, () => formatUtcDay(records.AT))({
        scope: 'general',
        name: 'security-general',
      });
      return { views: await Promise.all(views), spent };
    };
    await sim.clock.advance(1_000);
    const usage = await usageAt(a);
    assert.deepEqual([...usage.views.map(({ total }) => total.calls), usage.spent.tokens], [3, 3, 3_300]);
    await sweeps.later();
    const length = lengthAt(a);
    await sweeps.later(0);
    assert.equal(lengthAt(a), length, 'the totals are recorded once');
    await join(sim, 'c');
    for (const node of sim.nodes) assert.deepEqual(await usageAt(node), usage);
    for (const name of ['a', 'b']) await sim.kill(name);
    await sweeps.later(2 * KEEP_MS);
    assert.deepEqual(await usageAt(await join(sim, 'd')), usage);
  });

  test('an override outlives the retention and its writer, once and with its time', async () => {
    const { sim, sweeps } = await meshOf('a', 'b', 'c');
    const overrides = [overrideRecord(), overrideRecord({ target: { remark: 'abc123' } })];
    const listAt = ({ disk }: SimReplica) => listOverrides(overrideRecord().subject, disk);
    await sim.append('c', ...overrides);
    const before = listAt(sim.node('c'));
    assert.equal(before.length, 2);
    for (const first of [10, 20, 30]) {
      await finish(sim, first);
      await sweeps.later();
      if (first === 10) await sim.kill('c');
    }
    await join(sim, 'd');
    for (const node of sim.nodes) assert.deepEqual(listAt(node), before);
  });

  test('a lesson outlives the retention and its writer, and a node that was away does not bring it back', async () => {
    const { sim, sweeps } = await meshOf('a', 'b', 'c');
    const idsAt = async ({ disk }: SimReplica) => (await loadLessons(disk, 'acme/app')).map(({ id }) => id);
    await sim.append('c', lessonRecord({ id: 'one' }), lessonRecord({ id: 'two' }));
    await finish(sim, 10);
    await sweeps.later();
    assert.deepEqual(await idsAt(await join(sim, 'd')), ['one', 'two']);
    const away = await sim.kill('c');
    const at = sim.node('a').runtime.wall();
    await sim.append('a', withVersion(buildForgetRecord(lessonRecord({ id: 'two' }), { by: 'ada', at })));
    for (const first of [20, 30]) {
      await finish(sim, first);
      await sweeps.later();
    }
    assert.deepEqual(await idsAt(await join(sim, 'e')), ['one']);
    await join(sim, 'c', away);
    await finish(sim, 40);
    await sweeps.later();
    await join(sim, 'f');
    for (const node of sim.nodes) assert.deepEqual(await idsAt(node), ['one']);
  });

  test('one sweep passes 10 000 open issues', async () => {
    const { sim, sweeps, a } = await meshOf('a');
    const issues = Array.from({ length: 10_000 }, (_, i) => conversationRecord(i, { conversationId: `acme/app#${i}` }));
    await sim.append('a', ...issues.flatMap((issue) => [issue, records.statusRecord('x')]));
    const length = lengthAt(a);
    await sim.clock.advance(2 * KEEP_MS);
    assert.equal((await sweeps.of(a).sweep()).records, length);
    assert.deepEqual([a.disk.rows('conversations').length, lengthAt(a)], [10_000, length + 10_000]);
  });
});
