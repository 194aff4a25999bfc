import assert from 'node:assert/strict';
import test from 'node:test';
import type { ConcernFacts } from '../../../../operator/health/concerns/concern.ts';
import { findConcerns } from '../../../../operator/health/concerns/concerns.ts';
import { listLocallyRouted } from '../../../../operator/health/concerns/work.ts';
import { ConcernSchema } from '../../../../protocols/api/operator.ts';
import { buildEventId } from '../../../../protocols/ids.ts';
import { loadKnownNodes } from '../../../../roles/replica/queries/nodes/known-nodes.ts';
import { cardOf, peerNamed } from '../../../fakes/cards.ts';
import { memberOf } from '../../../fakes/members.ts';
import { MemoryDisk } from '../../../fakes/memory-disk.ts';

const MINUTE = 60_000;
const UNPOSTED = { forge: 'github', effects: ['labels'], isWanted: true, problem: 'off', fix: 'Set effects.' } as const;
const orchestrator = memberOf('boss', { roles: ['orchestrator'] });
const general = memberOf('gen', { offers: ['security-general'] });

/** An aggregator of a whole mesh, five minutes after its start. */
const HEALTHY: ConcernFacts = {
  self: cardOf('me', { roles: ['aggregator'] }),
  uptimeMs: 5 * MINUTE,
  members: [memberOf('me', { roles: ['aggregator'] }), orchestrator, general],
  listed: [{ peer: peerNamed('boss') }, { peer: peerNamed('gen') }],
  joined: [],
  routed: ['security-general'],
  model: { configured: true },
  webhookSecrets: 1,
  unreadable: 0,
  quarantined: [],
  room: { stage: 'calm', freeBytes: 2 ** 31, reserveBytes: 2 ** 30, ballast: 'held' },
  copiesWanted: false,
  draining: false,
};

test('operator / concerns / a healthy node has none', () => {
  assert.deepEqual(findConcerns(HEALTHY), []);
});

test('operator / concerns / a node without a GitHub credential is named with its cluster, if there are several', () => {
  const health = { boot: 'first', concerns: [] };
  const presence = { ...general.presence, health, card: { ...general.presence.card, asksGitHub: undefined } };
  const members = [...HEALTHY.members.slice(0, 2), { ...general, presence }];
  const describe = (...others: typeof members) =>
    findConcerns({ ...HEALTHY, servesGitHub: true, members: [...members, ...others] })
      .map(({ problem }) => problem)
      .join();
  assert.match(describe(), /no GitHub credential on gen:/);
  assert.match(
    describe(memberOf('far', { cluster: 'eu' })),
    new RegExp(`on gen \\(cluster ${presence.card.cluster}\\):`),
  );
});

test('operator / concerns / a webhook secret for GitHub causes no warning if all credentials are for Gitea', () => {
  const health = { boot: 'first', concerns: [] };
  const gitea = memberOf(
    'gen',
    { offers: ['security-general'], forges: ['git.example.org'] },
    { presence: { health } },
  );
  const listIds = (...others: ConcernFacts['members']) =>
    findConcerns({ ...HEALTHY, servesGitHub: true, lacksSweep: true, members: [orchestrator, gitea, ...others] }).map(
      ({ id }) => id,
    );
  assert.deepEqual(listIds(), []);
  assert.deepEqual(listIds(memberOf('hub', { asksGitHub: true })), [
    'github-credentials/github',
    'missing-sweep/ingest',
  ]);
});

test('operator / concerns / the demo omits only the warnings about setup for real repositories', () => {
  const health = { boot: 'first', concerns: [] };
  const presence = { ...general.presence, health, card: { ...general.presence.card, asksGitHub: undefined } };
  const bare: ConcernFacts = {
    ...HEALTHY,
    self: cardOf('me', { roles: ['aggregator', 'general'] }),
    members: [...HEALTHY.members.slice(0, 2), { ...general, presence }],
    ...{ model: { configured: false }, servesGitHub: true, lacksSweep: true, unposted: [UNPOSTED] },
  };
  const listTopics = (facts: ConcernFacts) => findConcerns(facts).map(({ about }) => about);
  assert.deepEqual(listTopics(bare), ['github', 'ingest', 'model', 'github']);
  assert.deepEqual(listTopics({ ...bare, isDemo: true }), []);
  assert.deepEqual(
    listTopics({
      ...bare,
      isDemo: true,
      model: { configured: true, problem: { message: '401', fix: 'Check the key.' } },
    }),
    ['model'],
  );
});

test('operator / concerns / a first node whose peers are down is not advised to configure peers', () => {
  const fixOf = (...others: ConcernFacts['members']) =>
    findConcerns({ ...HEALTHY, listed: [], members: [memberOf('me'), ...others] }).find(({ problem }) =>
      problem.includes('has no peers'),
    )?.fix ?? '';
  assert.match(fixOf(), /mesh\.join/);
  assert.match(fixOf({ ...general, live: false }), /^Start the other nodes/);
});

test('operator / concerns / copies stay late while the peer is offline, until it is forgotten (I1)', async () => {
  const known = await loadKnownNodes([memberOf('peer', {}, { live: false })], new MemoryDisk());
  const isWarned = (isForgotten: boolean) =>
    findConcerns({ ...HEALTHY, areCopiesLate: true, known: known.map((node) => ({ ...node, isForgotten })) }).some(
      ({ problem }) => problem.startsWith('copies are late'),
    );
  assert.deepEqual([isWarned(false), isWarned(true)], [true, false]);
});

test('operator / concerns / generals whose node has stopped need that node, not another configuration', async () => {
  const left = memberOf('generals-0', { offers: ['security-general'] }, { live: false, presence: { draining: true } });
  const known = await loadKnownNodes([left], new MemoryDisk());
  const fixOf = (facts: Partial<ConcernFacts>) =>
    findConcerns({ ...HEALTHY, members: [orchestrator], known, ...facts }).find(
      ({ id }) => id === 'unoffered-generals/work',
    )?.fix ?? '';
  assert.match(fixOf({}), /^Start generals-0 again: in Kubernetes, scale up the workload\.$/);
  assert.match(fixOf({ routed: ['ours'] }), /^Add them to `generals`/);
  assert.match(fixOf({ known: known.map((node) => ({ ...node, isForgotten: true })) }), /^Add them to/);
});

test('operator / concerns / a machine that reaches no peer is advised to get the tag of its org', () => {
  const fixOf = (facts: Partial<ConcernFacts>, isMissing = true) =>
    findConcerns({ ...HEALTHY, members: [], suspectedTag: { name: 'tag:org-acme', isMissing }, ...facts }).find(
      ({ about }) => about === 'mesh',
    )?.fix ?? '';
  assert.match(fixOf({ listed: [], joined: ['tailscaled'] }), /^This machine lacks tag:org-acme\. /);
  assert.match(fixOf({}, false), /^On a tailnet, this machine needs tag:org-acme\. .*mesh\.peers/);
  assert.match(fixOf({ members: [orchestrator] }), /^Check that the node is running/);
});

const WAITING = Array(12).fill({ general: 'security-general', state: 'offered', attempts: [] });

function restingOn(name: string, service: string) {
  const since = Date.UTC(2026, 11, 1, 12);
  const rest = { since, retryAt: since + 50 * MINUTE, service };
  const load = [{ name: 'security-general', running: 0, queued: 0, capacity: 10, failureRate: 0, rest }];
  return memberOf(name, { offers: ['security-general'] }, { presence: { load } });
}

interface Case {
  readonly id: string;
  readonly facts: Partial<ConcernFacts>;
  /** level, about, and what the problem says. */
  readonly expected: readonly (readonly ['error' | 'warning', string, RegExp])[];
}

const generalCard = cardOf('me', { offers: ['security-general'] });
const whole = cardOf('me', { roles: ['aggregator', 'orchestrator', 'general'] });

const HOUR = 60 * MINUTE;

const letter = { kind: 'dead-letter', eventId: buildEventId('github', 'old') } as const;

const cases: readonly Case[] = [
  {
    id: 'a review cannot be posted on Gitea',
    facts: {
      publishProblem: { subject: 'git.example.org/acme/shop#1', text: 'cannot post', fix: 'Replace the token.' },
    },
    expected: [['warning', 'gitea', /^cannot post$/]],
  },
  {
    id: 'findings may not be posted on Gitea',
    facts: { unposted: [{ ...UNPOSTED, forge: 'git.example.org' }] },
    expected: [['warning', 'gitea', /^off$/]],
  },
  {
    id: 'retention is held back for two causes',
    facts: {
      retentionHolds: [
        { by: 'cut-off', item: { ...letter, kind: 'open-event' } },
        { by: 'refusal', problem: 'too large', item: { kind: 'conversation', subject: 'acme/app#7' } },
      ],
    },
    expected: [
      ['warning', 'log', /event github:old.*cut off/],
      ['warning', 'log', /conversation.*acme\/app#7.*too large/],
    ],
  },
  {
    id: 'a renewal is two hours late',
    facts: { credential: { org: 'acme', leftMs: 10 * HOUR } },
    expected: [['warning', 'org', /10 hours.*not been renewed/]],
  },
  { id: 'a credential is renewed in time', facts: { credential: { org: 'acme', leftMs: 11 * HOUR } }, expected: [] },
  {
    id: 'a credential ends soon',
    facts: { credential: { org: 'acme', leftMs: 5.5 * HOUR, problem: 'no issuer answers' } },
    expected: [['warning', 'org', /6 hours.*no issuer answers/]],
  },
  {
    id: 'a credential has ended, and is of another org',
    facts: { credential: { org: 'globex', leftMs: -1 } },
    expected: [
      ['error', 'org', /has expired/],
      ['warning', 'org', /globex.*node\.org.*acme/],
    ],
  },
  {
    id: 'a Pod gets no credential',
    facts: { credential: { org: 'acme', problem: 'no issuer answers' } },
    expected: [['warning', 'org', /get a credential.*no issuer answers/]],
  },
  {
    id: 'a Pod that has started before its issuer',
    facts: { uptimeMs: 30_000, credential: { org: 'acme', problem: 'ECONNREFUSED' } },
    expected: [],
  },
  {
    id: 'a Pod that its issuer refuses at once',
    facts: { uptimeMs: 30_000, credential: { org: 'acme', problem: 'unknown account', fix: 'Add it to org.pods.' } },
    expected: [['warning', 'org', /get a credential.*unknown account/]],
  },
  {
    id: 'an issuing key ends soon',
    facts: { credential: { org: 'acme', leftMs: 24 * HOUR, issuerLeftMs: 13 * 24 * HOUR } },
    expected: [['warning', 'org', /issuing key expires in 13 days/]],
  },
  {
    id: 'a replaced issuing key is not revoked',
    facts: { credential: { org: 'acme', leftMs: 24 * HOUR, unrevokedKeys: ['old'] } },
    expected: [['warning', 'org', /1 replaced issuing key can still issue/]],
  },
  {
    id: 'a model is shut down soon',
    facts: {
      self: generalCard,
      model: {
        configured: true,
        retiring: [{ name: 'openai/gpt-4o-mini', date: '2027-01-14', successor: 'gpt-6-luna' }],
      },
    },
    expected: [['warning', 'model', /retires the model openai\/gpt-4o-mini on 2027-01-14/]],
  },
  {
    id: 'a model escapes the budgets',
    facts: {
      model: {
        configured: false,
        unpriced: [{ level: 'warning', about: 'model', problem: 'no price', fix: 'Add its price to model.catalog.' }],
      },
    },
    expected: [['warning', 'model', /no price/]],
  },
  { id: 'it leaves', facts: { draining: true, closed: 'leaving' }, expected: [['warning', 'node', /shutting down/]] },
  {
    id: 'no peers are listed',
    facts: { listed: [], members: [memberOf('me', { roles: ['aggregator'] })], uptimeMs: 0 },
    expected: [['error', 'mesh', /no peers.*roles.*orchestrator.*general/]],
  },
  { id: 'no peers are listed, but others have joined', facts: { listed: [] }, expected: [] },
  {
    id: 'nobody is behind the name that has the peers',
    facts: { self: whole, listed: [], joined: ['mindmesh-peers'], members: [], routed: [] },
    expected: [['warning', 'mesh', /no peer.* mindmesh-peers/]],
  },
  {
    id: 'the name is there and its nodes have another secret',
    facts: {
      self: whole,
      listed: [],
      joined: ['first'],
      members: [],
      routed: [],
      joinProblems: [{ where: '/ip4/10.0.0.5/tcp/7946', problem: 'the handshake failed' }],
    },
    expected: [['warning', 'mesh', /no peer.* first .*\/ip4\/10\.0\.0\.5\/tcp\/7946: the handshake failed/]],
  },
  {
    id: 'there is work for a node that others hear and this one cannot reach',
    facts: {
      members: [
        orchestrator,
        memberOf('gen', { offers: ['security-general'] }, { connected: false, heardAt: 4 * MINUTE }),
      ],
      unreached: [{ peer: peerNamed('gen'), since: 3 * MINUTE, problem: '/ip4/10.0.0.5/tcp/7946: no answer' }],
    },
    expected: [['error', 'mesh', /work.* gen\b.*\/ip4\/10\.0\.0\.5.*no answer/]],
  },
  {
    id: 'a node went down with work on its way to it, and is not yet known to be gone',
    facts: {
      members: [
        orchestrator,
        memberOf('gen', { offers: ['security-general'] }, { connected: false, heardAt: 4 * MINUTE }),
      ],
      unreached: [{ peer: peerNamed('gen'), since: 4 * MINUTE + 1, problem: 'connection refused' }],
    },
    expected: [],
  },
  {
    id: 'the list lacks an orchestrator, which a general needs',
    facts: { self: generalCard, unlisted: [cardOf('boss-2', { roles: ['orchestrator'] })] },
    expected: [['error', 'mesh', /boss-2 .*peer list/]],
  },
  {
    id: 'the list lacks those that it needs no way to',
    facts: {
      unlisted: [cardOf('gen-2', { offers: ['security-general'] }), cardOf('x', { roles: ['orchestrator'], org: 'y' })],
    },
    expected: [],
  },
  {
    id: 'agents have no sandbox',
    facts: { bareAgents: true },
    expected: [['warning', 'runs', /bubblewrap is not installed.*all permissions/]],
  },
  {
    id: 'two runs hold one branch',
    facts: { contested: ['main of acme/app'] },
    expected: [['warning', 'work', /lock.*main of acme\/app/]],
  },
  {
    id: 'GitHub cannot be asked about a webhook',
    facts: { sweeps: [{ hook: 'acme/app#1', problem: 'Bad credentials', fix: 'Check github.token.' }] },
    expected: [['warning', 'ingest', /webhook acme\/app#1: Bad credentials/]],
  },
  { id: 'no peers are listed for a node with every role', facts: { listed: [], self: whole }, expected: [] },
  {
    id: 'a listed peer was never heard of',
    facts: { listed: [...HEALTHY.listed, { peer: peerNamed('ghost'), name: 'ghost' }] },
    expected: [['warning', 'mesh', /no heartbeat.* ghost since/]],
  },
  {
    id: 'the same right after the start',
    facts: { listed: [{ peer: peerNamed('ghost') }], uptimeMs: 1_000 },
    expected: [],
  },
  {
    id: 'a listed peer went away',
    facts: {
      members: [orchestrator, memberOf('gen', { offers: ['security-general'] }, { live: false, heardAt: 4 * MINUTE })],
    },
    expected: [
      ['warning', 'mesh', /no heartbeat.* gen since 2023/],
      ['warning', 'work', /runs: security-general$/],
    ],
  },
  {
    id: 'a clock is half a minute off',
    facts: { members: [memberOf('boss', {}, { driftMs: 30_000 }), general] },
    expected: [['warning', 'clock', /boss is 30 s ahead/]],
  },
  {
    id: 'a clock is far off',
    facts: { members: [memberOf('boss', {}, { driftMs: -6 * MINUTE }), general] },
    expected: [['error', 'clock', /boss is 360 s behind/]],
  },
  {
    id: 'a clock is a little off',
    facts: { members: [memberOf('boss', {}, { driftMs: 29_999 }), general] },
    expected: [],
  },
  {
    id: 'no orchestrator is live',
    facts: { members: [memberOf('boss', {}, { live: false, heardAt: 5 * MINUTE }), general] },
    expected: [
      ['error', 'work', /no orchestrator.* acme/],
      ['warning', 'mesh', /boss/],
    ],
  },
  {
    id: 'the only orchestrator has just left',
    facts: { members: [memberOf('boss', {}, { presence: { draining: true } }), general] },
    expected: [['error', 'work', /no orchestrator.* acme/]],
  },
  {
    id: 'only a stranger is an orchestrator',
    facts: { members: [memberOf('boss', { org: 'other' }), general] },
    expected: [['error', 'work', /no orchestrator of acme/]],
  },
  {
    id: 'it relies on handing events over by HTTP',
    facts: { members: [memberOf('boss', { org: 'other' }), general], forwards: true },
    expected: [
      ['error', 'work', /no orchestrator of acme/],
      ['warning', 'ingest', /forwardTo \(MINDOS_URL\) has no effect/],
    ],
  },
  { id: 'the mesh hands its events over', facts: { forwards: true }, expected: [] },
  {
    id: 'a route names what nobody offers',
    facts: { routed: ['security-general', 'priority-general', 'priority-general'] },
    expected: [['warning', 'work', /runs: priority-general$/]],
  },
  {
    id: 'a general has no model',
    facts: { self: generalCard, model: { configured: false } },
    expected: [['warning', 'model', /only their fixed rules/]],
  },
  { id: 'an aggregator has no model', facts: { model: { configured: false } }, expected: [] },
  {
    id: 'the model fails',
    facts: { self: generalCard, model: { configured: true, problem: { message: '401', fix: 'Check the key.' } } },
    expected: [['warning', 'model', /401/]],
  },
  {
    id: 'what was found cannot be told at GitHub',
    facts: {
      publishProblem: {
        text: '2 pull requests wait for what was found there: GitHub is away',
        fix: 'It is asked again by itself.',
      },
    },
    expected: [['warning', 'github', /2 pull requests wait/]],
  },
  {
    id: 'the changed policy for other organisations is invalid',
    facts: { refusedPolicy: 'orgs.yaml:14: tests[1]: expects deny, but the rule reviews allows it' },
    expected: [['warning', 'policy', /previous one still applies.*orgs\.yaml:14/]],
  },
  {
    id: 'nobody has asked for an unposted output',
    facts: { unposted: [{ ...UNPOSTED, isWanted: false }] },
    expected: [],
  },
  {
    id: 'no webhook secret is set',
    facts: { webhookSecrets: 0 },
    expected: [['error', 'ingest', /no webhook secret/]],
  },
  { id: 'no webhook secret is set on another role', facts: { webhookSecrets: 0, self: generalCard }, expected: [] },
  {
    id: 'ingest is closed',
    facts: { closed: 'the disk is behind' },
    expected: [['error', 'ingest', /the disk is behind/]],
  },
  {
    id: 'the disk is nearly full',
    facts: { room: { ...HEALTHY.room, stage: 'closed', freeBytes: 2 ** 29 } },
    expected: [['error', 'disk', /512 MiB .* 1024 MiB.* 503/]],
  },
  {
    id: 'room goes: no new offers',
    facts: { room: { ...HEALTHY.room, stage: 'hold' } },
    expected: [['warning', 'disk', /dispatches no new tasks$/]],
  },
  {
    id: 'room goes further: no new work either',
    facts: { room: { ...HEALTHY.room, stage: 'busy' } },
    expected: [['warning', 'disk', /dispatches.*accepts/]],
  },
  {
    id: 'the disk cannot be read',
    facts: { room: { stage: 'calm', ballast: 'held', problem: 'EIO' } },
    expected: [['error', 'disk', /cannot read .*: EIO/]],
  },
  {
    id: 'the ballast was given up',
    facts: { room: { ...HEALTHY.room, ballast: 'released' } },
    expected: [['warning', 'disk', /too full for the ballast/]],
  },
  { id: 'no ballast is wanted', facts: { room: { ...HEALTHY.room, ballast: 'none' } }, expected: [] },
  {
    id: 'the ballast is not made yet',
    facts: { room: { ...HEALTHY.room, ballast: 'due' } },
    expected: [],
  },
  {
    id: 'copies are wanted and nobody is connected',
    facts: {
      copiesWanted: true,
      members: HEALTHY.members.map((member) => ({ ...member, connected: false })),
    },
    expected: [['error', 'ingest', /ingest\.ack.*peer.*connected/]],
  },
  { id: 'copies are wanted and somebody is connected', facts: { copiesWanted: true }, expected: [] },
  { id: 'records cannot be read', facts: { unreadable: 3 }, expected: [['warning', 'log', /3 records/]] },
  {
    id: 'another node refuses the credential',
    facts: { refusal: { message: 'it refuses this one', fix: 'Join the org with an invite.' } },
    expected: [['error', 'org', /refuses this one/]],
  },
  { id: 'records do not count', facts: { refused: 2 }, expected: [['warning', 'log', /2 records are ignored/]] },
  { id: 'a log has two heads', facts: { quarantined: ['peer/epoch'] }, expected: [['error', 'log', /peer\/epoch/]] },
  {
    id: 'peers spoke of records that are not here',
    facts: { awaited: { logs: 2, links: 1 } },
    expected: [['warning', 'log', /not ready: .* records of 2 logs/]],
  },
  { id: 'a start takes its time', facts: { awaited: { logs: 2, links: 1 }, uptimeMs: 5_000 }, expected: [] },
  {
    id: 'an event waits long',
    facts: { oldestOpen: { eventId: buildEventId('github', '1'), ageMs: 11 * MINUTE } },
    expected: [['warning', 'work', /github:1 .* 11 min/]],
  },
  {
    id: 'an event is open for a moment',
    facts: { oldestOpen: { eventId: buildEventId('github', '1'), ageMs: 5_000 } },
    expected: [],
  },
  {
    id: 'GitHub is away for one general on two nodes',
    facts: { members: [orchestrator, ...['gen', 'gen2'].map((name) => restingOn(name, 'github'))], waiting: WAITING },
    expected: [
      [
        'warning',
        'github',
        /^GitHub .*2026-12-01 12:00:00 UTC.*security-general on gen\b.*security-general on gen2.* 12 tasks.*2026-12-01 12:50:00 UTC/,
      ],
    ],
  },
  {
    id: 'a run waits for its general, and background work keeps failing',
    facts: {
      strandedRuns: ['mm-1'],
      failingWork: [{ level: 'warning', about: 'work', problem: 'fails', fix: 'Fix the cause.' }],
    },
    expected: [
      ['warning', 'work', /^fails/],
      ['warning', 'runs', /mm-1 has no job/],
    ],
  },
  ...[
    { isRequired: true, roles: ['general' as const], isShown: true },
    { isRequired: false, roles: ['general' as const], isShown: false },
    { isRequired: true, roles: ['orchestrator' as const], isShown: false },
  ].map(({ isRequired, roles, isShown }) => ({
    id: `only the ${roles} can ask GitHub, and credentials are ${isRequired ? 'required' : 'optional'}`,
    facts: {
      servesGitHub: true,
      routed: [],
      listed: [],
      revocations: { isRequired, digest: undefined },
      members: [...HEALTHY.members.filter((each) => each !== general), memberOf('asker', { roles, asksGitHub: true })],
    },
    expected: isShown ? [['warning', 'github', /permission lookups/] as const] : [],
  })),
  {
    id: 'tasks were given up',
    facts: { deadLetters: 3 },
    expected: [['warning', 'work', /^3 tasks .*dead/]],
  },
  {
    id: 'several things are wrong',
    facts: { unreadable: 1, webhookSecrets: 0 },
    expected: [
      ['error', 'ingest', /secret/],
      ['warning', 'log', /cannot read \d+ record/],
    ],
  },
];

for (const { id, facts, expected } of cases) {
  test(`operator / concerns / ${id}: ${expected.length === 0 ? 'nothing' : expected.map(([level, about]) => `${level} of ${about}`).join(', ')}`, async () => {
    const known = await loadKnownNodes(facts.members ?? HEALTHY.members, new MemoryDisk());
    const found = findConcerns({ ...HEALTHY, known, ...facts });
    assert.deepEqual(
      found.map(({ level, about }) => [level, about]),
      expected.map(([level, about]) => [level, about]),
    );
    for (const [i, concern] of found.entries()) {
      assert.match(concern.problem, expected[i]?.[2] ?? /^$/);
      assert.ok(concern.fix.length > 10, 'says how to fix it');
      assert.deepEqual(ConcernSchema.parse(concern), concern);
    }
  });
}

test('operator / concerns / a general that another org lends for the same route is not missing here', () => {
  const members = [memberOf('boss', { offers: ['security-general-at-globex'] })];
  const generals = ['security-general'];
  const routes = [
    { generals, orgs: ['self', 'globex'] },
    { generals: ['triage-general'], orgs: ['self', 'globex'] },
  ];
  assert.deepEqual(listLocallyRouted(routes, members), ['triage-general']);
  assert.deepEqual(listLocallyRouted([{ generals }], members), generals);
});

test('operator / concerns / an issuing key of another org needs a change of node.org, not a new credential', () => {
  const listFixes = (issuerOrg: string) =>
    findConcerns({ ...HEALTHY, credential: { org: 'acme', issuerOrg } }).map(({ fix }) => fix);
  assert.match(listFixes('globex').join(), /^Set `node\.org: globex`.*restart/);
  assert.match(listFixes('acme').join(), /^Start an issuer/);
});
