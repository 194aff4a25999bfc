import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Permissions } from '../../agents/people/permissions.ts';
import { createRetryEvent } from '../../agents/review/queries/review-retry.ts';
import { forgetNode } from '../../operator/forget-node.ts';
import { Queries } from '../../operator/queries.ts';
import { buildTaskLines } from '../../operator/work/task-lines.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { buildSlotId, type EventId } from '../../protocols/ids.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { type Strategy, StrategySchema } from '../../protocols/work/dispatch.ts';
import { mayVouch } from '../../roles/policy/record-rights.ts';
import { hasRecordedModel } from '../../roles/replica/queries/nodes/capable-nodes.ts';
import { cardOf, peerNamed } from '../fakes/cards.ts';
import { issueEvent, pullRequestEvent } from '../fakes/events.ts';
import { MemoryForge } from '../fakes/memory-forge.ts';
import { eventId } from '../fakes/records.ts';
import { replyEvent } from '../fakes/replies.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';
import { alertEvent } from '../support/alerting/alert-event.ts';

const REVIEWER = 'code-review-general';
const OFFERS = [REVIEWER, 'triage-general', 'developer-general'];
const MODEL = { models: ['local/coder'] };
const FORGE = { asksGitHub: true } as const;
const BOTH = { ...MODEL, ...FORGE };

async function start(nodes: Record<string, Partial<NodeCard>>): Promise<SimMesh> {
  const mesh = new SimMesh();
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('orc', { roles: ['orchestrator'] });
  for (const [name, card] of Object.entries(nodes)) await mesh.add(name, { offers: OFFERS, ...card });
  await mesh.advance(3_000);
  return mesh;
}

type Asked = NonNullable<MeshEvent['data']['asked']>;

function choose(event: MeshEvent, number: number, asked: Asked): MeshEvent {
  return { ...event, id: eventId(number), subject: `acme/app#${number}`, data: { ...event.data, asked } };
}

function review(number: number, strategy: Strategy = 'round_robin'): MeshEvent {
  return choose(pullRequestEvent({ number }), number, { generals: [REVIEWER], strategy });
}

async function listWorkers(mesh: SimMesh, id: EventId, general?: string): Promise<(string | undefined)[]> {
  const { tasks } = await mesh.settle(id, 600_000, 1_000);
  return tasks.filter((task) => task.general === (general ?? task.general)).map(({ done }) => mesh.nameOf(done?.by));
}

/** Returns the nodes that got any of several reviews. */
async function spread(mesh: SimMesh, strategy?: Strategy): Promise<(string | undefined)[]> {
  const workers = [];
  for (const number of [1, 2, 3]) workers.push(...(await listWorkers(mesh, await mesh.emit(review(number, strategy)))));
  return [...new Set(workers)].sort();
}

function operate(mesh: SimMesh) {
  const { boot, disk, runtime, card } = mesh.node('orc');
  const parts = { journal: boot.replica, tables: disk, roster: boot.roster, runtime };
  const queries = new Queries({ self: card.peer }, { ...parts, openEvents: () => 0 });
  return {
    queries,
    forget: (node: string) => forgetNode({ node }, parts),
    note: async (id: EventId) => buildTaskLines(await mesh.story(id), queries.describeWait)[0]?.note ?? '',
  };
}

for (const strategy of StrategySchema.options) {
  test(`placement / ${strategy}: a review goes only to the node with a model and a credential (W13)`, async () => {
    const mesh = await start({
      home: BOTH,
      thinks: MODEL,
      reads: { ...FORGE, cluster: 'eu' },
      bare: { cluster: 'lab' },
    });
    assert.deepEqual(await spread(mesh, strategy), ['home']);
  });
}

const MESHES: readonly [id: string, nodes: Record<string, Partial<NodeCard>>, workers: string[]][] = [
  ['if no node has anything, all of them work', { one: {}, two: {} }, ['one', 'two']],
  ['if no node has both, the diff counts more than the model', { thinks: MODEL, reads: FORGE }, ['reads']],
  ['a node that does not offer the general is not waited for', { home: { ...BOTH, generals: [] }, bare: {} }, ['bare']],
];
for (const [id, nodes, workers] of MESHES) {
  test(`placement / ${id}`, async () => assert.deepEqual(await spread(await start(nodes)), workers));
}

for (const strategy of ['round_robin', 'broadcast'] as const) {
  test(`placement / ${strategy}: a task waits for the node that is down, also across a takeover (W13)`, async () => {
    const mesh = await start({ home: BOTH, invited: { ...FORGE, cluster: 'lab' } });
    await mesh.crash('home');
    await mesh.advance(20_000);
    const id = await mesh.emit(review(1, strategy));
    await mesh.advance(5_000);
    assert.match(await operate(mesh).note(id), /waiting for home, .* missing a model\. .*`mindmesh peers forget home`/);
    await mesh.crash('orc');
    await mesh.add('next', { roles: ['orchestrator'] });
    await mesh.advance(120_000);
    assert.deepEqual(mesh.executions(), []);
    await mesh.restart('home');
    assert.deepEqual(await listWorkers(mesh, id), ['home']);
  });

  test(`placement / ${strategy}: forgetting that node gives its task to the others`, async () => {
    const mesh = await start({ home: BOTH, invited: { ...FORGE, cluster: 'lab' } });
    const { forget } = operate(mesh);
    await assert.rejects(forget('home'), { code: 'node-running' });
    await assert.rejects(forget('typo'), { code: 'not-found', fix: /have had a model: home/ });
    await mesh.crash('home');
    await mesh.advance(20_000);
    const id = await mesh.emit(review(1, strategy));
    await mesh.advance(5_000);
    assert.equal(await hasRecordedModel(mesh.node('agg').disk), true);
    assert.deepEqual(await forget('home'), [{ peer: peerNamed('home'), name: 'home' }]);
    assert.deepEqual(await listWorkers(mesh, id), ['invited']);
    assert.equal(await hasRecordedModel(mesh.node('agg').disk), false);
    await mesh.restart('home');
    await mesh.advance(3_000);
    assert.equal(await hasRecordedModel(mesh.node('agg').disk), true);
  });
}

test('placement / a task whose node dies fails over only to a node that can do it, and says so until then', async () => {
  const mesh = await start({ home: BOTH, invited: MODEL });
  mesh.general('home').behaviour.isMute = true;
  const id = await mesh.emit(review(1));
  await mesh.advance(2_000);
  const { note, queries } = operate(mesh);
  assert.equal(await note(id), '');
  await mesh.crash('home');
  await mesh.advance(150_000);
  assert.match(await note(id), /^waiting for home, because the other nodes are missing a credential for the forge/);
  assert.match((await queries.explain(id)).tasks[0]?.fix ?? '', /`mindmesh peers forget home`/);
  await mesh.add('spare', { offers: OFFERS, ...BOTH });
  assert.deepEqual(await listWorkers(mesh, id), ['spare']);
});

test('placement / while a lease runs, a task stops blaming the other nodes once one of them can do it', async () => {
  const mesh = await start({ home: BOTH, invited: FORGE });
  mesh.general('home').behaviour.isMute = true;
  const id = await mesh.emit(review(1));
  await mesh.advance(2_000);
  await mesh.crash('home');
  await mesh.add('thinks', { offers: OFFERS, ...MODEL });
  await mesh.advance(20_000);
  const { note, queries } = operate(mesh);
  assert.match(await note(id), /^waiting for home/);
  await mesh.add('spare', { offers: OFFERS, ...BOTH });
  await mesh.advance(3_000);
  const [task] = (await queries.explain(id)).tasks;
  assert.deepEqual([await note(id), task?.fix, task?.offline?.nodeName], ['', undefined, 'home']);
});

test('placement / a review waits for the only model even after the card of its node has expired', async () => {
  const mesh = await start({ reads: FORGE, home: BOTH });
  const at = Math.round(mesh.node('home').runtime.wall()) - 8 * DAY_MS;
  await mesh.append('home', { v: 1, type: 'card', at, card: cardOf('home', { offers: OFFERS, ...BOTH }) });
  await mesh.crash('home');
  await mesh.crash('orc');
  await mesh.restart('orc');
  const id = await mesh.emit(review(1));
  const other = await mesh.emit(choose(issueEvent(), 2, { generals: ['triage-general'] }));
  assert.deepEqual(await listWorkers(mesh, other), ['reads']);
  assert.match(await operate(mesh).note(id), /waiting for home/);
});

test('placement / a broadcast stops waiting for a cluster that cannot do the work', async () => {
  const mesh = await start({ bare: { cluster: 'lab' } });
  await mesh.crash('bare');
  await mesh.advance(20_000);
  await mesh.add('early', { offers: OFFERS, cluster: 'eu' });
  const id = await mesh.emit(review(1, 'broadcast'));
  await mesh.advance(10_000);
  await mesh.add('home', { offers: OFFERS, cluster: 'eu', ...BOTH });
  assert.deepEqual(await listWorkers(mesh, id), ['early']);
});

test('placement / a retry leaves a cluster that cannot do the review, unless a person chose the cluster', async () => {
  const mesh = await start({ home: BOTH, invited: { cluster: 'lab' } });
  const pin = (number: number) =>
    choose(pullRequestEvent({ number }), number, { generals: [REVIEWER], clusters: ['lab'] });
  const first = pin(1);
  assert.deepEqual(await listWorkers(mesh, await mesh.emit(first)), ['invited']);
  const task = {
    eventId: first.id,
    slot: buildSlotId(REVIEWER),
    general: REVIEWER,
    cluster: 'lab',
    head: 'b'.repeat(40),
  };
  assert.deepEqual(await listWorkers(mesh, await mesh.emit(createRetryEvent(first, task))), ['home']);
});

test('placement / a reviewer without a credential gets no more reviews once another has one, but ends its task', async () => {
  const mesh = await start({ bare: {} });
  const { behaviour } = mesh.general('bare');
  behaviour.answer = { type: 'busy', retryAfterMs: 1_000 };
  const placed = await mesh.emit(review(1));
  await mesh.add('home', { offers: ['security-general'], ...BOTH });
  await mesh.advance(3_000);
  behaviour.answer = undefined;
  const later = await mesh.emit(review(2));
  assert.deepEqual(await listWorkers(mesh, placed), ['bare']);
  assert.deepEqual(mesh.executions(later), []);
});

test('placement / `/mindmesh why` does not wait for the model', async () => {
  const mesh = await start({ home: BOTH, reads: { ...FORGE, roles: ['aggregator', 'general'] } });
  // The command waits until an aggregator or orchestrator has confirmed its author.
  const { card, runtime, disk: tables, boot } = mesh.node('reads');
  assert.ok(boot);
  const parts = { journal: boot.replica, roster: boot.roster, tables, runtime, mayVouch };
  await new Permissions(
    { self: card.peer, org: card.org },
    { ...parts, forge: new MemoryForge(), readOverrideFacts: () => assert.fail('no comment is an override') },
  ).start();
  await mesh.crash('home');
  await mesh.advance(20_000);
  assert.deepEqual(await listWorkers(mesh, await mesh.emit(replyEvent('/mindmesh why', { id: eventId(1) }))), [
    'reads',
  ]);
});

test('placement / a general that posts its own answer needs write access, and the developer a sandbox', async () => {
  const writer = { ...BOTH, writes: ['comment'] };
  const mesh = await start({
    reads: { ...BOTH, sandbox: true, cluster: 'a' },
    writes: { ...writer, sandbox: false, cluster: 'b' },
    builds: { ...writer, sandbox: true, cluster: 'c' },
  });
  const id = await mesh.emit(choose(issueEvent(), 1, { generals: OFFERS.slice(1), strategy: 'broadcast' }));
  assert.deepEqual(await listWorkers(mesh, id, 'triage-general'), ['writes', 'builds']);
  assert.deepEqual(await listWorkers(mesh, id, 'developer-general'), ['builds']);
  assert.deepEqual(await spread(mesh, 'broadcast'), ['builds', 'reads', 'writes']);
});

const ALERT_OFFERS = { generals: cardOf('any', { offers: ['triage-general', 'priority-general'] }).generals };
const INVESTIGATOR = { ...ALERT_OFFERS, ...MODEL, tools: ['kubernetes'], cluster: 'eu' };

test('placement / an alert stays in the cluster that it names, and also gets a model if that has none', async () => {
  const mesh = await start({ home: INVESTIGATOR, bare: { ...ALERT_OFFERS, cluster: 'lab' } });
  const investigate = async (cluster: string) =>
    listWorkers(mesh, await mesh.emit(alertEvent([{ cluster }], { group: cluster })), 'triage-general');
  assert.deepEqual((await investigate('lab')).sort(), ['bare', 'home']);
  assert.deepEqual(await investigate('unknown'), ['home']);
  assert.deepEqual(await investigate('eu'), ['home']);
});

test('placement / an alert waits for a model and says so, but not for its cluster', async () => {
  const mesh = await start({ home: INVESTIGATOR, bare: { ...ALERT_OFFERS, cluster: 'lab' } });
  await mesh.crash('home');
  await mesh.advance(20_000);
  const id = await mesh.emit(alertEvent([{ cluster: 'eu' }]));
  await mesh.advance(5_000);
  const { tasks, distribution } = await mesh.story(id);
  assert.deepEqual(tasks, []);
  assert.match(distribution?.waiting[0]?.reason ?? '', /bare in lab is missing a model/);
  await mesh.add('spare', { roles: ['general'], ...ALERT_OFFERS, ...MODEL, cluster: 'us' });
  assert.deepEqual(await listWorkers(mesh, id), ['spare', 'spare']);
});
