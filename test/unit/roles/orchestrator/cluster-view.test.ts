import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildEventId } from '../../../../protocols/ids.ts';
import type { NodeCard } from '../../../../protocols/presence.ts';
import { ClusterView } from '../../../../roles/orchestrator/cluster-view.ts';
import { matchNodes, reviewsCommits } from '../../../../roles/orchestrator/routing/match.ts';
import { deriveNeeds } from '../../../../roles/orchestrator/routing/needs.ts';
import type { Member } from '../../../../roles/ports/mesh/roster.ts';
import { cardOf, epochNumber, idleLoad, presenceOf } from '../../../fakes/cards.ts';
import { meshEvent } from '../../../fakes/events.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';

const SELF = cardOf('orc');
const GEN = cardOf('gen', { offers: ['triage-general'], cluster: 'dev' });
const DAY = 24 * 3_600_000;

interface World {
  members?: Member[];
  /** Cards, each with its age in days. */
  cards?: [card: NodeCard, daysAgo: number][];
  statuses?: Record<string, string>;
}

async function see({ members = [], cards = [], statuses = {} }: World) {
  const runtime = manualRuntime();
  const position = { epoch: epochNumber(1), seq: 0 };
  const tables = {
    get: (_table: string, key: string) => {
      const status = statuses[key.replace('\u0000', ' ')];
      return status && { origin: SELF.peer, ...position, at: 0, status };
    },
    range: async () =>
      cards.map(([card, days]) => {
        const at = runtime.wall() - days * DAY;
        return [card.peer, { origin: card.peer, ...position, at, card }] as const;
      }),
  };
  const roster = { members: () => members, onChange: () => {} };
  const clusterView = new ClusterView(SELF, { tables, roster, runtime });
  await clusterView.start();
  return { clusterView, tables, runtime, offering: () => clusterView.offerings('triage-general')[0] };
}

function member(
  card: NodeCard,
  fields: Partial<Member['presence']> & { live?: boolean; heardAt?: number } = {},
): Member {
  const { live = true, heardAt = 0, ...rest } = fields;
  return {
    peer: card.peer,
    presence: presenceOf(card, rest),
    live,
    quiet: false,
    connected: live,
    heardAt,
    driftMs: 0,
  };
}

const STATES: readonly { id: string; fields: Parameters<typeof member>[1]; state: string }[] = [
  { id: 'live', fields: {}, state: 'live' },
  { id: 'silent', fields: { live: false }, state: 'away' },
  { id: 'leaving', fields: { draining: true }, state: 'draining' },
  { id: 'still catching up', fields: { ready: false }, state: 'starting' },
];
for (const { id, fields, state } of STATES) {
  test(`orchestrator / cluster view / a node that is ${id} has the state ${state}`, async () => {
    assert.equal((await see({ members: [member(GEN, fields)] })).offering()?.state, state);
  });
}

test('orchestrator / cluster view / the load is the sum of running and queued tasks', async () => {
  const load = [{ ...idleLoad('triage-general', 7), running: 2, queued: 3, latencyMs: 40, failureRate: 0.5 }];
  const { offering } = await see({ members: [member(GEN, { load })] });
  const { load: seen, capacity, latencyMs, failureRate } = offering() ?? {};
  assert.deepEqual([seen, capacity, latencyMs, failureRate], [5, 7, 40, 0.5]);
});

test('orchestrator / cluster view / tasks given since the last presence count, and a busy answer makes the node full', async () => {
  const { clusterView, offering } = await see({ members: [member(GEN)] });
  clusterView.countAssigned(GEN.peer, 'triage-general');
  assert.equal(offering()?.load, 1);
  assert.equal(clusterView.hasRoom('triage-general', 'dev'), true);
  assert.equal(clusterView.hasRoom('triage-general', 'prod-us'), false);
  clusterView.countFull(GEN.peer, 'triage-general');
  assert.equal(offering()?.load, 10);
  assert.equal(clusterView.hasRoom('triage-general'), false);
});

test('orchestrator / cluster view / a node known only by its card is away, for seven days', async () => {
  const { offering } = await see({ cards: [[GEN, 6.9]] });
  assert.equal(offering()?.state, 'away');
  assert.equal(offering()?.cluster, 'dev');
  assert.equal((await see({ cards: [[GEN, 7.1]] })).offering(), undefined);
});

test('orchestrator / cluster view / the current presence takes precedence over an old card', async () => {
  const changed = { ...GEN, generals: [] };
  const { clusterView } = await see({ members: [member(changed)], cards: [[GEN, 1]] });
  assert.deepEqual(clusterView.offerings('triage-general'), []);
});

test('orchestrator / cluster view / the status that a person set for a general in a cluster applies', async () => {
  const { offering } = await see({ members: [member(GEN)], statuses: { 'dev triage-general': 'inactive' } });
  assert.equal(offering()?.status, 'inactive');
});

test('orchestrator / cluster view / a cluster name that is invalid in a slot id is ignored', async () => {
  const { offering } = await see({ members: [member({ ...GEN, cluster: 'not a cluster' })] });
  assert.equal(offering(), undefined);
});

test('orchestrator / cluster view / openings name what each cluster has, and set absent nodes apart', async () => {
  const other = cardOf('other', { offers: ['triage-general'], cluster: 'lab', sandbox: true });
  const away = cardOf('away', { offers: ['triage-general'], cluster: 'gone', tools: ['kubernetes'] });
  const { clusterView } = await see({ members: [member(GEN), member(other), member(away, { live: false })] });
  assert.deepEqual(
    [...clusterView.openings(['triage-general', 'x-general'])],
    [
      ['triage-general', ' in dev away: kubernetes in gone hasSandbox in lab'],
      ['x-general', ''],
    ],
  );
});

test('orchestrator / cluster view / another org that can take the work is an opening of its own', async () => {
  const lending = cardOf('lending', { offers: ['triage-general-at-globex'], cluster: 'dev' });
  const { clusterView } = await see({ members: [member(GEN), member(lending)] });
  assert.deepEqual(
    [...clusterView.openings(['triage-general'])],
    [['triage-general', ' in dev triage-general-at-globex in dev']],
  );
});

test('orchestrator / cluster view / a new load in a regular presence is read within a second', async () => {
  const members = [member(GEN)];
  const { clusterView, runtime, offering } = await see({ members });
  clusterView.countFull(GEN.peer, 'triage-general');
  members[0] = member(GEN, { heardAt: 900, counter: 1 });
  assert.equal(offering()?.load, 10);
  await runtime.advance(1_001);
  assert.equal(offering()?.load, 0);
});

test('orchestrator / cluster view / work goes to nodes with its forge, and waits while they are away', async () => {
  const offers = ['triage-general'];
  const [gitea, github] = [
    cardOf('gitea', { offers, forges: ['git.example'] }),
    cardOf('github', { offers, asksGitHub: true }),
  ];
  const nodesFor = async (subject: string, live: NodeCard[]) => {
    const { clusterView, tables } = await see({ members: live.map((card) => member(card)), cards: [[gitea, 1]] });
    const event = meshEvent({ subject, repository: subject.includes('#') ? subject.replace(/#.*/, '') : '' });
    const needs = deriveNeeds(event, 'triage-general', clusterView.describeGeneral('triage-general'), tables);
    const eligible = matchNodes(event, 'triage-general', { needs }, clusterView);
    return eligible.filter((each) => clusterView.canTake(each)).map(({ node }) => node);
  };
  assert.deepEqual(await nodesFor('git.example/acme/app#1', [gitea, github, GEN]), ['gitea']);
  assert.deepEqual(await nodesFor('git.example/acme/app#1', [github, GEN]), []);
  assert.deepEqual(await nodesFor('acme/app#1', [gitea, github]), ['github']);
  for (const subject of ['alerts/disk', 'other.example/acme/app#1'])
    assert.deepEqual(await nodesFor(subject, [gitea, github]), ['gitea', 'github']);
});

test('orchestrator / cluster view / questions go only to nodes that answer them', async () => {
  const answering = cardOf('new', { offers: ['triage-general'], answersQuestions: true });
  const { clusterView } = await see({ members: [member(GEN), member(answering)] });
  const nodesFor = (isQuestion: boolean) =>
    matchNodes(
      { id: buildEventId('github', '1'), subject: 'acme/app#1' },
      'triage-general',
      { isQuestion },
      clusterView,
    ).map(({ node }) => node);
  assert.deepEqual([nodesFor(false), nodesFor(true)], [['gen', 'new'], ['new']]);
});

test('orchestrator / cluster view / a general reviews if its nodes say so, or if nobody has told anything of it', async () => {
  const own = (name: string, reviews: boolean): NodeCard => {
    const card = cardOf(name, { offers: [`${name}-general`] });
    return {
      ...card,
      generals: card.generals.map((each) => ({ ...each, ...(reviews && { reviews: true as const }) })),
    };
  };
  const { clusterView } = await see({ members: [member(own('style', true)), member(own('greeting', false))] });
  const reviews = ['style', 'greeting', 'unheard-of', 'security', 'triage'].filter((name) =>
    reviewsCommits(`${name}-general`, clusterView),
  );
  assert.deepEqual(reviews, ['style', 'unheard-of', 'security']);
});
