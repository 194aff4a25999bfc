import assert from 'node:assert/strict';
import { test } from 'node:test';
import { generalsRendering } from '../../daemon/commands/cli/commands/generals/generals-view.ts';
import { peersRendering } from '../../daemon/commands/cli/commands/node/peers-view.ts';
import { explainRendering } from '../../daemon/commands/cli/commands/work/explain/event-view.ts';
import { PLAIN } from '../../daemon/commands/cli/output/paint.ts';
import { forgetNode } from '../../operator/forget-node.ts';
import { Queries } from '../../operator/queries.ts';
import {
  describeExclusions,
  describeIdleReplicas,
  describeOtherNodes,
} from '../../protocols/display/capability-text.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import { PlacementReport } from '../../roles/orchestrator/placement-report.ts';
import { issueEvent, pullRequestEvent } from '../fakes/events.ts';
import { eventId } from '../fakes/records.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';
import { alertEvent } from '../support/alerting/alert-event.ts';
import { assertGolden } from '../unit/daemon/commands/cli/golden.ts';

const [REVIEWER, TRIAGE, DEVELOPER] = ['code-review-general', 'triage-general', 'developer-general'];
const MODEL = { models: ['local/coder'], sandbox: false };
const FORGE = { asksGitHub: true, sandbox: false } as const;
const BOTH = { ...MODEL, ...FORGE };
const EVERYTHING = { ...BOTH, writes: ['comment'], sandbox: true, tools: ['kubernetes'] };

type Nodes = Record<string, Partial<NodeCard> & { offers?: string[] }>;

async function start(nodes: Nodes): Promise<SimMesh> {
  const mesh = new SimMesh();
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('orc', { roles: ['orchestrator'] });
  for (const [name, card] of Object.entries(nodes))
    await mesh.add(name, { offers: [REVIEWER, TRIAGE, DEVELOPER], ...card });
  await mesh.advance(3_000);
  return mesh;
}

/** Returns the views of a node that places no tasks itself. */
async function observe(mesh: SimMesh) {
  const { boot, disk, runtime, card } = mesh.node('agg');
  const parts = { journal: boot.replica, tables: disk, roster: boot.roster, runtime };
  const queries = new Queries({ self: card.peer }, { ...parts, openEvents: () => 0 });
  const report = await PlacementReport.load(card, parts);
  return {
    peers: report.annotatePeers(queries.peers()),
    generals: report.annotateGenerals(queries.generals()),
    explain: async (event: MeshEvent) => report.annotateExplanation(await queries.explain(event.id), event),
  };
}

async function settle(mesh: SimMesh, event: MeshEvent) {
  await mesh.settle(await mesh.emit(event), 600_000, 1_000);
  await mesh.advance(1_000);
  return (await observe(mesh)).explain(event);
}

function address(event: MeshEvent, number: number, asked: MeshEvent['data']['asked']): MeshEvent {
  return { ...event, id: eventId(number), subject: `acme/app#${number}`, data: { ...event.data, asked } };
}

const MESHES: readonly [id: string, nodes: Nodes, notes: string[]][] = [
  ['nodes that have nothing are all used', { one: {}, two: {} }, []],
  [
    'nodes with the same gap share a sentence',
    { home: BOTH, one: FORGE, two: { ...FORGE, cluster: 'eu' } },
    ['one and two get no reviews, issues, development tasks or investigations, because they are missing a model.'],
  ],
  [
    'each kind of work has its own needs',
    { home: EVERYTHING, reads: BOTH, writes: { ...EVERYTHING, sandbox: false } },
    [
      'reads gets no issues or development tasks, because it is missing write access to the forge (effects.comments).',
      'reads gets no investigations, because it is missing cluster tools.',
      'writes gets no development tasks, because it is missing a sandbox.',
    ],
  ],
];
for (const [id, nodes, notes] of MESHES) {
  test(`placement report / ${id}, and placement agrees`, async () => {
    const mesh = await start(nodes);
    const { peers } = await observe(mesh);
    assert.deepEqual(describeExclusions(peers), notes);

    const samples = [
      ['review', REVIEWER, address(pullRequestEvent({ number: 1 }), 1, { generals: [REVIEWER] })],
      ['issue', TRIAGE, address(issueEvent(), 2, { generals: [TRIAGE] })],
      ['development', DEVELOPER, address(issueEvent(), 3, { generals: [DEVELOPER] })],
    ] as const;
    for (const [kind, general, event] of samples) {
      const { tasks } = await settle(mesh, event);
      const { candidates } = tasks.find((task) => task.general === general) ?? assert.fail(kind);
      assert.equal(candidates.length, Object.keys(nodes).length);
      for (const { peer, missing } of candidates) {
        const { exclusions } = peers.find((each) => each.peer === peer) ?? assert.fail(peer);
        assert.equal(
          exclusions?.find(({ work }) => work === kind)?.missing,
          missing,
          `${kind} on ${mesh.nameOf(peer)}`,
        );
      }
    }
  });
}

test('placement report / an exclusion names the generals and the forge to which it is limited', async () => {
  const offers = [REVIEWER, 'security-general'];
  const mesh = await start({
    home: { ...BOTH, offers: [REVIEWER], forges: ['git.example.org'] },
    added: { ...BOTH, offers },
  });
  const { peers, generals } = await observe(mesh);
  const notes = ['added gets no reviews on git.example.org, because it is missing a credential for the forge.'];
  assert.deepEqual([describeExclusions(peers), describeIdleReplicas(generals)], [notes, notes]);

  // No other node offers the architecture general.
  await mesh.add('bare', { offers: [REVIEWER, 'architecture-general'], ...FORGE });
  await mesh.advance(3_000);
  assert.deepEqual(describeExclusions((await observe(mesh)).peers.filter(({ name }) => name === 'bare')), [
    'bare gets no reviews on git.example.org, because it is missing a credential for the forge.',
    'bare gets no reviews for code-review-general on github, because it is missing a model.',
  ]);
});

test('placement report / generals names a node that is offline or disabled', async () => {
  const mesh = await start({ home: BOTH, far: { ...BOTH, cluster: 'eu' }, stopped: BOTH });
  await mesh.orchestrator('orc').setGeneralStatus('eu', TRIAGE, 'inactive');
  await mesh.crash('stopped');
  await mesh.advance(20_000);
  assert.deepEqual(describeIdleReplicas((await observe(mesh)).generals), [
    'far gets no tasks for triage-general, because it is inactive: disabled by an operator in eu.',
    'stopped gets no tasks, because it is unreachable: no recent heartbeat.',
  ]);
});

test('placement report / generals says that no node can take the tasks of an active general', async () => {
  const mesh = await start({ home: { ...BOTH, offers: [REVIEWER] }, bare: { offers: [REVIEWER] } });
  const render = async () =>
    generalsRendering.table((await observe(mesh)).generals, { paint: PLAIN, width: 80, wide: false, now: 0 });
  assert.doesNotMatch(await render(), /No node/);
  await mesh.crash('home');
  await mesh.advance(20_000);
  assert.match(await render(), /active .* 0\/2 .*\nNo node can take tasks for code-review-general now, so they wait/s);
});

test('placement report / a node that has left says so, and a forgotten or replaced one is not listed', async () => {
  const mesh = await start({ home: BOTH, leaving: BOTH, lost: BOTH });
  mesh.node('leaving').boot.announcer.announceShutdown();
  await mesh.advance(1_000);
  await Promise.all([mesh.crash('leaving'), mesh.crash('lost')]);
  await mesh.add('successor', { ...BOTH, name: 'lost', offers: [REVIEWER, TRIAGE, DEVELOPER] });
  await mesh.advance(20_000);
  const list = async () => {
    const { peers, generals } = await observe(mesh);
    const workers = peers.filter(({ generals }) => generals.length > 0).map(({ name, state }) => `${name} ${state}`);
    return [workers, generals[0]?.replicas.length, describeIdleReplicas(generals)];
  };
  assert.deepEqual(await list(), [
    ['home online', 'leaving left', 'lost online'],
    3,
    ['leaving gets no tasks, because it is stopped: left the mesh.'],
  ]);

  const { boot, disk, runtime } = mesh.node('orc');
  await forgetNode({ node: 'leaving' }, { journal: boot.replica, tables: disk, roster: boot.roster, runtime });
  await mesh.advance(1_000);
  assert.deepEqual(await list(), [['home online', 'lost online'], 2, []]);
});

test('placement report / explain says why a node was no candidate', async () => {
  const tools = { ...BOTH, tools: ['kubernetes'], offers: [TRIAGE] };
  const mesh = await start({
    sees: { ...tools, cluster: 'eu' },
    blind: { ...BOTH, offers: [TRIAGE], cluster: 'eu' },
    far: { ...tools, cluster: 'us' },
    reviews: { ...BOTH, offers: [REVIEWER, 'priority-general'] },
  });
  const event = alertEvent([{ cluster: 'eu' }]);
  await settle(mesh, event);
  await mesh.add('late', { ...tools, cluster: 'eu' });
  await mesh.advance(3_000);
  const { tasks, names = {} } = await (await observe(mesh)).explain(event);
  const task = tasks.find(({ general }) => general === TRIAGE) ?? assert.fail();
  assert.deepEqual(task.needs, ['model', 'tools']);
  assert.deepEqual(describeOtherNodes(task, (peer) => names[peer] ?? peer).sort(), [
    'not considered: blind (missing cluster tools)',
    'not considered: far (the task is for the cluster eu)',
    'not considered: late (joined after the decision, or could not take this task then)',
    'not considered: reviews (this general is not offered there)',
  ]);
});

test('placement report / peers, generals and explain fit into 80 columns', async () => {
  const mesh = await start({
    home: { ...EVERYTHING, tools: ['kubernetes', 'prometheus'] },
    'generals-0.eu-central': { ...BOTH, cluster: 'eu-central' },
    invited: { sandbox: false },
    stopped: { ...EVERYTHING, offers: [REVIEWER] },
  });
  const explained = await settle(mesh, address(issueEvent(), 1, { generals: [TRIAGE] }));
  await mesh.crash('stopped');
  await mesh.advance(20_000);
  const { peers, generals } = await observe(mesh);
  const display = { paint: PLAIN, width: 80, wide: false, now: explained.receivedAt };
  const text = [
    peersRendering.table(peers, display),
    generalsRendering.table(generals, display),
    explainRendering.table(explained, display),
  ].join('\n---\n\n');
  assert.deepEqual(
    text.split('\n').filter((line) => line.length > 80),
    [],
  );
  assertGolden('capabilities.txt', text);
});
