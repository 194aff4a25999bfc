import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type OwnRoutes, RoutesInForce } from '../../../../operator/routes/routes-in-force.ts';
import type { NodeCard } from '../../../../protocols/presence.ts';
import type { FollowedSet } from '../../../../protocols/wire/routes-frames.ts';
import type { Member } from '../../../../roles/ports/mesh/roster.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';
import { FakeNetwork } from '../../../fakes/fake-mesh.ts';
import { manualRuntime, settled } from '../../../fakes/manual-runtime.ts';
import { memberOf } from '../../../fakes/members.ts';
import { buildUnmatchedRoutes } from '../../../fakes/routes.ts';

interface Node {
  readonly name: string;
  /** Stands for the routes of its configuration: both their digest and the general of their only route. */
  readonly routes?: string;
  readonly card?: Partial<NodeCard>;
  readonly state?: Partial<Pick<Member, 'live' | 'quiet'>>;
  readonly isStalled?: true;
  readonly configured?: string;
  readonly set?: FollowedSet;
  readonly definitions?: Member['presence']['definitions'];
}

const WORKER: Node = { name: 'worker', card: { roles: ['general'] } };
const BOSS: Node = { name: 'boss', routes: 'billing' };

/** Connects the nodes, which are orchestrators by default, and returns the first. */
function connect(...nodes: readonly Node[]) {
  const network = new FakeNetwork();
  const runtime = manualRuntime();
  const members: Member[] = [];
  const [first] = nodes.map(({ name, routes = 'defaults', card, state, isStalled, configured, set, definitions }) => {
    const isOrchestrator = card?.roles === undefined;
    const health = { boot: name, concerns: [], settings: isOrchestrator ? { routes } : undefined };
    const member = memberOf(name, card, { ...state, presence: { health, definitions } });
    members.push(member);
    const own: OwnRoutes = {
      list: async () => (isStalled ? new Promise(() => {}) : buildUnmatchedRoutes([], routes)),
      test: ({ kind, subject }) => ({ kind, subject, rules: [routes], strategy: '', slots: [], waiting: [] }),
      describeSet: () => set,
    };
    return new RoutesInForce(
      { self: member.presence.card, digest: routes, configured, isCustomised: routes !== 'defaults' },
      {
        mesh: network.mesh(member.peer),
        roster: { members: () => members },
        runtime,
        own: isOrchestrator ? own : undefined,
      },
    );
  });
  network.connectAll(members.map(({ peer }) => peer));
  assert.ok(first);
  return { node: first, runtime };
}

async function summarize(node: RoutesInForce) {
  const { routes, concerns } = await node.list();
  const problems = concerns.map(({ problem }) => problem).join('\n');
  return { routes: routes[0]?.generals[0], of: routes[0]?.orchestrators, problems };
}

test('operator / routes in force / every node lists those of the orchestrators, and names them', async () => {
  const twin = { ...BOSS, name: 'twin' };
  const offline = { name: 'absent', routes: 'other', state: { live: false } };
  const expected = { routes: 'billing', of: ['boss', 'twin'], problems: '' };
  assert.deepEqual(await summarize(connect(WORKER, twin, BOSS, offline).node), expected);
  assert.deepEqual(await summarize(connect(twin, WORKER, BOSS, offline).node), expected);
});

test('operator / routes in force / an event is tested by an orchestrator', async () => {
  const view = await connect(WORKER, BOSS).node.test(pullRequestEvent());
  assert.partialDeepStrictEqual(view, { kind: 'pr_created', rules: ['billing'], orchestrator: 'boss' });
});

test('operator / routes in force / orchestrators with other routes are named, also in a test', async () => {
  const chief = { name: 'chief', routes: 'shipping' };
  const { node } = connect(WORKER, chief, BOSS);
  const { problems, ...shown } = await summarize(node);
  assert.deepEqual(shown, { routes: 'billing', of: ['boss'] });
  assert.match(problems, /^these are the routes of boss, .*different.*: chief$/);
  assert.equal((await node.test(pullRequestEvent())).concerns?.[0]?.problem, problems);
  const there = await summarize(connect(chief, BOSS).node);
  assert.equal(there.routes, 'shipping');
  assert.match(there.problems, /^these are the routes of chief, .*: boss$/);
});

test('operator / routes in force / unused local routes are reported, unless they are those of the orchestrator', async () => {
  const unused = await summarize(connect({ ...WORKER, routes: 'mine' }, BOSS).node);
  assert.equal(unused.routes, 'billing');
  assert.match(unused.problems, /no effect on worker/);
  assert.equal((await summarize(connect({ ...WORKER, routes: 'billing' }, BOSS).node)).problems, '');
});

test('operator / routes in force / without a live orchestrator of the org, there are none to show', async () => {
  const foreign = { name: 'foreign', card: { org: 'globex' } };
  const { node } = connect({ ...WORKER, routes: 'mine' }, { ...BOSS, state: { live: false } }, foreign);
  const error = { code: 'not-found', message: /no live orchestrator in the organisation acme/ };
  await assert.rejects(node.list(), error);
  await assert.rejects(node.test(pullRequestEvent()), error);
});

test('operator / routes in force / a stalled orchestrator is asked last if it is quiet, and skipped after a timeout', async () => {
  const stalled: Node = { name: 'a-stalled', routes: 'billing', isStalled: true };
  assert.equal((await summarize(connect(WORKER, { ...stalled, state: { quiet: true } }, BOSS).node)).routes, 'billing');
  const { node, runtime } = connect(WORKER, stalled, BOSS);
  const listed = summarize(node);
  await settled();
  await runtime.advance(5_000);
  assert.equal((await listed).routes, 'billing');
});

test('operator / routes in force / an orchestrator sends them only to nodes of its org', async () => {
  const network = new FakeNetwork();
  const [boss, outsider] = [memberOf('boss'), memberOf('outsider', { roles: ['general'] })];
  const start = ({ peer, presence }: Member, members: Member[], own?: OwnRoutes) =>
    new RoutesInForce(
      { self: presence.card, digest: '', isCustomised: false },
      { mesh: network.mesh(peer), roster: { members: () => members }, runtime: manualRuntime(), own },
    );
  const known = [memberOf('outsider', { org: 'globex' })];
  start(boss, known, { list: async () => [], test: () => assert.fail('tested') });
  const asking = start(outsider, [boss]);
  network.connect(boss.peer, outsider.peer);
  await assert.rejects(asking.list(), { code: 'peer-unreachable', message: /boss/ });
  known.splice(0, 1, outsider);
  assert.deepEqual((await asking.list()).routes, []);
});

test('operator / routes in force / a rollout is no concern, but an orchestrator that ignores the set is', async () => {
  const set = { id: 'second', version: 2, by: 'alice', at: 0, overridden: [] };
  const report = (id: string) => ({ from: ['orchestrators'], running: { id, version: 1, writer: peerNamed('boss') } });
  const boss = { ...BOSS, set, definitions: report('second') };
  const twin = { ...boss, name: 'twin' };
  const late = { ...BOSS, name: 'late', definitions: report('first') };
  assert.partialDeepStrictEqual(await summarize(connect(WORKER, boss, twin, late).node), { problems: '' });
  assert.deepEqual((await summarize(connect(boss, twin, late).node)).of, ['boss', 'twin']);
  const closed = { ...BOSS, name: 'closed', definitions: { from: [] } };
  assert.match((await summarize(connect(WORKER, boss, closed).node)).problems, /version 2: closed$/);
  assert.match((await summarize(connect(closed, boss).node)).problems, /closed follows no applied .*: boss$/);
  const overriding = { ...boss, set: { ...set, overridden: ['billing.md'] } };
  assert.match((await summarize(connect(WORKER, overriding).node)).problems, /of boss override .*: billing.md$/);
});

test('operator / routes in force / a shared configuration is in force, also beside local Markdown generals', async () => {
  const boss = { ...BOSS, routes: 'billing and a file', configured: 'billing' };
  assert.equal((await summarize(connect({ ...WORKER, routes: 'billing' }, boss).node)).problems, '');
});
