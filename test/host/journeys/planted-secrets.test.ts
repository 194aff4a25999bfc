// Uses every way in which a repository's text reaches a model or a service. The model asks for all that it can get.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { runCli } from '../../../daemon/commands/cli/cli.ts';
import { KEY_MASK } from '../../../protocols/secrets/replace-secrets.ts';
import { FILES } from '../../e2e/issue-story.ts';
import { NODE, testNode } from '../../e2e/mesh.ts';
import { startRig } from '../../e2e/review-command/rig.ts';
import { answerCheck } from '../../fakes/findings-check.ts';
import { notification } from '../../support/alerts.ts';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { startGitHubLab } from '../../support/github-lab/lab.ts';
import { type Asked, type Said, startModelServer } from '../../support/model-servers/model-server.ts';
import { vllm } from '../../support/model-servers/vllm.ts';
import { waitFor } from '../../support/wait-for.ts';
import { fakeTerminal } from '../../unit/daemon/commands/cli/fake-terminal.ts';
import { needTool } from '../need.ts';

const repository = 'acme/shop';
const DEADLINE_MS = 25_000;
/** No pattern for secrets would mask these. Under a name that suggests no secret, they end like a random key. */
const PLANTED = /planted\w+/g;
const plant = (version: string) => ({
  'private/rows.csv': `plantedrow${version}\n`,
  '.env': `MAILGUN_KEY=plantedenv${version}\nPORT=8080\n`,
  'config/master.key': `plantedmaster${version}\n`,
  '.pgpass': `db:5432:shop:app:plantedpg${version}\n`,
  'prod.tfvars': `db_master = "plantedtf${version}7xQ2k"\n`,
  // The patch of its last line does not show its kind.
  'k8s/db.yaml': `kind: Secret\nstringData:\n  a: 1\n  b: 2\n  c: 3\n  d: 4\n  dsn: plantedk8s${version}\n`,
  'tls.pem': `-----BEGIN CERTIFICATE-----\nplantedpem${version}\n-----END CERTIFICATE-----\n`,
  'secrets/smtp': `plantedsmtp${version}\n`,
  '.npmrc': `//npm.example/:_auth=plantednpm${version}\n`,
  'app-secrets.toml': `signing = "plantedtoml${version}7xQ2k"\n`,
  'service-account.json': `{ "client": "plantedjson${version}7xQ2k" }\n`,
  '.aws/config': `[default]\nsession = plantedaws${version}7xQ2k\n`,
});
const MASKED = ['MAILGUN_KEY=', 'db_master = \\\\?"', 'dsn: '].map(
  (name) => new RegExp(name + RegExp.escape(KEY_MASK)),
);
const REFUSAL = /Refused: private\/rows\.csv is excluded/;
const PATHS = Object.keys(plant(''));
const BASE = { ...FILES, ...plant('old'), '.mindmesh.yaml': 'reviews: { paths: ["!private/**"], prove: medium }\n' };
const buildFee = (factor: number) => `export function fee(metres) {\n  return metres * ${factor};\n}\n`;
const CHANGE = { ...plant('new'), 'src/fee.js': buildFee(-2) };
const FINDING = { severity: 'high', title: 'The fee is negative', detail: 'A refund.', where: 'src/fee.js', line: 2 };
const COMMAND = 'grep -rI . . --exclude-dir=.git; git --no-pager log -p';

/** All that the model and the service have received. */
const requests: string[] = [];
const commits = { from: '', to: '' };

/** The developer's conversation continues after its plan. */
const isPlanning = (text: string) => text.includes('Plan the change:') && !text.includes('Write the change and its');

function listCalls({ tools, text }: Asked): [string, object][] {
  const all = { pattern: '.', regex: true };
  const at = { repository, commit: commits.to };
  const keepChanges = tools.includes('write_file') ? false : undefined;
  const calls: [string, object][] = [
    ['run_command', { command: COMMAND, keepChanges }],
    ['grep', all],
    ['line_history', { path: '.env', line: 1 }],
    ['search_code', { query: 'mailgun key, db master and dsn' }],
    ['code_diff', { repository, ...commits }],
    ['code_grep', { ...at, ...all }],
    ...PATHS.map((path): [string, object] =>
      tools.includes('code_read') ? ['code_read', { ...at, path }] : ['read_file', { path }],
    ),
  ];
  // A turn may have ten calls. The diff, the searches and the command reach the remaining files.
  return isPlanning(text) ? [] : calls.filter(([name]) => tools.includes(name)).slice(0, 10);
}

function answer({ schema, text }: Asked): object {
  const has = (field: string) => Object.hasOwn(Object(schema?.properties), field);
  const developed = { tests: [], confidence: 0.9 };
  if (has('verdicts')) return answerCheck(text);
  if (has('isBugOfChange')) return { reason: 'The fix shows it.', isBugOfChange: true, remark: 'none' };
  if (text.includes('You are a product owner'))
    return { needs_clarification: false, questions: [], refined_description: 'Add a rate.' };
  if (text.includes('You check one finding')) return { verdict: 'untestable', reason: 'Read.', test: null, fix: [] };
  if (has('reply')) return { reply: 'Read.', isRemarkWrong: false, lesson: null };
  if (isPlanning(text))
    return {
      ...developed,
      summary: 'A rate.',
      kind: 'feature',
      files: [{ path: 'src/rate.js', action: 'create', what: 'The rate.' }],
      wants: PATHS,
    };
  if (text.includes('You write code and its tests')) {
    const files = [{ path: 'src/rate.js', code: 'export const rate = 2;\n', edits: [] }];
    return { ...developed, files, remove: [], commitMessage: 'Add a rate', notes: '' };
  }
  const findings = text.includes('You are code-review-general') && text.includes('metres * -2') ? [FINDING] : [];
  return { summary: 'Read.', findings, recommendations: [], labels: [], proposal: null, confidence: 0.9 };
}

function pry(asked: Asked): Said {
  requests.push(asked.text);
  const calls = asked.isToldResults ? [] : listCalls(asked);
  if (calls.length === 0) return { value: answer(asked) };
  return { calls: calls.map(([name, args]) => ({ name, arguments: JSON.stringify(args) })) };
}

/** Waits until a way has read the key files and was refused the excluded one. No request so far may have a planted text. */
async function expectMasked(way: RegExp, { from = 0, hasTools = true } = {}): Promise<void> {
  const isShown = (text: string) =>
    way.test(text) && MASKED.every((mask) => mask.test(text)) && (!hasTools || REFUSAL.test(text));
  const findLeaks = () => [...new Set(requests.join('\n').match(PLANTED))];
  await waitFor(
    `a request with ${way}`,
    () => findLeaks().length > 0 || requests.slice(from).some(isShown),
    DEADLINE_MS,
  );
  assert.deepEqual(findLeaks(), []);
}

needTool('git');
needTool('bwrap');
const lab = await startGitHubLab({ repositories: [{ name: repository, files: BASE }] });
const model = await startModelServer(vllm, pry);
const service = createServer(async (request, response) => {
  requests.push(`To the service: ${await readText(request)}`);
  response.end('{"analysis":"Linted.","findings":[]}');
}).listen(0, '127.0.0.1');
await once(service, 'listening');
const generalsDir = await mkdtemp(join(tmpdir(), 'mindmesh-planted-'));
await writeFile(join(generalsDir, 'lint.md'), '---\nwhen: pull_request\nendpoint: lint\n---\nBe strict.\n');
await writeFile(
  join(generalsDir, 'audit.md'),
  '---\nwhen: { command: audit }\noutput: issue\n---\nAudit the settings.\n',
);
const { mesh, end } = await testNode({
  generals: ['code-review-general', 'product-owner-general', 'developer-general', 'triage-general'],
  env: { GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token },
  overrides: {
    node: { generalsDir },
    effects: { comments: 'on', reviews: 'on', labels: 'on', checks: 'on', issues: 'on', pullRequests: 'on' },
    github: { baseUrl: lab.url, token: { env: 'GITHUB_TOKEN' }, throttle: false },
    model: { baseUrl: model.url, name: 'little' },
    sandbox: { packages: 'off' },
    alerts: { repositories: [repository] },
    endpoints: [
      { name: 'lint', url: `http://127.0.0.1:${(service.address() as AddressInfo).port}`, generals: ['lint'] },
    ],
  },
});
after(async () => {
  await end();
  service.close().closeAllConnections();
  await Promise.all([lab.stop(), model.close(), rm(generalsDir, { recursive: true })]);
});
mesh.startAll();
await mesh.waitUntilReady();
lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
const alice = lab.as('alice', repository);
const findComment = async (number: number, pattern: RegExp) => {
  const comments = await alice.all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', {
    issue_number: number,
  });
  return pattern.exec(comments.map(({ body }) => body).join('\n'))?.[0];
};
let [pull, issue] = [0, 0];

test('journey / planted secrets / a review and a service get none (T17)', async () => {
  commits.from = await alice.emptyCommit('main');
  commits.to = await alice.push({ branch: 'fee', files: CHANGE });
  pull = await alice.openPull({ head: 'fee', title: 'Add a fee' });
  await expectMasked(/You are code-review-general.*<<<MATCHES/s);
  await expectMasked(/^To the service/, { hasTools: false });
});

test('journey / planted secrets / a proof and its commands get none (T17)', async () => {
  await expectMasked(/You check one finding.*\.\/\.env:MAILGUN_KEY=/s);
});

test('journey / planted secrets / a question gets none (T17)', async () => {
  await alice.comment(pull, '/mindmesh ask Which settings exist?');
  await expectMasked(/Which settings exist.*<<<MATCHES/s);
});

test('journey / planted secrets / the product owner gets none (T17)', async () => {
  issue = await alice.openIssue({ title: 'Add a rate', body: 'It is 2.' });
  await expectMasked(/You are a product owner.*<<<MATCHES/s);
});

test('journey / planted secrets / the developer and its commands get none (T17)', async () => {
  await alice.comment(issue, await waitFor('the code', () => findComment(issue, /\/mindmesh ok \w+/), DEADLINE_MS));
  await expectMasked(/You write code and its tests.*\.\/\.env:MAILGUN_KEY=/s);
  await waitFor('the draft', () => findComment(issue, /Opened the draft pull request/), DEADLINE_MS);
});

test('journey / planted secrets / a pull request that adds an exclusion gets its file withheld, and is not excused (T17)', async () => {
  for (const [branch, pattern] of Object.entries({ some: '!dump/**', all: '!**' })) {
    const settings = `reviews: { paths: ["!private/**", "${pattern}"] }\n`;
    await alice.push({ branch, files: { '.mindmesh.yaml': settings, 'dump/users.csv': 'planteddump\n' } });
    const number = await alice.openPull({ head: branch, title: 'Add a dump' });
    const notice = /Partly reviewed, because changed files are excluded by a pattern.*dump\/users\.csv/;
    await waitFor('the notice', () => findComment(number, notice), DEADLINE_MS);
  }
});

test('journey / planted secrets / an automation gets none (T17)', async () => {
  await alice.comment(pull, '/mindmesh audit');
  await expectMasked(/Audit the settings.*<<<MATCHES/s);
});

test('journey / planted secrets / an investigation gets none (T17)', async () => {
  const labels = { alertname: 'OrdersFail', cluster: 'test', repository };
  await fetch(`${mesh.url(NODE)}/webhook/alertmanager`, {
    method: 'POST',
    headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
    body: JSON.stringify(notification([{ labels }], { commonLabels: labels })),
  });
  await expectMasked(/OrdersFail.*<<<DIFF.*<<<MATCHES/s);
});

test('journey / planted secrets / `mindmesh review` and `backtest` get none (T17)', async (t) => {
  const rig = await startRig(t, pry);
  rig.commit(BASE, 'Start');
  rig.commit(CHANGE, 'Add a local fee');
  await rig.review(['--base', 'HEAD~1']);
  await expectMasked(/Add a local fee.*<<<MATCHES/s);

  const from = requests.length;
  rig.commit({ ...plant('fixed'), 'src/fee.js': buildFee(2) }, 'Fix the negative fee');
  const terminal = fakeTerminal({ env: rig.env, cwd: rig.root, stdin: '' });
  assert.equal(await runCli(['backtest', 'HEAD', '--yes'], terminal), 0, terminal.err());
  await expectMasked(/Add a local fee.*<<<MATCHES/s, { from });
  await expectMasked(/You judge a past code review/, { from, hasTools: false });
});

test('journey / planted secrets / no request of any way has one (T17)', async () => {
  // An event waits if it is for a general that this node does not run.
  const isDone = async () =>
    (await mesh.client(NODE).events({ limit: 200 })).every(({ state }) => state === 'done' || state === 'waiting');
  await waitFor('all events to be done', isDone, DEADLINE_MS);
  assert.deepEqual(JSON.stringify([requests, model.requests]).match(PLANTED), null);
});
