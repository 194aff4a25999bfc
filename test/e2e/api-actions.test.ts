import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { OPERATOR_API } from '../../protocols/api/operator-api.ts';
import { call } from '../support/http.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testNode } from './mesh.ts';

/** A test that shows the effect of an action or its refusal: its file below `test/`, and a part of its title. */
type Proof = readonly [file: string, title: string];

/** A string in place of a proof says why the action cannot concern that kind of worker. */
type Row =
  | { readonly general: Proof | string; readonly agent: Proof | string }
  | { readonly forBoth: readonly Proof[] }
  | { readonly concernsNoGeneral: Proof }
  | 'changes nothing';

const ACTIONS = 'host/actions.test.ts';
const STARTED: Proof = [ACTIONS, 'is started, cancelled and replayed'];
const LETTERS: Row = { forBoth: [[ACTIONS, 'is disabled, and its dead letters are dropped and retried']] };
const SUBMITTED: Proof = ['e2e/api-actions.test.ts', 'a submitted event is answered'];
const ONLY_QUESTIONS = 'A question always goes to a model, a service or a partner.';
const ONLY_FILES = 'A general that a file defines never starts a coding agent (T12).';
const BY_WEBHOOK = 'It records an event, like a webhook. Routes decide who gets it.';
const SCHEDULED: Row = { general: 'A scheduled task always goes to a coding agent.', agent: STARTED };
const SIGN_IN: Row = { concernsNoGeneral: ['contract/http-sign-in.test.ts', 'signing in or out ends the earlier'] };
const TOKENS: Row = { concernsNoGeneral: ['e2e/sign-in.test.ts', 'it holds at every orchestrator'] };
const INCIDENT_COMMAND: Row = {
  general: ['host/gitea/dashboard-incident-commands.test.ts', 'the commands of an incident open a revert and an issue'],
  agent: 'The general that investigates runs these commands itself.',
};

const ROWS: Readonly<Record<string, Row>> = {
  'POST /v1/sessions/order': {
    forBoth: [
      [ACTIONS, 'a built-in general is steered, paused and resumed'],
      [ACTIONS, 'a coding agent is suspended and resumed, and takes no message'],
      STARTED,
    ],
  },
  'POST /v1/replay': { forBoth: [STARTED] },
  'POST /v1/dlq/retry': LETTERS,
  'POST /v1/dlq/retry-all': LETTERS,
  'POST /v1/dlq/drop': LETTERS,
  'POST /v1/dlq/drop-all': LETTERS,
  'PUT /generals/{cluster}/{name}/status': LETTERS,
  'POST /v1/approvals/say': {
    general: ['e2e/node-tools.test.ts', 'an approved call is made once'],
    agent: [ACTIONS, 'the approved coding agent'],
  },
  'POST /v1/reviews/retry': {
    general: ['host/dashboard-reviews.test.ts', 'Retry now completes it'],
    agent: 'A coding agent reviews nothing.',
  },
  'POST /v1/schedule': SCHEDULED,
  'POST /schedule': SCHEDULED,
  'POST /v1/runs/want': {
    general: 'A requested run always goes to a coding agent.',
    agent: ['host/runs.test.ts', 'a task ends in a pushed branch'],
  },
  'POST /v1/ask': { general: STARTED, agent: ONLY_QUESTIONS },
  'POST /a2a': { general: ['e2e/a2a.test.ts', 'only an operator asks and cancels'], agent: ONLY_QUESTIONS },
  'POST /mcp': { concernsNoGeneral: ['contract/mcp.test.ts', 'an agent with a token uses the tools'] },
  'POST /v1/incidents/revert': INCIDENT_COMMAND,
  'POST /v1/incidents/issue': INCIDENT_COMMAND,
  'POST /v1/incidents/investigate': {
    general: ['host/gitea/thread-commands.test.ts', '`investigate` posts a second diagnosis'],
    agent: 'A coding agent investigates nothing.',
  },
  'POST /v1/definitions': { general: ['e2e/apply.test.ts', 'an applier applies and exports'], agent: ONLY_FILES },
  'POST /v1/generals/run': { general: ['e2e/trials.slow.test.ts', 'and started by hand'], agent: ONLY_FILES },
  'POST /v1/generals/try': {
    general: ['e2e/trials.slow.test.ts', 'tries instructions for a built-in general'],
    agent: 'A trial has no effects, and so no run.',
  },
  'POST /events': { general: SUBMITTED, agent: BY_WEBHOOK },
  'POST /distribute': { general: SUBMITTED, agent: BY_WEBHOOK },
  'POST /process': { general: SUBMITTED, agent: 'A caller on a connection gets one answer, and never a run.' },
  'POST /v1/lessons/forget': {
    concernsNoGeneral: [
      'unit/agents/repository/lessons/queries.test.ts',
      'one that an operator forgets stays forgotten',
    ],
  },
  'POST /v1/peers/forget': {
    concernsNoGeneral: ['e2e/health/absent-nodes.slow.test.ts', 'until they return or are forgotten'],
  },
  'POST /v1/tokens': TOKENS,
  'POST /v1/tokens/revoke': TOKENS,
  'POST /v1/session': SIGN_IN,
  'DELETE /v1/session': SIGN_IN,
  'POST /v1/session/link': { concernsNoGeneral: ['contract/http-sign-in.test.ts', 'a link gives a browser a token'] },
  'POST /enrol': { concernsNoGeneral: ['e2e/invites.test.ts', 'the issuer may take on another role at once'] },
  'POST /v1/routes/test': 'changes nothing',
  'POST /v1/runs/render': 'changes nothing',
  'POST /v1/definitions/plan': 'changes nothing',
  'POST /v1/audit/feed': 'changes nothing',
};

const GENERAL = 'triage-general';
const { mesh, end } = await testNode({ generals: [GENERAL] });
after(end);
mesh.startAll();
await mesh.waitUntilReady();
const { http } = await mesh.status(NODE);
const headers = { authorization: `Bearer ${mesh.token}`, 'content-type': 'application/json' };

test('e2e / actions / every action that a node serves has a row, and each row names tests that exist', async () => {
  const served = new Set(Object.values(OPERATOR_API).map(({ method, path }) => `${method} ${path}`));
  for (const url of Object.values(http)) {
    const { paths } = (await call(`${url}/docs/openapi.json`, { headers })).json();
    for (const [path, item] of Object.entries(Object(paths)))
      for (const method of Object.keys(Object(item))) served.add(`${method.toUpperCase()} ${path}`);
  }
  // A webhook reports what happened elsewhere, and is no action of a caller.
  const actions = [...served].filter((route) => !/^(GET|HEAD) |^POST (\/api)?\/webhook/.test(route));
  assert.deepEqual(actions.sort(), Object.keys(ROWS).sort());
  for (const [route, row] of Object.entries(ROWS)) {
    for (const [file, title] of listProofs(row)) {
      const source = await readFile(join(import.meta.dirname, '..', file), 'utf8');
      const titles = source.matchAll(/\b(?:test|it)\(\s*(['"`])(.+)\1,/g);
      assert.ok(
        titles.some(([, , each = '']) => each.includes(title)),
        `${route}: ${file} has no test "${title}"`,
      );
    }
  }
});

function listProofs(row: Row): readonly Proof[] {
  if (row === 'changes nothing') return [];
  return 'forBoth' in row ? row.forBoth : Object.values(row).filter((each) => typeof each !== 'string');
}

test('e2e / actions / a submitted event is answered by a general', async () => {
  const post = async (url: string, body: object) =>
    (await call(url, { method: 'POST', headers, body: JSON.stringify(body) })).json();
  const event = { type: 'issue_opened', repository: 'acme/app', user: 'ada', metadata: { title: 'Totals are wrong' } };
  for (const { event_id: id } of [
    await post(`${http.aggregator}/events`, event),
    await post(`${http.orchestrator}/distribute`, { event: { ...event, user: 'bob' }, llm_generals: [GENERAL] }),
  ]) {
    const isAnswered = async () => (await mesh.client(NODE).explain(String(id))).tasks.some(({ result }) => result);
    await waitFor('the answer', isAnswered);
  }
  const reply = await post(`${http.general}/process`, { event_type: event.type, data: event });
  assert.deepEqual([reply.general, reply.status], [GENERAL, 'processed']);
});
