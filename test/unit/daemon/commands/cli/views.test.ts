import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse, parseAllDocuments } from 'yaml';
import { SUMMARY_SLOT } from '../../../../../agents/review/queries/history.ts';
import { configRendering, keyRendering } from '../../../../../daemon/commands/cli/commands/config/config-view.ts';
import { configValidationRendering } from '../../../../../daemon/commands/cli/commands/config/validate-view.ts';
import { verifiedRendering } from '../../../../../daemon/commands/cli/commands/generals/audit-verify-view.ts';
import { auditRendering } from '../../../../../daemon/commands/cli/commands/generals/audit-view.ts';
import { effectsRendering } from '../../../../../daemon/commands/cli/commands/generals/effects-view.ts';
import { evaluationRendering } from '../../../../../daemon/commands/cli/commands/generals/eval-view.ts';
import { generalsRendering } from '../../../../../daemon/commands/cli/commands/generals/generals-view.ts';
import { newGeneralRendering } from '../../../../../daemon/commands/cli/commands/generals/new-view.ts';
import {
  backupRendering,
  restoreRendering,
} from '../../../../../daemon/commands/cli/commands/maintenance/backup-view.ts';
import { checkRendering } from '../../../../../daemon/commands/cli/commands/maintenance/check-view.ts';
import { keygenRendering } from '../../../../../daemon/commands/cli/commands/maintenance/keygen-view.ts';
import { versionRendering } from '../../../../../daemon/commands/cli/commands/maintenance/version.ts';
import { peersRendering } from '../../../../../daemon/commands/cli/commands/node/peers-view.ts';
import { pingRendering } from '../../../../../daemon/commands/cli/commands/node/ping-view.ts';
import { repositoriesRendering } from '../../../../../daemon/commands/cli/commands/node/repositories-view.ts';
import { orgNodesRendering } from '../../../../../daemon/commands/cli/commands/org/nodes-view.ts';
import {
  approvalRendering,
  approvalsRendering,
} from '../../../../../daemon/commands/cli/commands/people/approvals-view.ts';
import {
  newTokenRendering,
  revokedRendering,
  tokensRendering,
} from '../../../../../daemon/commands/cli/commands/people/tokens-view.ts';
import { locksRendering } from '../../../../../daemon/commands/cli/commands/runs/locks-view.ts';
import { runPreviewRendering } from '../../../../../daemon/commands/cli/commands/runs/rendered-view.ts';
import { runRequestedRendering, runsRendering } from '../../../../../daemon/commands/cli/commands/runs/runs-view.ts';
import {
  changeRendering,
  deadLetterRendering,
  deadLettersRendering,
} from '../../../../../daemon/commands/cli/commands/work/dlq-view.ts';
import { emittedRendering } from '../../../../../daemon/commands/cli/commands/work/emit-view.ts';
import { formatEvent } from '../../../../../daemon/commands/cli/commands/work/events-tail.ts';
import { eventsRendering } from '../../../../../daemon/commands/cli/commands/work/events-view.ts';
import { explainRendering } from '../../../../../daemon/commands/cli/commands/work/explain/event-view.ts';
import { replayedRendering } from '../../../../../daemon/commands/cli/commands/work/replay-view.ts';
import { routeTestRendering } from '../../../../../daemon/commands/cli/commands/work/routes-test-view.ts';
import { routesRendering } from '../../../../../daemon/commands/cli/commands/work/routes-view.ts';
import { tasksRendering } from '../../../../../daemon/commands/cli/commands/work/tasks-view.ts';
import { COLOURS, PLAIN } from '../../../../../daemon/commands/cli/output/paint.ts';
import { render, toYaml } from '../../../../../daemon/commands/cli/output/render.ts';
import type { Display, Format, Rendering } from '../../../../../daemon/commands/cli/output/rendering.ts';
import {
  orderedRendering,
  sessionRendering,
  sessionsRendering,
} from '../../../../../daemon/commands/cli/views/sessions.ts';
import { statusRendering } from '../../../../../daemon/commands/cli/views/status.ts';
import { usageRendering } from '../../../../../daemon/commands/cli/views/usage.ts';
import type { EvalCaseView } from '../../../../../protocols/api/eval.ts';
import type { PeerView } from '../../../../../protocols/api/operator.ts';
import { buildEventId, buildSlotId, generalOfSlot } from '../../../../../protocols/ids.ts';
import { VERIFIED, VERIFIED_RANGE } from './fixture-audit.ts';
import { APPROVALS, SESSION, SESSIONS, TOKENS } from './fixture-people.ts';
import {
  EVENT,
  EVENTS,
  EXPLAIN,
  EXPLAIN_MODEL,
  EXPLAIN_NEW,
  EXPLAIN_NOBODYS,
  GENERALS,
  NOW,
  PEERS,
  PINGS,
  REPOSITORIES,
  REVIEWERS,
  ROUTE_TEST,
  ROUTES,
  STATUS,
  WELL,
} from './fixture-views.ts';
import {
  AUDIT,
  DEAD,
  DEAD_LETTERS,
  DRY_REPLAY,
  EFFECTS,
  EXPLAIN_WORK,
  LOCKS,
  REPLAY,
  RUN_RENDERED,
  RUN_WANTED,
  RUNS,
  TASKS,
  USAGE,
} from './fixture-work.ts';
import { assertGolden, assertOptionalGolden } from './golden.ts';

const HOOK = 'http://127.0.0.1:8086/webhook/github';
const LOOK: Omit<Display, 'wide'> = { paint: PLAIN, width: undefined, now: NOW };

const ABOUT_BACKUP = {
  node: 'aggregator',
  peer: REVIEWERS,
  org: 'acme',
  version: '0.1.0',
  madeAt: NOW,
  logs: 3,
  records: 1_234,
};

/** The first node has a valid one, the next lacks a role, and the last has none. */
const withCredential = (view: PeerView, i: number): PeerView => {
  const known = { id: '0b0e4d8c-8c3a-4a57-9df0-1f6f0a1c2b3d', endsAt: NOW + 3_600_000 };
  const credentials = [known, { ...known, problem: 'it lacks the role general' }];
  return { ...view, credential: credentials[i] ?? { problem: 'it has none' } };
};

/** Every command that prints a view, with a view of every turn it can take. */
const EVALUATED: readonly EvalCaseView[] = [
  {
    id: 'leaked',
    passed: true,
    problems: [],
    engine: 'model',
    promptTokens: 900,
    completionTokens: 100,
    costUsd: 0.0021,
  },
  {
    id: 'slow',
    passed: false,
    problems: ['sets no label, not one of bug'],
    engine: 'offline-rules',
    promptTokens: 0,
    completionTokens: 0,
    costUsd: 0,
  },
];

const SHOWN: Readonly<Record<string, (format: Format) => Promise<string>>> = {
  status: shown(statusRendering, STATUS),
  'status-well': shown(statusRendering, WELL),
  peers: shown(peersRendering, PEERS),
  repositories: shown(repositoriesRendering, REPOSITORIES),
  'repositories-none': shown(repositoriesRendering, { repositories: [], unnamed: 0, cut: false }),
  'org-nodes': shown(orgNodesRendering, PEERS.map(withCredential)),
  'org-nodes-unknown': shown(orgNodesRendering, PEERS),
  ping: shown(pingRendering, PINGS),
  generals: shown(generalsRendering, GENERALS),
  routes: shown(routesRendering, ROUTES),
  'routes-test': shown(routeTestRendering, ROUTE_TEST),
  events: shown(eventsRendering, EVENTS),
  'events-none': shown(eventsRendering, []),
  explain: shown(explainRendering, EXPLAIN),
  'explain-model': shown(explainRendering, EXPLAIN_MODEL),
  'explain-new': shown(explainRendering, EXPLAIN_NEW),
  'explain-nobodys': shown(explainRendering, EXPLAIN_NOBODYS),
  'explain-work': shown(explainRendering, EXPLAIN_WORK),
  tasks: shown(tasksRendering, TASKS),
  runs: shown(runsRendering, RUNS),
  'run-wanted': shown(runRequestedRendering, RUN_WANTED),
  'run-rendered': shown(runPreviewRendering, RUN_RENDERED),
  locks: shown(locksRendering, LOCKS),
  'locks-none': shown(locksRendering, []),
  audit: shown(auditRendering, AUDIT),
  'audit-verify': shown(verifiedRendering, VERIFIED),
  'audit-verify-range': shown(verifiedRendering, VERIFIED_RANGE),
  effects: shown(effectsRendering, EFFECTS),
  usage: shown(usageRendering, USAGE),
  'usage-none': shown(usageRendering, { ...USAGE, by: 'day', lines: [] }),
  'dlq-ls': shown(deadLettersRendering, DEAD_LETTERS),
  'dlq-show': shown(deadLetterRendering, DEAD),
  'dlq-retry': shown(changeRendering('retried'), { eventId: EVENT, slots: [buildSlotId('triage-general')] }),
  'dlq-drop': shown(changeRendering('dropped'), { eventId: EVENT, slots: [buildSlotId('triage-general')] }),
  'sessions-ls': shown(sessionsRendering, SESSIONS),
  'sessions-show': shown(sessionRendering, SESSION),
  'sessions-pause': shown(orderedRendering, { order: 'pause', eventId: EVENT, slots: [buildSlotId('triage-general')] }),
  'runs-suspend': shown(orderedRendering, {
    order: 'pause',
    eventId: EVENT,
    slots: [buildSlotId('developer-general')],
    withRuns: [buildSlotId('developer-general')],
  }),
  'sessions-steer': shown(orderedRendering, { order: 'steer', eventId: EVENT, slots: [buildSlotId('triage-general')] }),
  'approvals-ls': shown(approvalsRendering, APPROVALS),
  'approvals-approve': shown(approvalRendering, {
    subject: 'acme/api#7',
    textHash: '1f0c9a2b'.repeat(8),
    state: 'approved',
    what: 'development of issue #7',
    at: NOW,
    by: 'ada',
  }),
  replay: shown(replayedRendering, REPLAY),
  'replay-dry-run': shown(replayedRendering, DRY_REPLAY),
  emit: shown(emittedRendering, { url: HOOK, status: 202, delivery: 'd', message: 'accepted', event_id: EVENT }),
  'emit-twice': shown(emittedRendering, {
    url: HOOK,
    status: 200,
    delivery: 'd',
    message: 'accepted',
    event_id: EVENT,
    duplicate: true,
  }),
  'emit-ignored': shown(emittedRendering, {
    url: HOOK,
    status: 204,
    delivery: 'd',
    message: 'ignored: not a supported event',
  }),
  'generals-eval': shown(evaluationRendering, [
    { general: 'security-general', passed: 1, passMark: 0.9, ok: true, cases: EVALUATED.slice(0, 1) },
    { general: 'triage-general', passed: 0, passMark: 0.9, ok: false, cases: EVALUATED.slice(1) },
  ]),
  'generals-new': shown(newGeneralRendering, {
    name: 'billing-general',
    dir: '/etc/mindmesh/generals',
    files: ['/etc/mindmesh/generals/billing-general/manifest.json'],
    specialisation: 'billing',
  }),
  'token-create': shown(newTokenRendering, { ...TOKENS[0], token: 'a-new-token' }),
  'token-list': shown(tokensRendering, TOKENS),
  'token-revoke': shown(revokedRendering, TOKENS[0]),
  keygen: shown(keygenRendering, { peer: REVIEWERS, file: '/var/lib/mindmesh/node.key', created: true, port: 7999 }),
  backup: shown(backupRendering, {
    ...ABOUT_BACKUP,
    file: '/b.gz',
    bytes: 123_456,
    sha256: 'abc',
    key: true,
    encrypted: true,
    files: [
      { kind: 'issuing-key', name: 'issuer.json' },
      { kind: 'tokens', name: 'tokens.json' },
    ],
  }),
  restore: shown(restoreRendering, { ...ABOUT_BACKUP, dataDir: '/d', key: true, keyFile: '/d/node.key' }),
  'restore-stranger': shown(restoreRendering, { ...ABOUT_BACKUP, dataDir: '/d', key: false }),
  'check-rebuilt': shown(checkRendering, {
    dataDir: '/d',
    logs: 2,
    records: 40,
    heads: 9,
    problems: [],
    behind: [],
    rebuilt: 40,
  }),
  check: shown(checkRendering, { dataDir: '/d', logs: 2, records: 40, heads: 9, problems: [], behind: [] }),
  'check-damaged': shown(checkRendering, {
    dataDir: '/d',
    logs: 2,
    records: 40,
    heads: 9,
    problems: [{ log: 'x/y', problem: 'record 7 is missing' }],
    behind: ['x/z'],
  }),
  'config-view': shown(configRendering, [
    { key: 'node.org', value: 'acme', source: 'mindmesh.yaml:2' },
    { key: 'mesh.port', value: 7946, source: 'default' },
    { key: 'node.roles', value: ['aggregator', 'general'], source: '--role' },
    { key: 'mesh.peers', value: [], source: 'default' },
    { key: 'model.apiKey', value: { env: 'OPENAI_API_KEY' }, source: '$OPENAI_API_KEY' },
  ]),
  'config-explain': shown(keyRendering, {
    key: 'mesh.port',
    help: 'TCP port for peers; 0 takes a free one.',
    takes: 'port',
    default: 7946,
    value: 7000,
    source: 'mindmesh.yaml:9',
    flags: ['--mesh-port PORT'],
    variables: ['MINDMESH_MESH_LISTEN_PORT'],
  }),
  'config-validate': shown(configValidationRendering, {
    valid: true,
    file: '/etc/mm.yaml',
    name: 'n',
    org: 'acme',
    cluster: 'prod-us',
    roles: ['general'],
  }),
  version: shown(versionRendering, { version: '0.1.0', node: '26.10.0' }),
  'events-tail': async (format) => {
    const lines = EVENTS.map((event) => formatEvent(event, format, { ...LOOK, wide: format === 'wide' }));
    return (await Promise.all(lines)).join('');
  },
};

function shown<T>(rendering: Rendering<T>, view: T): (format: Format) => Promise<string> {
  return (format) => render(view, format, rendering, LOOK);
}

for (const [name, show] of Object.entries(SHOWN)) {
  test(`cli / views / ${name} matches its golden files in each format`, async () => {
    for (const format of ['table', 'json', 'name'] as const) assertGolden(`${name}.${format}.txt`, await show(format));
    const wide = await show('wide');
    assertOptionalGolden(`${name}.wide.txt`, wide === (await show('table')) ? undefined : wide);
    const json = await show('json');
    const documents = name === 'events-tail' ? json.trimEnd().split('\n') : [json];
    assert.deepEqual(
      parseAllDocuments(await show('yaml')).map((each) => each.toJS()),
      documents.map((each) => JSON.parse(each)),
    );
  });
}

test('cli / views / YAML has block style, unfolded lines, no aliases, and quotes only where they are needed', async () => {
  const shared = { id: 'github:1' };
  const long = 'word '.repeat(30).trim();
  const view = {
    texts: ['acme/api#7', '', '7', 'true', 'a: b', long, 'one\ntwo'],
    others: { count: 7, isDone: true, none: null, absent: undefined, list: [], map: {} },
    twice: [shared, shared],
  };
  const lines = [
    'texts:',
    '  - acme/api#7',
    '  - ""',
    '  - "7"',
    '  - "true"',
    '  - "a: b"',
    `  - ${long}`,
    '  - |-',
    '    one',
    '    two',
    'others:',
    '  count: 7',
    '  isDone: true',
    '  none: null',
    '  list: []',
    '  map: {}',
    'twice:',
    '  - id: github:1',
    '  - id: github:1',
  ];
  assert.equal(await toYaml(view), `${lines.join('\n')}\n`);
});

test('cli / views / on a terminal a view is coloured and cut to the window, and says the same', () => {
  const text = explainRendering.table(EXPLAIN, { ...LOOK, paint: COLOURS, width: 80, wide: false });
  assertGolden('explain.terminal.txt', text);
  // biome-ignore lint/suspicious/noControlCharactersInRegex: colours are what is taken away
  const plain = text.replace(/\u001b\[\d+m/g, '');
  assert.ok(plain.includes('workflow changed'));
});

test('cli / views / a table fits a narrow window', () => {
  const text = generalsRendering.table(GENERALS, { ...LOOK, width: 72, wide: false });
  for (const line of text.trimEnd().split('\n')) assert.ok([...line].length <= 72, line);
});

test('cli / views / in a window ids are as short as tells them apart, and events fit 80 columns', () => {
  const [first] = EVENTS;
  assert.ok(first);
  const ids = ['0badcafe-1111-aaaaaaaa', '0badcafe-2222-aaaaaaaa', '0badcafe-2222-bbbbbbbb'];
  const events = ids.map((id) => ({
    ...first,
    eventId: buildEventId('github', id),
    subject: 'acme/a-long-name#12345',
  }));
  const text = eventsRendering.table(events, { ...LOOK, width: 80, wide: false });
  const lines = text.trimEnd().split('\n');
  for (const line of lines) assert.ok(line.length <= 80, line);
  assert.deepEqual(
    lines.slice(1).map((line) => line.split(' ').at(-1)),
    ['1-aaaaaaaa', '2-aaaaaaaa', '2-bbbbbbbb'],
  );
  const whole = eventsRendering.table(events, { ...LOOK, width: 80, wide: true });
  assert.ok(whole.includes('github:0badcafe-1111-aaaaaaaa'));
});

test('cli / views / what others wrote cannot steer the terminal', () => {
  const evil = 'a\u001b]0;title\u0007\u001b[2J\u202eb\nc';
  const view = { ...EXPLAIN, title: evil, subject: evil, actor: evil };
  const text = explainRendering.table(view, { ...LOOK, wide: true });
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what must not be there
  assert.doesNotMatch(text, /[\u0000-\u0009\u000b-\u001f\u202e]/);
  const lines = eventsRendering.table([{ ...EVENTS[0], subject: evil } as (typeof EVENTS)[0] & object], {
    ...LOOK,
    wide: false,
  });
  assert.equal(lines.trimEnd().split('\n').length, 2);
});

test('cli / views / JSON and YAML escape what a terminal would obey, and keep the value', async () => {
  const view = { 'k\u202e': ['a\u202eb', 'c\u009b2J', `${'long line '.repeat(9)}\n\u2066two\n`, 'plain'] };
  const rendering: Rendering<typeof view> = { table: () => '', names: () => [] };
  for (const format of ['json', 'yaml'] as const) {
    const text = await render(view, format, rendering, { paint: PLAIN, width: undefined, now: 0 });
    assert.match(text, /^[\n -~]+$/);
    assert.deepEqual(parse(text), view);
  }
});

test('cli / views / only the open findings of an event are shown by severity', () => {
  const counts = { findings: { critical: 1, high: 2, low: 2 }, fixed: { high: 2 }, resolved: { low: 1 } };
  const events = EVENTS.map((line) => ({ ...line, ...counts }));
  assert.match(eventsRendering.table(events, { ...LOOK, wide: true }), / 1 critical, 1 low, 2 fixed, 1 resolved /);
});

test('cli / views / usage explains the verification of findings where it is listed as a general', () => {
  const render = (name: string) =>
    usageRendering.table({ ...USAGE, by: 'general', lines: [{ ...USAGE.total, name }] }, { ...LOOK, wide: false });
  assert.match(render(generalOfSlot(SUMMARY_SLOT)), /is not a general: it verifies findings/);
  assert.doesNotMatch(render('review-general'), /is not a general/);
});

test('cli / views / an expired credential is not green', () => {
  const paint = { ...PLAIN, green: (text: string) => `green ${text}` };
  const render = (now: number) =>
    orgNodesRendering.table(PEERS.map(withCredential), { ...LOOK, wide: false, paint, now });
  assert.match(render(NOW), /green valid until/);
  assert.match(render(NOW + 3_600_000), /(?<!green )expired at/);
});
