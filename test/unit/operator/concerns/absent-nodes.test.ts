import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PROJECTIONS } from '../../../../daemon/node/agents.ts';
import { forgetNode } from '../../../../operator/forget-node.ts';
import { checkAbsentNodes, MAX_ABSENT_NODES } from '../../../../operator/health/concerns/absent-nodes.ts';
import type { ConcernFacts } from '../../../../operator/health/concerns/concern.ts';
import { type Epoch, parseEpoch } from '../../../../protocols/ids.ts';
import type { NodeCard, Presence } from '../../../../protocols/presence.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { DAY_MS, MINUTE_MS } from '../../../../protocols/time.ts';
import { SightingRecorder } from '../../../../roles/membership/sighting-recorder.ts';
import type { Member } from '../../../../roles/ports/mesh/roster.ts';
import { type TableOp, tableKey } from '../../../../roles/ports/store/tables.ts';
import { loadKnownNodes } from '../../../../roles/replica/queries/nodes/known-nodes.ts';
import { Draft } from '../../../../roles/replica/tables/draft.ts';
import { put } from '../../../../roles/replica/tables/projection.ts';
import { Projector } from '../../../../roles/replica/tables/projector.ts';
import { cardOf, peerNamed } from '../../../fakes/cards.ts';
import { memberOf } from '../../../fakes/members.ts';
import { MemoryDisk } from '../../../fakes/memory-disk.ts';
import { place } from '../../../fakes/projected.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

const SELF = cardOf('me');

function epochAt(time: number): Epoch {
  const digits = [...time.toString(32).padStart(10, '0')];
  const encoded = digits.map((digit) => '0123456789ABCDEFGHJKMNPQRSTVWXYZ'[Number.parseInt(digit, 32)]);
  return parseEpoch(encoded.join('').padEnd(26, '0'));
}

/** What the node `me` has on its disk and in its roster, while other nodes come and go, one each minute. */
async function observe() {
  const { runtime } = await startedNode('me');
  const disk = new MemoryDisk();
  const projector = new Projector({ self: SELF.peer, projections: PROJECTIONS, onFault: () => assert.fail() });
  const members = new Map([[SELF.peer, memberOf('me')]]);
  const roster = { members: () => [...members.values()], onChange: () => undefined };
  const note = (ops: readonly TableOp[]) => disk.commit({ batches: [], ops });
  new SightingRecorder({ self: SELF.peer }, { roster, note, runtime }).start();
  let now = Date.UTC(2026, 11, 1, 12);
  let seq = 0;
  let isDown = false;

  async function log({ peer }: NodeCard, epoch: Epoch, record: MeshRecord) {
    const { position, decoded } = place(peer, epoch, seq++, record);
    const draft = new Draft(disk);
    projector.project(position, decoded, draft);
    await note([...draft.ops(), put('positions', tableKey(peer, epoch), {})]);
    return position;
  }

  async function hear(member: Member): Promise<void> {
    if (!isDown) members.set(member.peer, member);
    await runtime.advance(5_000);
    now += MINUTE_MS;
  }

  /** @param isLogged false: its card is below the floor */
  async function start(name: string, fields: Partial<NodeCard> = {}, isLogged = true) {
    const [card, epoch] = [cardOf(name, fields), epochAt(now)];
    const announce = (live: boolean, presence: Partial<Presence> = {}) =>
      hear(memberOf(name, card, { live, connected: live, presence: { epoch, clock: now, ...presence } }));
    if (isLogged) await log(card, epoch, { v: 1, type: 'card', at: now, card });
    await announce(true);
    return {
      announce,
      kill: () => announce(false),
      stop: async () => {
        await log(card, epoch, { v: 1, type: 'card', at: now, card, isGoodbye: true });
        await announce(false, { draining: true });
      },
    };
  }

  const restart = () => {
    for (const peer of members.keys()) if (peer !== SELF.peer) members.delete(peer);
  };
  const concerns = async (more: Partial<ConcernFacts> = {}) => {
    const known = await loadKnownNodes(roster.members(), disk);
    const facts = { self: SELF, members: roster.members(), listed: [], uptimeMs: DAY_MS, known, ...more };
    return checkAbsentNodes(facts as ConcernFacts);
  };
  return {
    start,
    restart,
    concerns,
    problems: async (more?: Partial<ConcernFacts>) => (await concerns(more)).map(({ problem }) => problem),
    whileDown: async (change: () => Promise<unknown>) => {
      restart();
      isDown = true;
      await change();
      isDown = false;
    },
    forget: async (node: string) => {
      const { replica } = await startedNode('boss');
      const records: MeshRecord[] = [];
      replica.onCommit((entries) =>
        records.push(...entries.flatMap(({ decoded }) => (decoded.ok ? [decoded.record] : []))),
      );
      await forgetNode({ node }, { journal: replica, tables: disk, roster, runtime });
      for (const record of records.filter(({ type }) => type === 'node-forgotten')) await log(SELF, epochAt(0), record);
    },
  };
}

const SILENT = 'no heartbeat from node worker since 2026-12-01 12:01:00 UTC';
const MISSING = 'no heartbeat from node worker since this node started';

for (const [id, fields, isLogged] of [
  ['a node', {}, true],
  ['a node whose card has expired', {}, false],
] as const) {
  test(`absent nodes / ${id} that crashed is reported across a restart, until it is forgotten`, async () => {
    const { start, restart, forget, concerns, problems } = await observe();
    const worker = await start('worker', fields, isLogged);
    assert.deepEqual(await problems(), []);
    await worker.kill();
    assert.deepEqual(await problems(), [SILENT]);
    assert.match((await concerns())[0]?.fix ?? '', /`mindmesh peers forget worker`/);
    restart();
    assert.deepEqual(await problems({ uptimeMs: 0 }), [SILENT]);
    await forget('worker');
    assert.deepEqual(await problems(), []);
    await (await start('worker', fields)).kill();
    assert.equal((await problems()).length, 1, 'a later boot counts again');
  });

  test(`absent nodes / ${id} that shut down is no problem, also if mesh.peers lists it`, async () => {
    const { start, restart, problems } = await observe();
    const listed = [{ peer: peerNamed('worker') }];
    await (await start('worker', fields, isLogged)).stop();
    assert.deepEqual(await problems({ listed }), []);
    restart();
    assert.deepEqual(await problems({ listed }), []);
  });
}

test('absent nodes / a node that returns is no problem, with or without a restart', async () => {
  const { start, restart, problems } = await observe();
  const worker = await start('worker');
  await worker.kill();
  await worker.announce(true);
  assert.deepEqual(await problems(), []);
  restart();
  assert.deepEqual(await problems({ uptimeMs: 0 }), []);
  await worker.kill();
  await start('worker');
  assert.deepEqual(await problems(), []);
});

test('absent nodes / the goodbye of an earlier boot does not excuse a crash', async () => {
  const { start, whileDown, problems } = await observe();
  await (await start('worker')).stop();
  await whileDown(async () => (await start('worker')).kill());
  assert.deepEqual(await problems(), [MISSING]);
});

test('absent nodes / a node that withdrew because of a damaged store has not said goodbye', async () => {
  const { start, problems } = await observe();
  await (await start('worker')).announce(false, { draining: true, ready: false });
  assert.deepEqual(await problems(), [SILENT]);
});

test('absent nodes / the logs show how nodes stopped while this one was down, once it has caught up', async () => {
  const { start, whileDown, problems } = await observe();
  const [crashing, leaving] = [await start('worker'), await start('spare')];
  await whileDown(async () => {
    await crashing.kill();
    await leaving.stop();
  });
  assert.deepEqual(await problems({ uptimeMs: 1_000 }), []);
  assert.deepEqual(await problems({ awaited: { logs: 1, links: 1 } }), []);
  assert.deepEqual(await problems(), [MISSING]);
});

const NEW_KEY = { peer: peerNamed('newkey') };
const POD = 'reviewer-7d9f8b6c54-x2k4p';
const SUCCESSORS: readonly [
  id: string,
  killed: string,
  next: string,
  fields: Partial<NodeCard>,
  isReplaced: boolean,
][] = [
  ['a Pod of a StatefulSet with a new volume', 'generals-0', 'generals-0', NEW_KEY, true],
  ['the same name in another cluster', 'generals-0', 'generals-0', { ...NEW_KEY, cluster: 'eu' }, false],
  ['another Pod of the StatefulSet', 'generals-0', 'generals-1', {}, false],
  ['a new Pod of the Deployment', POD, 'reviewer-7d9f8b6c54-q7w9z', {}, true],
  ['a Pod of its next revision', POD, 'reviewer-5c6b44f9d-q7w9z', {}, true],
  ['a Pod of another Deployment', POD, 'security-7d9f8b6c54-q7w9z', {}, false],
  ['a server with a similar name', 'build-server-east1', 'build-server-east2', {}, false],
];
for (const [id, killed, next, fields, isReplaced] of SUCCESSORS) {
  test(`absent nodes / ${id} ${isReplaced ? 'replaces' : 'does not replace'} a killed node`, async () => {
    const { start, restart, problems } = await observe();
    await (await start(killed)).kill();
    const successor = await start(next, fields);
    const isNamed = async () => (await problems()).some((problem) => problem.includes(`from node ${killed} `));
    assert.equal(await isNamed(), !isReplaced);
    await successor.stop();
    restart();
    assert.equal(await isNamed(), !isReplaced, 'also after the successor has left');
  });
}

for (const crashing of ['older', 'newer'] as const) {
  test(`absent nodes / the ${crashing} of two machines with one host name is reported if it crashes`, async () => {
    const { start, problems } = await observe();
    const keys = { older: {}, newer: NEW_KEY };
    const machines = { older: await start('ubuntu', keys.older), newer: await start('ubuntu', keys.newer) };
    await machines[crashing].kill();
    assert.match((await problems()).join(), /^no heartbeat from node ubuntu since [^,]+$/);
    await start('ubuntu', keys[crashing === 'older' ? 'newer' : 'older']);
    assert.equal((await problems()).length, 1, 'also after the other one has restarted');
  });
}

test('absent nodes / a Pod that was already running does not replace another one', async () => {
  const { start, problems } = await observe();
  const pod = await start(POD);
  await start('reviewer-7d9f8b6c54-q7w9z');
  await pod.kill();
  assert.equal((await problems()).length, 1);
});

test('absent nodes / a cluster whose last node left is reported until a node joins or that one is forgotten', async () => {
  const { start, restart, forget, concerns, problems } = await observe();
  const eu = { cluster: 'eu' };
  const [last, scaledDown] = [await start('generals-0.eu', eu), await start('generals-1.eu', eu)];
  await scaledDown.stop();
  assert.deepEqual(await problems(), []);
  await last.stop();
  restart();
  assert.deepEqual(await problems(), [
    'cluster eu has no running node: node generals-0.eu shut down at 2026-12-01 12:03:00 UTC',
  ]);
  assert.match((await concerns())[0]?.fix ?? '', /volume was lost.*new invite.*`mindmesh peers forget generals-0.eu`/);
  const replacement = await start('generals-0.eu', { ...eu, ...NEW_KEY });
  assert.deepEqual(await problems(), []);
  await replacement.stop();
  assert.equal((await problems()).length, 1);
  await forget('generals-0.eu');
  assert.deepEqual(await problems(), []);
});

test('absent nodes / a cluster that crashed is one problem, which names its nodes', async () => {
  const { start, problems } = await observe();
  for (const name of ['one', 'two']) await (await start(name, { cluster: 'eu' })).kill();
  assert.match(
    (await problems()).join('\n'),
    /^cluster eu has no running node: no heartbeat from node one .*, or from two$/,
  );
});

test('absent nodes / nodes of another org, and those that only other members hear, are not missed', async () => {
  const { start, whileDown, problems } = await observe();
  await whileDown(async () => {
    await start('foreign', { org: 'globex', cluster: 'lab' });
    await start('unlisted', { cluster: 'eu' });
  });
  assert.deepEqual(await problems({ unlisted: [cardOf('unlisted')] }), []);
});

test('absent nodes / a running node that is refused as too old is not missed', async () => {
  const { start, whileDown, problems } = await observe();
  await whileDown(() => start('worker', { cluster: 'eu' }));
  const listed = [{ peer: peerNamed('worker') }, { peer: peerNamed('unseen') }];
  assert.equal((await problems({ listed })).length, 2);
  assert.deepEqual(await problems({ listed, tooOld: [cardOf('worker'), cardOf('unseen')] }), []);
});

test('absent nodes / a listed peer that was never heard is reported after the start', async () => {
  const { problems } = await observe();
  const listed = [{ peer: peerNamed('ghost'), name: 'worker' }];
  assert.deepEqual(await problems({ listed, uptimeMs: 1_000 }), []);
  assert.deepEqual(await problems({ listed }), [MISSING]);
});

test('absent nodes / beyond the limit, nodes share one problem', async () => {
  const { start, problems } = await observe();
  for (const letter of 'abcdefghijkm') await (await start(`node-${letter}`)).kill();
  assert.deepEqual((await problems()).slice(MAX_ABSENT_NODES), ['no heartbeat from 2 more nodes: node-k, node-m']);
});
