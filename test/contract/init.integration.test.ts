import assert from 'node:assert/strict';
import { chmodSync, lstatSync, readdirSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { loadIdentity } from '../../daemon/adapters/mesh/identity.ts';
import { ACCOUNTS, APP } from '../support/github-lab/accounts.ts';
import { LabProblem } from '../support/github-lab/router.ts';
import { createInitFolder, startEnterprise, submitManifest, waitForText } from '../support/init-rig.ts';
import { bedrock, PERSONAL_KEY, WORKSPACE } from '../support/model-servers/anthropic.ts';
import { type Dialect, Refusal, startModelServer } from '../support/model-servers/model-server.ts';
import { ollama } from '../support/model-servers/ollama.ts';
import { openAi } from '../support/model-servers/openai.ts';

const KEY_FILE = `mindmesh-secrets/github-app-${APP.id}.pem`;
const WITH_APP = '--provider none --timeout 1m --no-wait';
const WITH_TOKEN = '--provider none --token-file -';
const TOKEN = { stdin: ACCOUNTS.alice.token };

async function setUp(t: TestContext) {
  const rig = { ...createInitFolder(t), ...(await startEnterprise(t)) };
  const createApp = async (options = '') => {
    const run = rig.start(`${rig.target} ${WITH_APP} ${options}`);
    await fetch(await submitManifest(run.printed));
    assert.equal(await run.ended, 0, run.printed());
  };
  return { ...rig, createApp };
}

/** It accepts the key `key`. */
async function startModel(t: TestContext) {
  const model = await startModelServer(openAi, () => ({ value: 'OK' }));
  t.after(() => model.close());
  return model;
}

test('contract / init / an App gets what its effects need, and later effects wait for their permissions', async (t) => {
  const { github, createApp, init, config, dir } = await setUp(t);
  await createApp('--effects reviews');
  const reading = { metadata: 'read', contents: 'read', issues: 'read', checks: 'read', statuses: 'read' };
  assert.deepEqual(github.app.permissions, { ...reading, pull_requests: 'write' });
  assert.deepEqual([github.app.owner.login, github.app.hook, github.app.manifest.public], ['acme', undefined, false]);
  assert.deepEqual(config().ingest, { poll: { repositories: ['acme/app'] } });
  assert.equal(statSync(join(dir, KEY_FILE)).mode & 0o777, 0o600);

  const more = '--effects reviews,merges';
  assert.match(
    await init(1, more),
    /Missing permissions: contents: write\n.*organizations\/acme\/settings\/apps\/my-mesh\/permissions/,
  );
  github.app.permissions = { ...github.app.permissions, contents: 'write' };
  assert.match(await init(1, more), /Accept the new permissions \(contents: write\) at /);
  assert.deepEqual(config().effects, { reviews: 'on' });
  github.install();
  await init(0, more);
  assert.deepEqual(config().effects, { reviews: 'on', merges: 'on' });
  assert.match(await init(0, more), /No changes to /);
  assert.match(await init(1, '--webhook-url http://127.0.0.1:1'), /✗ The App has no webhook/);
  assert.equal(github.apps.length, 1);
});

test('contract / init / the webhook of an App has the node’s secret, and follows a new address', async (t) => {
  const { github, createApp, init, read, config } = await setUp(t);
  await createApp('--webhook-url http://127.0.0.1:1/');
  assert.match(await init(0, '--webhook-url http://127.0.0.1:2/webhook/github'), /Moved the App’s webhook/);
  const secret = read(config().ingest.github.secrets[0].file).trim();
  assert.partialDeepStrictEqual(github.app.hook, { url: 'http://127.0.0.1:2/webhook/github', secret });
  assert.equal(config().ingest.poll, undefined);
});

test('contract / init / a wrong state is refused, and a failed exchange can be repeated', async (t) => {
  const { github, target, start } = await setUp(t);
  const run = start(`${target} ${WITH_APP}`);
  const callback = await submitManifest(run.printed);
  assert.equal((await fetch(callback.replace('state=', 'state=0'))).status, 403);
  assert.equal((await fetch(new URL('/', callback))).status, 404);
  github.beforeConversion = () => Promise.reject(new LabProblem(503, 'Unavailable'));
  assert.equal((await fetch(callback)).status, 502);
  await waitForText(run.printed, /app-manifests\/CODE\/conversions/);
  github.beforeConversion = () => undefined;
  await fetch(callback);
  assert.equal(await run.ended, 0, run.printed());
  const conversion = `${github.url}/api/v3/app-manifests/${new URL(callback).searchParams.get('code')}/conversions`;
  assert.equal((await fetch(conversion, { method: 'POST' })).status, 404);
});

test('contract / init / neither ctrl-C during the exchange nor a wrong model key loses the App', async (t) => {
  const { lab, github, target, start, init, read } = await setUp(t);
  const run = start(`${target} ${WITH_APP}`);
  github.beforeConversion = run.interrupt;
  await Promise.allSettled([fetch(await submitManifest(run.printed), { redirect: 'manual' })]);
  assert.equal(await run.ended, 130);
  assert.equal(read(KEY_FILE).trim(), lab.privateKey.trim());

  const before = read();
  await init(1, `--model-url ${(await startModel(t)).url} --model-key-file -`, { stdin: 'wrong' });
  assert.equal(read(), before);
  assert.match(await init(1, ''), /○ Waiting for the App’s installation\n +Install the App on acme\/app at http/);
  github.install();
  await init(0, '');
  assert.equal(github.apps.length, 1);
});

test('contract / init / the App of a user is created in the personal settings', async (t) => {
  const { github, start, init } = await setUp(t);
  assert.match(await init(2, `${github.url}/hidden/app --forge github ${WITH_APP}`), /--owner-type/);
  const run = start(`${github.url}/alice/app --forge github ${WITH_APP}`);
  await submitManifest(run.printed);
  assert.deepEqual(github.app.owner, { login: 'alice', type: 'User' });
});

test('contract / init / a server that accepts plain prompts but no review fails with its own words', async (t) => {
  const { target, init } = await setUp(t);
  const gateway: Dialect = (request, mind) =>
    request.body.tools ? Promise.reject(new Refusal(403, { error: { message: 'Blocked' } })) : ollama(request, mind);
  const model = await startModelServer(gateway, () => ({ value: 'OK' }));
  t.after(() => model.close());
  const printed = await init(1, `${target} --token-file - --no-wait --model-url ${model.url} --model local`, TOKEN);
  assert.match(printed, /403\s+Blocked/);
});

test('contract / init / a token adds one webhook, and the file keeps its text, mode and link', async (t) => {
  const { lab, target, init, write, read, dir } = await setUp(t);
  const own = '# Mine\nnode: { org: acme } # ours\n';
  write(own, 'real.yaml');
  chmodSync(join(dir, 'real.yaml'), 0o640);
  symlinkSync('real.yaml', join(dir, 'mindmesh.yaml'));
  const line = `${target} ${WITH_TOKEN} --webhook-url http://127.0.0.1:1`;
  const first = await init(0, line, { ...TOKEN, env: { GITHUB_TOKEN: 'of-the-shell' } });
  assert.match(first, /! The mesh ignores commands and approvals from its own account, alice/);
  assert.match(first, /! GITHUB_TOKEN overrides github.token/);
  assert.match(await init(0, line, TOKEN), /No changes to /);
  assert.match(await init(0, '', { env: { GITHUB_TOKEN: 'of-the-shell' } }), /token of alice.*GITHUB_TOKEN overrides/s);
  const hooks = await lab.as('alice').all('GET /repos/{owner}/{repo}/hooks');
  assert.equal(JSON.stringify(hooks).match(/webhook\/github/g)?.length, 1);
  assert.ok(read().startsWith(own) && lstatSync(join(dir, 'mindmesh.yaml')).isSymbolicLink());
  assert.equal(statSync(join(dir, 'real.yaml')).mode & 0o777, 0o640);
  assert.match(await init(1, 'http://127.0.0.1:1/acme/app --forge github'), /supports only one GitHub server/);
});

test('contract / init / a terminal is asked again after a wrong answer, and shows no secret', async (t) => {
  const { github, init, config, read } = await setUp(t);
  const model = await startModel(t);
  const forge = ['app', `${github.url}/acme/app/pull/7`, '', 'coments', ''];
  const answers = [
    ...forge,
    model.url,
    'gpt-6-luna',
    'wrong-key',
    'key',
    'wrong-token',
    github.issueToken({ scopes: 'gist' }),
    TOKEN.stdin,
  ];
  assert.doesNotMatch(await init(0, '--no-wait', { answers }), /wrong-|token-of/);
  assert.deepEqual(config().effects, { comments: 'on', reviews: 'on', checks: 'on' });
  assert.deepEqual([read(config().model.apiKey.file), read(config().github.token.file)], ['key\n', `${TOKEN.stdin}\n`]);

  const other = await startModel(t);
  await init(1, `--model-url ${other.url}`);
  assert.notEqual(other.requests[0]?.headers.authorization, 'Bearer key');
});

test('contract / init / a new install says that it only reviews, and the printed command adds issues', async (t) => {
  const { target, init, read } = await setUp(t);
  const printed = await init(0, `${target} ${WITH_TOKEN}`, TOKEN);
  const [, options = ''] =
    /only reviews pull requests that are not drafts\. .* run `mindmesh init (.*)`/.exec(printed) ?? [];
  assert.match(read('mindmesh.yaml'), /name: issue-opened/);
  assert.doesNotMatch(await init(0, options), /only reviews|does not answer issues/);
  assert.doesNotMatch(read('mindmesh.yaml'), /name: issue-opened/);
});

test('contract / init / an assumed context window is reported with its fix, and does not fail the setup', async (t) => {
  const { target, init } = await setUp(t);
  const model = await startModelServer(ollama, () => ({ value: 'OK' }));
  t.after(() => model.close());
  const line = `${target} --token-file - --no-wait --model-url ${model.url} --model local`;
  const printed = await init(0, line, TOKEN);
  assert.match(printed, /! The context window of openai\/local is unknown.*name: "local".* to model\.catalog/);
  const forHelm = await init(0, `${line} --helm acme/values.yaml`, TOKEN);
  assert.match(forHelm, /to model\.catalog in settings\.shared of .*acme\/values\.yaml\./);
});

test('contract / init / what is missing or wrong is named at once, and nothing is written', async (t) => {
  const { target, init, dir, write } = await setUp(t);
  const cases = [
    [2, '', /mindmesh init OWNER\/NAME/],
    [2, `${(await startModel(t)).url}/acme/app`, /--forge/],
    [2, target, /--model-key-file/],
    [2, `${target} --provider none`, /--timeout 10m/],
    [2, `${target} --effects coments`, /unknown effect coments/],
    [2, `${target} --timeout 25h`, /at most 24h/],
    [2, `${target} --webhook-url hooks`, /expected a webhook URL/],
    [2, `${target} --mesh-port many`, /is not a port/],
    [2, `${target} --provider none --token-file pasted-secret`, /never the secret itself/],
    [2, `${target} --token-file - --model-key-file -`, /only one of --token-file and --model-key-file/],
    [2, target.replace('://', '://me:pasted-secret@'), /expected OWNER\/NAME for GitHub, or a repository URL/],
    [1, `${target.replace('/app', '/typo')} ${WITH_TOKEN}`, /acme\/typo does not exist, or alice cannot access it/],
  ] as const;
  for (const [code, line, message] of cases) {
    const printed = await init(code, line, TOKEN);
    assert.match(printed, message);
    assert.doesNotMatch(printed, /pasted-secret/);
  }
  await init(130, '', { answers: [] });
  assert.deepEqual(readdirSync(dir), []);
  write('node: [\n');
  assert.match(await init(2, target), /mindmesh.yaml/);
});

test('contract / init / after ctrl-C, the printed arguments replace the typed answers', async (t) => {
  const { github, init, config } = await setUp(t);
  const printed = await init(130, '', { answers: [`${github.url}/acme/app`, '', 'labels,reviews', 'none'] });
  await init(0, `${/(?<=add these arguments: ).*/.exec(printed)?.[0]} --token-file -`, TOKEN);
  assert.deepEqual(config().effects, { labels: 'on', reviews: 'on' });
});

test('contract / init / a token is saved only with the scopes or permissions that the effects need', async (t) => {
  const repositories = ['acme/app', 'acme/web'].map((name) => ({ name, files: { 'README.md': '# App\n' } }));
  const { lab, github, target } = await startEnterprise(t, { repositories });
  const { init, dir, config } = createInitFolder(t);
  const reviewing = { issues: 'write', pull_requests: 'write', statuses: 'write' };
  const line = `${target} ${github.url}/acme/web ${WITH_TOKEN}`;
  const cases = [
    [{ scopes: '' }, /is missing the scope repo /],
    [{ scopes: 'repo:status, read:org' }, /is missing the scope repo /],
    [{ permissions: {} }, /is missing issues: write, pull_requests: write, statuses: write for acme\/app/],
    [{ permissions: { ...reviewing, statuses: 'read' } }, /is missing statuses: write for/],
    [{ permissions: reviewing, repositories: ['acme/app'] }, /is missing issues: write for acme\/web/],
  ] as const;
  for (const [grant, problem] of cases) {
    const printed = await init(1, line, { stdin: github.issueToken(grant) });
    assert.match(printed, problem);
    assert.doesNotMatch(printed, /✓/);
  }
  assert.deepEqual(readdirSync(dir), []);

  await init(0, line, { stdin: github.issueToken({ scopes: 'gist, repo' }) });
  const printed = await init(0, line, { stdin: github.issueToken({ permissions: reviewing }) });
  assert.match(printed, /✓ mesh-bot can write to acme\/web.*`mindmesh ui`.*`\/mindmesh review`/s);
  assert.doesNotMatch(printed, /Cannot verify/);
  assert.match(await init(1, '--effects all'), /is missing contents: write for/);
  assert.equal(config().effects.merges, undefined);
  assert.deepEqual(await lab.as('alice').all('GET /repos/{owner}/{repo}/issues'), []);
});

test('contract / init / a renamed repository gets its new name, with a token and with an App', async (t) => {
  const { github, target, init, config, start } = await setUp(t);
  github.renames.set('acme/old', 'acme/app');
  const old = target.replace('/app', '/old');
  const run = start(`${old} ${WITH_APP}`);
  await fetch(await submitManifest(run.printed));
  assert.equal(await run.ended, 0, run.printed());
  assert.deepEqual(config().ingest.poll.repositories, ['acme/app']);

  const other = createInitFolder(t);
  await other.init(0, `${target} ${WITH_TOKEN}`, TOKEN);
  other.write(other.read().replace('- acme/app', '- acme/old\n      - acme/app'));
  assert.doesNotMatch(await other.init(0, ''), /✓.*acme\/old/);
  assert.deepEqual(other.config().ingest.poll.repositories, ['acme/app']);
  assert.match(await init(0, ''), /No changes to /);
});

test('contract / init / a new configuration turns routes off, and an existing one keeps its routes', async (t) => {
  const { target, init, config, read, write, dir } = await setUp(t);
  const listNames = () => config().routes?.map(({ name }: { name: string }) => name);
  await init(0, `${target} ${WITH_TOKEN}`, TOKEN);
  const ofOwner = ['issue-opened', 'issue-labeled', 'issue-commented', 'issue-updated'];
  assert.deepEqual(listNames(), ['commit-graph', 'issue-sorted', 'pr-merged', 'pull-request-closed', ...ofOwner]);
  assert.deepEqual(config().routing, { reviewers: 'one' });
  const { identity } = await loadIdentity(join(dir, '.mindmesh', 'node.key'));
  assert.deepEqual(config().definitions, { from: [identity.peer] });
  assert.match(read('.mindmesh/.gitignore'), /^\/\*$/m);
  await init(0, '--effects all');
  assert.deepEqual(listNames(), ['commit-graph', 'pr-merged']);
  write(
    read()
      .replace(/routes:\n.*\n.*\n/, '')
      .replace(/routing:\n.*\n/, ''),
  );
  await init(0, `${target} --effects reviews`);
  assert.deepEqual([listNames(), config().routing], [undefined, undefined]);

  write('routes: [{ name: mine, generals: [triage] }]\n');
  await init(0, `${target} ${WITH_TOKEN}`, TOKEN);
  assert.deepEqual([listNames(), config().routing], [['mine'], undefined]);
  assert.equal(config().definitions, undefined);

  write('routing: { reviewers: all }\n');
  await init(0, `${target} ${WITH_TOKEN}`, TOKEN);
  assert.deepEqual(config().routing, { reviewers: 'all' });
});

test('contract / init / a webhook that sends no pull requests is not ticked', async (t) => {
  const { lab, target, init } = await setUp(t);
  const line = `${target} ${WITH_TOKEN} --webhook-url http://127.0.0.1:1`;
  await init(0, line, TOKEN);
  const alice = lab.as('alice');
  const hook = (await alice.all('GET /repos/{owner}/{repo}/hooks')).at(-1);
  await alice.request('PATCH /repos/{owner}/{repo}/hooks/{id}', { id: hook?.id, events: ['push', 'issue_comment'] });
  assert.match(await init(1, line, TOKEN), /✗ .*is not subscribed to these events: pull_request\n/);
});

test('contract / init / a webhook without resolved threads or merge queues gets warnings', async (t) => {
  const { lab, target, init } = await setUp(t);
  const line = `${target} ${WITH_TOKEN} --webhook-url http://127.0.0.1:1`;
  await init(0, line, TOKEN);
  assert.doesNotMatch(await init(0, line, TOKEN), /subscribed/);
  const alice = lab.as('alice');
  const hook = (await alice.all('GET /repos/{owner}/{repo}/hooks')).at(-1);
  const events = ['pull_request', 'issue_comment'];
  await alice.request('PATCH /repos/{owner}/{repo}/hooks/{id}', { id: hook?.id, events });
  assert.match(await init(0, line, TOKEN), /! .*pull_request_review_thread.*! .*neither push nor merge_group/s);
  assert.doesNotMatch(await init(0, `${line} --poll`, TOKEN), /merge_group/);
});

test('contract / init / Anthropic’s key and workspace are saved, and never sent to the next server', async (t) => {
  const { target, init, config, read } = await setUp(t);
  const claude = await startModelServer(bedrock, () => ({ value: 'OK' }));
  t.after(() => claude.close());
  const line = `--provider anthropic --model-url ${claude.url.replace('/v1', '/anthropic/v1')}`;
  const key = { ANTHROPIC_API_KEY: PERSONAL_KEY };
  const env = { ...key, ANTHROPIC_WORKSPACE_ID: WORKSPACE };
  await init(0, `${target} ${WITH_TOKEN}`, TOKEN);
  assert.match(await init(1, line, { env: key }), /--model-workspace\s+or\s+ANTHROPIC_WORKSPACE_ID/);
  assert.doesNotMatch(await init(0, line, { env }), /overrides/);
  assert.deepEqual([read(config().model.apiKey.file).trim(), config().model.workspace], [PERSONAL_KEY, WORKSPACE]);

  const other = await startModel(t);
  await init(0, `--model-url ${other.url} --model-key-file -`, { env, stdin: 'key' });
  assert.doesNotMatch(JSON.stringify(other.requests), /workspace/);
  await init(0, `${line} --model-workspace ${WORKSPACE}`, { env: key });
  assert.equal(config().model.workspace, WORKSPACE);
});
