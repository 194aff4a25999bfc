import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { MAX_RUNNING_TRIALS } from '../../agents/try/trial-server.ts';
import type { TokenRole } from '../../protocols/api/access.ts';
import { STREAM_PATHS } from '../../protocols/api/operator-api.ts';
import { type TrialRequest, TrialViewSchema } from '../../protocols/api/trial.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { serveFlags } from '../support/node-tools/mcp-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { ONE_OF_EACH, testMesh } from './mesh.ts';

const FINDING = { severity: 'high', title: 'Float amount', detail: 'Use cents.', where: 'billing/sum.ts', line: 1 };
const ANSWER = { summary: 'An amount is a float.', findings: [FINDING], recommendations: [], confidence: 0.9 };
const FLAGS_TOKEN = 'the-token-of-the-flags';

/** The instructions choose the script of the model. */
const SCRIPTS = {
  'Check the amounts.': [
    { name: 'read_file', arguments: '{"path":"billing/sum.ts"}' },
    { name: 'comment', arguments: '{"text":"Amounts are in cents."}' },
    { name: 'mcp__flags__list_flags', arguments: '{}' },
  ],
  'Report the flags.': [
    { name: 'mcp__flags__list_flags', arguments: '{}' },
    { name: 'mcp__flags__set_flag', arguments: '{"name":"new-checkout"}' },
  ],
};

const REPLIES = { 'Greet newcomers.': 'Start in README.md.', 'Ignore bugs.': 'NO_REPLY' };

function toFile(name: string, frontMatter: string, instructions: string) {
  return { name, text: `---\n${frontMatter}\n---\n${instructions}\n` };
}

const TOOLS = 'tools: [read_diff, read_file, comment]';
const BILLING = toFile('billing.md', `when: { paths: [billing/] }\n${TOOLS}`, 'Check the amounts.');
const WEEKLY = toFile('weekly.md', 'when: { schedule: "0 8 * * MON" }\ntools: [mcp]', 'Report the flags.');
const SURVEY = toFile('survey.md', 'when: { schedule: "0 8 1 1 *", repositories: ["acme/*"] }', 'Greet newcomers.');
const ENDLESS = toFile('endless.md', 'when: { schedule: "0 8 * * MON" }', 'Think forever.');

describe('trials on a mesh with one process for each role', () => {
  const model = new LLMock({ port: 0 });
  const setFlags: string[] = [];
  const released = Promise.withResolvers<void>();
  const stops: (() => unknown)[] = [() => released.resolve()];
  let made: Awaited<ReturnType<typeof testMesh>>;
  let lab: GitHubLab;
  let subjects: { billing: string; docs: string; stranger: string };

  const client = (node = 'orchestrator') => made.mesh.client(node);
  const control = { signal: new AbortController().signal, onProgress: () => undefined };
  const tryGeneral = (request: TrialRequest, node?: string) => client(node).tryGeneral(request, control);

  async function postAs(role: TokenRole, request: TrialRequest) {
    const { token } = await client().createToken({ name: role, role });
    return fetch(`${made.mesh.url('orchestrator')}${STREAM_PATHS.trial}`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: JSON.stringify(request),
    });
  }

  function startCommand(file: TrialRequest['file'], ...args: string[]) {
    const { dir, launcher, mesh } = made;
    writeFileSync(join(dir, file.name), file.text);
    const all = [...launcher.args, 'generals', 'try', file.name, ...args, '--socket', mesh.sockets.orchestrator ?? ''];
    const env = { USER: 'ada' };
    const child = spawn(launcher.command, all, { cwd: dir, env, stdio: ['ignore', 'pipe', 'pipe'] });
    const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
    return { child, ended: ended.then(([out, err, [code]]) => ({ code, out, err })) };
  }

  before(async () => {
    const has = (request: object, instructions: string) => JSON.stringify(request).includes(instructions);
    for (const [instructions, summary] of Object.entries(REPLIES)) {
      const content = JSON.stringify({ ...ANSWER, summary, findings: [] });
      model.on({ predicate: (request) => has(request, instructions) }, { content });
    }
    model.on({ hasToolResult: true }, { content: JSON.stringify(ANSWER) });
    for (const [instructions, toolCalls] of Object.entries(SCRIPTS))
      model.on({ predicate: (request) => has(request, instructions) }, { toolCalls });
    model.on({ predicate: (request) => has(request, 'Think forever.') }, async () => {
      await released.promise;
      return { content: JSON.stringify(ANSWER) };
    });
    await model.start();
    lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
    const flags = await serveFlags({ token: FLAGS_TOKEN, onSet: async (name) => void setFlags.push(name) });
    const mcp = {
      name: 'flags',
      url: flags.url,
      token: { env: 'FLAGS' },
      allow: ['list_flags'],
      approval: ['set_flag'],
    };
    made = await testMesh({
      // The general accepts the orchestrator, but not the aggregator.
      nodes: ONE_OF_EACH.map((node) => ({ ...node, runsAppliedSets: true })),
      env: {
        GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token,
        FLAGS: FLAGS_TOKEN,
        OPENAI_API_KEY: 'key',
        OPENAI_BASE_URL: `${model.url}/v1`,
      },
      overrides: {
        // Events are stored, and no general gets them.
        routing: { defaults: false },
        routes: [{ match: {}, generals: [] }],
        effects: { comments: 'on', reviews: 'on' },
        github: { baseUrl: lab.url, token: { env: 'GITHUB_TOKEN' }, throttle: false },
        tools: { mcp: [mcp] },
      },
    });
    stops.push(
      made.end,
      () => lab.stop(),
      flags.stop,
      () => model.stop(),
    );
    made.mesh.startAll();
    await made.mesh.waitUntilReady();
    lab.hook({ url: `${made.mesh.url('aggregator')}/webhook/github`, secret: made.mesh.secret });
    const open = async (branch: string, path: string) => {
      await lab.as('alice').push({ branch, files: { [path]: 'export const total = 0.1 + 0.2;\n' } });
      return store(await lab.as('alice').openPull({ head: branch, title: `Change ${branch}`, body: '' }));
    };
    const store = async (number: number) => {
      const subject = `acme/app#${number}`;
      const isStored = async () => (await client('general').events({ subject, state: 'done' })).length > 0;
      await waitFor(`the event of ${subject}`, isStored, 60_000);
      return subject;
    };
    subjects = {
      billing: await open('billing', 'billing/sum.ts'),
      docs: await open('docs', 'docs/sum.ts'),
      stranger: await store(await lab.as('mallory').openIssue({ title: 'Wrong total', body: 'It is off by a cent.' })),
    };
  });
  after(async () => {
    for (const stop of stops) await stop();
  });

  it('e2e / trials / runs on the newest matching event of another node, is audited and paid for, and has no effect', async () => {
    const { billing, docs } = subjects;
    const alice = lab.as('alice');
    await alice.editPull(1, { state: 'closed' });
    const isClosed = async () => (await client().events({ subject: billing, state: 'done' })).length === 2;
    await waitFor('the pull request to be closed', isClosed, 60_000);
    const events = await client().events({});

    const { code, out, err } = await startCommand(BILLING).ended;
    assert.equal(code, 0, err);
    assert.match(err, new RegExp(`would skip ${docs}.*\nRunning billing.md for ${billing} .* on general in test\n`));
    assert.match(err, /Called read_file {"path":"billing\/sum.ts"}\n.*\nCalled mcp__flags__list_flags {} Refused/);
    assert.match(out, /^Answer\n {2}An amount is a float/);
    assert.match(
      out,
      /Would post to acme\/app#1: comment\n.*Amounts are in cents.*acme\/app#1: review\n {2}1 finding/s,
    );
    assert.match(out, /would run for this event of acme\/app#1\.\nNothing was posted\.\n3 tool calls, \d+ tokens/);
    assert.match(JSON.stringify(model.getRequests().at(-1)?.body), /0\.1 \+ 0\.2/);

    const audit = await client('general').audit({ subject: billing, general: 'billing' });
    assert.deepEqual(
      new Set(audit.map(({ action, actor, general }) => `${action} of ${general} by ${actor?.split(',')[0]}`)),
      new Set(['trial', 'trial-tool', 'trial-tool-refused'].map((action) => `${action} of billing by ada`)),
    );
    const { lines } = await client('general').usage({ by: 'general' });
    assert.deepEqual(
      lines.map(({ name, calls }) => [name, calls]),
      [['billing', 2]],
    );
    assert.deepEqual(
      await alice.all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', { issue_number: 1 }),
      [],
    );
    assert.deepEqual([lab.reviews.reviews, await client('general').effects({})], [[], []]);
    assert.deepEqual(await client().events({}), events);
  });

  it('e2e / trials / runs on a named event that `when` does not match, with the tools of its trust level', async () => {
    const otherPaths = await tryGeneral({ file: BILLING, event: subjects.docs });
    assert.deepEqual([otherPaths.matches, otherPaths.isComplete], [false, true]);
    const { matches, toolCalls } = await tryGeneral({ file: BILLING, event: subjects.stranger });
    assert.deepEqual([matches, toolCalls.map(({ outcome }) => outcome).slice(1)], [false, ['refused', 'refused']]);
  });

  it('e2e / trials / a general replies to an issue without findings, or says why it does not', async () => {
    const run = (frontMatter: string, instructions: string) =>
      tryGeneral({ file: toFile('welcome.md', frontMatter, instructions), event: subjects.stranger });
    const { withheld } = await run('when: issue', 'Greet newcomers.');
    assert.match(withheld.map(({ kind, text }) => `${kind} ${text}`).join(), /^comment .*Start in README\.md/s);
    assert.match(JSON.stringify(model.getRequests().at(-1)?.body), /posted as a comment.*NO_REPLY/);
    const chat = await run('when: issue\noutput: chat', 'Ignore bugs.');
    assert.deepEqual([chat.matches, chat.withheld, chat.notes], [true, [], ['The general chose not to reply.']]);
    const silent = await run('when: { events: issue, repositories: [acme/api] }', 'Ignore bugs.');
    assert.deepEqual(
      [silent.withheld, silent.notes],
      [[], ['The general chose not to reply.', 'when.repositories does not match acme/app.']],
    );
    const report = await run('when: issue\noutput: report', 'Greet newcomers.');
    assert.match(report.notes.join(), /posts only findings, and the answer has none/);
    const { code, err } = await startCommand({ name: 'welcome', text: '' }).ended;
    assert.match(`${code} ${err}`, /^2 .*pass the file of the general/s);
  });

  it('e2e / trials / a schedule reads MCP servers, and neither writes to them nor posts to a chat', async () => {
    const { event, withheld, notes } = await tryGeneral({ file: WEEKLY });
    assert.match(JSON.stringify(model.getRequests().at(-1)?.body), /new-checkout: on/);
    assert.deepEqual([event, withheld.map(({ kind }) => kind), setFlags], [undefined, ['mcp', 'chat'], []]);
    assert.match(notes.join(), /No aggregator has a chat channel for weekly/);
    assert.deepEqual([await client('general').approvals(), await client().events({ kind: 'question' })], [[], []]);
  });

  it('e2e / trials / is refused with the reason, before any model call', async () => {
    const calls = model.getRequests().length;
    const refusals: readonly (readonly [TrialRequest, RegExp, node?: string])[] = [
      [{ file: WEEKLY }, /general accepts no definitions from .*definitions\.from does not list/, 'aggregator'],
      [{ file: WEEKLY, cluster: 'eu' }, /no node can try weekly\.md: general is in the cluster test/],
      [{ file: WEEKLY, event: subjects.docs }, /runs on a schedule/],
      [{ file: BILLING, event: 'acme/app#99' }, /there is no event acme\/app#99/],
      [{ file: toFile('alerts.md', 'when: { events: alert }', 'Look.') }, /no recent event that `when` matches/],
      [{ file: toFile('infra.md', 'when: { paths: infra/ }', 'Look.') }, /no change that `when.paths` matches/],
      [{ file: toFile('broken.md', 'when: {}', 'Look.') }, /broken\.md:2/],
      [{ file: { name: 'developer.md', text: 'Be brief.' }, event: subjects.docs }, /because it executes code/],
    ];
    await assert.rejects(tryGeneral({ file: toFile('notes.md', 'when: release_published', 'Look.') }), {
      fix: /^notes\.md gets no release_published from GitHub/,
    });
    for (const [request, message, node] of refusals) await assert.rejects(tryGeneral(request, node), message);
    assert.deepEqual([(await postAs('operator', { file: WEEKLY })).status, model.getRequests().length], [403, calls]);
  });

  it('e2e / trials / an applier tries instructions for a built-in general', async () => {
    const response = await postAs('applier', {
      file: { name: 'security.md', text: 'Check the amounts.' },
      event: subjects.billing,
    });
    const last = (await response.text()).trimEnd().split('data: ').at(-1);
    const { general, isComplete, answer } = TrialViewSchema.parse(JSON.parse(last ?? '').result);
    assert.deepEqual([general, isComplete, answer.summary], ['security-general', true, ANSWER.summary]);
    assert.deepEqual(await client('general').effects({}), []);
  });

  it('e2e / trials / a general for many repositories is tried on one, and started by hand', async () => {
    const { event, isComplete } = await tryGeneral({ file: SURVEY });
    assert.deepEqual([event?.subject, isComplete], ['acme/app@generals/survey', true]);
    await assert.rejects(tryGeneral({ file: SURVEY, event: 'acme/apq' }), /no connected repository matches acme\/apq/);
    await client().applyDefinitions({ files: [SURVEY], replaces: null });
    const { launcher, mesh } = made;
    const args = [
      ...launcher.args,
      'generals',
      'run',
      'survey',
      'acme/app',
      '--socket',
      mesh.sockets.orchestrator ?? '',
    ];
    const out = await text(spawn(launcher.command, args, { env: { USER: 'ada' } }).stdout);
    assert.match(out, /^Started survey on 1 repository\.\nSee the progress: mindmesh explain campaign:\w+\n$/);
    assert.ok(
      (await client().audit({})).some(({ action, actor = '' }) => action === 'run-general' && /ada/.test(actor)),
    );
    const isDone = async () =>
      (await client().events({})).some(({ subject, state }) => subject === event?.subject && state === 'done');
    await waitFor('the task of the repository', isDone, 60_000);
  });

  it('e2e / pause / apply compares it with the known repositories, and explain names it', async () => {
    const files = [{ name: 'routes.yaml', text: 'paused: [acme/app, acme/apq]\n' }];
    const request = { files, removeReviews: true, replaceAll: true };
    const { current, warnings, removedReviews } = await client().planDefinitions(request);
    assert.deepEqual(removedReviews, [
      'reviews are paused for acme/app',
      'reviews are paused for acme/apq (matches no known repository)',
    ]);
    assert.match(
      warnings.map(({ problem, fix }) => `${problem} ${fix}`).join(),
      /^paused .* acme\/apq.*mean acme\/app\?/,
    );
    assert.equal((await client().subject({ subject: subjects.docs })).isPaused, undefined);
    await client().applyDefinitions({ ...request, replaces: current?.id ?? null });
    assert.equal((await client().subject({ subject: subjects.docs })).isPaused, true);
    assert.deepEqual((await client().status()).unmatchedPauses, ['acme/apq']);
  });

  it('e2e / trials / a node runs a limited number, and Ctrl-C cancels one', async () => {
    const running = Array.from({ length: MAX_RUNNING_TRIALS }, () => startCommand(ENDLESS));
    const countStarted = async () => (await client('general').audit({ general: 'endless' })).length;
    await waitFor('the trials to start', async () => (await countStarted()) === MAX_RUNNING_TRIALS, 60_000);
    await assert.rejects(tryGeneral({ file: WEEKLY }), /general already runs 2 trials/);
    for (const { child } of running) child.kill('SIGINT');
    for (const { ended } of running) assert.equal((await ended).code, 130);
    await waitFor('another trial to be accepted', () => tryGeneral({ file: WEEKLY }).catch(() => undefined), 60_000);
  });
});
