import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../../../protocols/errors.ts';
import { buildEventId } from '../../../../protocols/ids.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { assembleEffects } from '../../../../roles/effects/assemble.ts';
import type { Effect, EffectAdapters } from '../../../../roles/ports/effects.ts';
import { STALL_MS, StallWatch } from '../../../../roles/replica/stall-watch.ts';
import { EFFECT, KEY } from '../../../fakes/effect-nodes.ts';
import { type Door, OutsideWorld, refused, unclear } from '../../../fakes/effect-world.ts';
import { recordsOn } from '../../../fakes/general-node.ts';
import { replicaNode } from '../../../fakes/replica-node.ts';

const SIGNAL = new AbortController().signal;

/** The real ledger with the real log. */
async function effectNode(world: OutsideWorld, { door, adapters }: { door?: Door; adapters?: EffectAdapters } = {}) {
  const node = replicaNode('effects');
  await node.replica.start();
  const parts = { journal: node.replica, tables: node.disk, runtime: node.runtime, meter: node.meter };
  const all = adapters ?? { comment: world.adapter(door), job: world.exact(door) };
  const stalls = new StallWatch(node.runtime);
  const effects = assembleEffects({ self: node.peer }, { ...parts, adapters: all, stalls });
  await effects.start();
  const perform = async (fields: Partial<Effect> = {}) => {
    const performing = effects.service.perform({ ...EFFECT, isRepeat: false, ...fields }, SIGNAL);
    const ended = performing.then(
      () => true,
      () => true,
    );
    // A backoff ends only when the clock advances.
    for (let turn = 0; turn < 50 && !(await Promise.race([ended, node.runtime.advance(1_000)])); turn++);
    return performing;
  };
  const story = async () => (await recordsOn(node.disk)).map(({ type }) => type).join(' ');
  return { ...node, effects, stalls, perform, story };
}

/** An adapter that treats the first requests of a kind differently. */
function door(what: string, ...turns: ('lost' | 'unheard' | 'refused')[]): Door {
  return {
    pass: async (asked, act) => {
      const turn = asked === what ? turns.shift() : undefined;
      if (turn === 'refused') throw refused();
      if (turn === 'lost') throw unclear();
      const value = act();
      if (turn === 'unheard') throw unclear();
      return value;
    },
  };
}

test('effects / perform / intended is on disk before anything is written, and effect after it (E2)', async () => {
  const world = new OutsideWorld();
  const seen: string[] = [];
  const node = await effectNode(world, {
    door: {
      pass: async (what, act) => {
        seen.push(`${what} after ${await node.story()}`);
        return act();
      },
    },
  });
  const { ref, outcome } = await node.perform();
  assert.deepEqual(seen, ['write after intended', 'list after intended']);
  assert.deepEqual({ ref, outcome }, { ref: { id: '1' }, outcome: 'performed' });
  assert.equal(await node.story(), 'intended effect');
  const [, last] = (await recordsOn(node.disk)) as Extract<MeshRecord, { type: 'effect' }>[];
  assert.deepEqual([last?.key, last?.kind, last?.target, last?.removed], [KEY, 'comment', EFFECT.target, 0]);
});

test('effects / perform / an effect that a record confirms is not requested again', async () => {
  const world = new OutsideWorld();
  const node = await effectNode(world);
  await node.perform();
  world.items.splice(0);
  const again = await node.perform({ isRepeat: true });
  assert.deepEqual([again.outcome, again.ref.id, world.writes], ['repeated', '1', 1]);
  assert.equal(await node.story(), 'intended effect');
});

const DOUBTS: { id: string; what: string; turn: 'lost' | 'unheard'; writes: number; story: string }[] = [
  { id: 'a write that never arrived', what: 'write', turn: 'lost', writes: 1, story: 'intended intended effect' },
  { id: 'a write whose answer was lost', what: 'write', turn: 'unheard', writes: 1, story: 'intended intended effect' },
  { id: 'a list that failed', what: 'list', turn: 'lost', writes: 1, story: 'intended intended effect' },
];

for (const { id, what, turn, writes, story } of DOUBTS) {
  test(`effects / perform / after ${id} the adapter lists again, and one effect exists`, async () => {
    const world = new OutsideWorld();
    const node = await effectNode(world, { door: door(what, turn) });
    await node.perform();
    assert.deepEqual([world.with(KEY).length, world.writes], [1, writes]);
    assert.equal(await node.story(), story);
  });
}

test('effects / perform / after an earlier execution the adapter lists before it writes', async () => {
  const world = new OutsideWorld();
  await world.adapter().write(EFFECT.target, { hops: 1, key: KEY }, 'of another node', SIGNAL);
  const node = await effectNode(world);
  const { ref } = await node.perform({ isRepeat: true });
  assert.deepEqual([ref.id, world.writes], ['1', 1]);
});

test('effects / perform / a refused effect is not retried or recorded', async () => {
  const world = new OutsideWorld();
  const node = await effectNode(world, { door: door('write', 'refused') });
  await assert.rejects(node.perform(), { code: 'github-refused' });
  assert.deepEqual([world.writes, await node.story()], [0, 'intended']);
});

test('effects / perform / a service that names a time is not asked before', async () => {
  const limited = new MeshError('github-rate-limited', { request: 'POST x', seconds: 3_000 }, { retryAt: 9e12 });
  let asked = 0;
  const pass = () => {
    asked += 1;
    return Promise.reject(limited);
  };
  const node = await effectNode(new OutsideWorld(), { door: { pass } });
  await assert.rejects(node.perform(), limited);
  assert.deepEqual([asked, await node.story()], [1, 'intended']);
});

test('effects / perform / if the service stays silent, the tries end with its error', async () => {
  const world = new OutsideWorld();
  const node = await effectNode(world, { door: door('write', 'lost', 'lost', 'lost', 'lost') });
  await assert.rejects(node.perform(), { code: 'github-unavailable' });
  assert.equal(await node.story(), 'intended intended intended');
});

test('effects / perform / a kind without an adapter fails before any record', async () => {
  const node = await effectNode(new OutsideWorld(), { adapters: {} });
  await assert.rejects(node.perform(), { code: 'effect-unserved' });
  assert.equal(await node.story(), '');
});

test('effects / perform / an exact effect is retried until the outcome is clear, and exists once', async () => {
  const world = new OutsideWorld();
  const node = await effectNode(world, { door: door('create', 'unheard') });
  const { ref } = await node.perform({ kind: 'job' });
  assert.deepEqual([ref.id, world.writes, await node.story()], ['1', 1, 'intended effect']);
});

test('effects / perform / an exact effect whose place is taken is a conflict', async () => {
  const world = new OutsideWorld();
  const node = await effectNode(world);
  await node.perform({ kind: 'job' });
  await assert.rejects(node.perform({ kind: 'job', name: 'another' }), { code: 'effect-conflict' });
});

test('effects / convergence / a request that arrives late is found and removed (E2)', async () => {
  const world = new OutsideWorld();
  const node = await effectNode(world, { door: door('write', 'lost') });
  await node.perform();
  await world.adapter().write(EFFECT.target, { hops: 1, key: KEY }, 'the lost one', SIGNAL);
  assert.equal(world.with(KEY).length, 2);
  await node.runtime.advance(20_000);
  assert.deepEqual(
    world.with(KEY).map(({ id }) => id),
    [1],
  );
  assert.equal(await node.story(), 'intended intended effect effect');
  assert.equal(node.meter.total('mindmesh_effects_surplus_total', { kind: 'comment' }), 1);
});

test('effects / convergence / an effect that a person removed is not written again', async () => {
  const world = new OutsideWorld();
  const node = await effectNode(world, { door: door('write', 'unheard') });
  await node.perform();
  world.items.splice(0);
  await node.runtime.advance(600_000);
  assert.deepEqual([world.items.length, world.writes], [0, 1]);
});

test('effects / convergence / without a doubt there are no further checks', async () => {
  const world = new OutsideWorld();
  const node = await effectNode(world);
  await node.perform();
  const lists = world.lists;
  await node.runtime.advance(600_000);
  assert.equal(world.lists, lists);
});

test('effects / convergence / a stopped node makes no further checks', async () => {
  const world = new OutsideWorld();
  const node = await effectNode(world, { door: door('write', 'lost') });
  await node.perform();
  await node.effects.stop();
  const lists = world.lists;
  await node.runtime.advance(600_000);
  assert.equal(world.lists, lists);
});

test('effects / perform / a standing effect exists once and has the text of the latest event', async () => {
  const world = new OutsideWorld();
  const node = await effectNode(world);
  const report = (event: string, body: string) =>
    node.perform({ eventId: buildEventId('github', event), name: 'checks', isStanding: true, body });
  const first = await report('1', '1 passed');
  const second = await report('2', '2 passed');
  assert.deepEqual([second.outcome, second.key, second.ref], ['performed', first.key, first.ref]);
  assert.deepEqual(
    world.items.map(({ body }) => body),
    ['2 passed'],
  );
  await report('1', '1 passed');
  assert.equal(world.items[0]?.body, '2 passed', 'an earlier text is not written again');
});

for (const turn of ['lost', 'unheard'] as const) {
  test(`effects / perform / a change of a standing effect is repeated if it is ${turn}`, async () => {
    const world = new OutsideWorld();
    const node = await effectNode(world, { door: door('rewrite', turn) });
    for (const event of ['1', '2']) {
      await node.perform({ eventId: buildEventId('github', event), name: 'checks', isStanding: true, body: event });
    }
    assert.deepEqual([world.items.length, world.items[0]?.body], [1, '2']);
  });
}

test('effects / perform / of two nodes that write the same standing effect one copy is left, with the latest text', async () => {
  const world = new OutsideWorld();
  // This node sees nothing until it has written.
  let lists = 0;
  const blind: Door = { pass: async (what, act) => (what === 'list' && ++lists === 1 ? ([] as never) : act()) };
  const nodes = [await effectNode(world), await effectNode(world, { door: blind })];
  for (const [i, node] of nodes.entries()) {
    await node.perform({ eventId: buildEventId('github', `${i}`), name: 'checks', isStanding: true, body: `${i}` });
  }
  assert.deepEqual([world.writes, world.items.length, world.items[0]?.body], [2, 1, '1']);
});

test('effects / perform / after a stall nothing is written or retried until the caller asks again (L12)', async () => {
  for (const kind of ['comment', 'job'] as const) {
    const requests: string[] = [];
    const pass: Door['pass'] = async (what, act) => {
      requests.push(what);
      return act();
    };
    const node = await effectNode(new OutsideWorld(), { door: { pass } });
    const write = Promise.withResolvers<void>();
    const tracked = node.stalls.track(write.promise);
    await node.runtime.advance(2 * STALL_MS);
    write.resolve();
    await tracked;
    await assert.rejects(node.perform({ kind }), { code: 'disk-stalled' });
    assert.deepEqual([requests, await node.story()], [[], 'intended']);
    node.stalls.markCaughtUp();
    assert.equal((await node.perform({ kind })).outcome, 'performed');
  }
});
