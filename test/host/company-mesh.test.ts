import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { chmod, mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import type { Launcher } from '../../daemon/commands/dev/child.ts';
import { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { type DevNode, nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { scriptCheck } from '../fakes/findings-check.ts';
import { type CompanyNetwork, NO_NETWORK_VARIABLES, startCompanyNetwork } from '../support/company-network.ts';
import { type GitServer, makeBareRepository, startGitServer } from '../support/git-server.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { needRoot, needTool } from './need.ts';

const LONG_MS = 100_000;
const PASSWORD = /word-of-the-proxy/;
const FINDING = { severity: 'high', title: 'Skips the first item', detail: 'Use 0.', where: 'src/cart.ts', line: 1 };
const ANSWER = { summary: 'An index is wrong.', findings: [FINDING], recommendations: [], confidence: 0.9 };

/** Calls the model, and commits its answer with everything that the code of a repository would find in its variables. */
const AGENT = `#!/bin/sh
cat > /dev/null
mkdir -p .taskmaster/docs/task-1 && cd .taskmaster/docs/task-1 || exit 1
env | sed "s/$OPENAI_API_KEY/TOKEN/" > variables.md
NODE_USE_ENV_PROXY=1 node --input-type=module > task.md <<'END'
const { OPENAI_BASE_URL, OPENAI_API_KEY, MODEL } = process.env;
const headers = { authorization: 'Bearer ' + OPENAI_API_KEY };
const body = JSON.stringify({ model: MODEL, messages: [{ role: 'user', content: 'What now?' }], max_tokens: 50 });
const reply = await fetch(OPENAI_BASE_URL + '/chat/completions', { method: 'POST', headers, body });
console.log((await reply.json()).choices[0].message.content);
END
`;

function node(role: DevNode['role'], generals: readonly string[] = []): DevNode {
  return { name: role, role, cluster: 'test', region: 'test', generals, preferredPort: 0 };
}

describe('a released mesh behind the proxy of a company', { timeout: 9 * LONG_MS }, () => {
  const model = new LLMock({ port: 0 });
  let network: CompanyNetwork;
  let lab: GitHubLab;
  let git: GitServer;
  let launcher: Launcher;
  let mesh: DevMesh;
  let variables: Record<string, string>;

  before(async () => {
    needRoot('a machine without a name server');
    needTool('bwrap');
    network = await startCompanyNetwork();
    const files = { 'src/tax.ts': 'export const salesTax = (net) => net * 0.19;\n' };
    lab = await startGitHubLab({ repositories: [{ name: 'acme/shop', files }] });
    git = await startGitServer(network.dir);
    scriptCheck(model);
    model.on({ userMessage: 'What now?' }, { content: 'Add it up.' });
    const search = { name: 'grep', arguments: '{"pattern":"salesTax"}' };
    model.on({ hasToolResult: false }, { toolCalls: [search, { name: 'read_diff', arguments: '{}' }] });
    model.on({ hasToolResult: true }, { content: JSON.stringify(ANSWER) });
    await model.start();
    await network.publish('github', lab.url);
    await writeFile(join(network.dir, 'test-agent'), AGENT);
    await chmod(join(network.dir, 'test-agent'), 0o755);
    const proxy = await network.startProxy({ hasPassword: true });
    variables = { ...NO_NETWORK_VARIABLES, HTTPS_PROXY: proxy, HTTP_PROXY: proxy, SSL_CERT_FILE: network.caFile };
    launcher = network.machine(await releasedDaemon());
    const app = { id: lab.app.id, privateKey: { env: 'APP_KEY' } };
    mesh = await DevMesh.prepare({
      dir: await mkdtemp(join(network.dir, 'mesh-')),
      nodes: [
        node('aggregator'),
        node('orchestrator'),
        node('general', ['code-review-general', 'documentation-general']),
      ],
      preferPorts: false,
      launcher,
      env: { ...variables, PATH: `${network.dir}:${process.env.PATH}`, APP_KEY: lab.privateKey, KEY: 'sk-made-up' },
      overrides: {
        effects: { comments: 'on', reviews: 'on' },
        github: { baseUrl: await network.publish('api.github', lab.url), app, throttle: false },
        model: { baseUrl: `${await network.publish('models', model.url)}/v1`, apiKey: { env: 'KEY' }, name: 'opus' },
        jobs: { agent: 'test-agent' },
      },
    });
    mesh.startAll();
    await mesh.waitUntilReady();
    lab.hook({ url: `${mesh.url('aggregator')}/webhook/github`, secret: mesh.secret });
  });
  after(async () => {
    await mesh?.stop();
    network.stop();
    await Promise.all([lab.stop(), model.stop(), git.close()]);
  });

  function command(args: readonly string[], env: Record<string, string>): Promise<string> {
    const options = { env: { PATH: process.env.PATH, ...env }, cwd: network.dir };
    return new Promise((resolve) => {
      execFile(launcher.command, [...launcher.args, ...args], options, (error, stdout, stderr) =>
        resolve(`${stdout}${stderr}exit ${error?.code ?? 0}`),
      );
    });
  }

  it('host / company / an App reviews a pull request with a model, and searches its repository with git', async () => {
    const alice = lab.as('alice');
    await alice.push({ branch: 'cart', files: { 'src/cart.ts': 'export const first = (items) => items[1];\n' } });
    const number = await alice.openPull({ head: 'cart', title: 'Add a cart', body: 'Customers asked for it.' });
    await waitFor('a remark', () => lab.reviews.comments.some((each) => each.number === number), LONG_MS);
    assert.match(JSON.stringify(model.getRequests().map(({ body }) => body)), /net \* 0\.19/);
  });

  it('host / company / a coding agent clones and pushes through the proxy, and never gets its password', async () => {
    const bare = makeBareRepository(network.dir, 'acme/platform', {
      '.taskmaster/tasks/tasks.json': '{"master":{"tasks":[]}}',
    });
    const repositoryUrl = `${await network.publish('git', git.url)}/acme/platform`;
    const task = RunTaskSchema.parse({
      kind: 'docs',
      spec: { repositoryUrl, sourceBranch: 'main', githubUser: 'ada' },
    });
    const client = mesh.client('orchestrator');
    assert.doesNotMatch(JSON.stringify(await client.renderRun(task)), PASSWORD);
    const { branch } = await client.wantRun({ task });
    const over = async () => (await client.runs({ all: true })).find(({ phase }) => /Succeeded|Failed/.test(phase));
    const ended = await waitFor('the run to end', over, LONG_MS);
    assert.deepEqual([ended.phase, ended.message], ['Succeeded', undefined]);
    const show = (file: string) =>
      execFileSync('git', ['-C', bare, 'show', `${branch}:.taskmaster/docs/task-1/${file}`], { encoding: 'utf8' });
    assert.equal(show('task.md'), 'Add it up.\n');
    assert.match(show('variables.md'), /^HTTPS_PROXY=http:\/\/run:TOKEN@127\.0\.0\.1:\d+$/m);
    assert.doesNotMatch(show('variables.md'), PASSWORD);
  });

  it('host / company / doctor names proxy and authorities, and finds that only git does not get through', async () => {
    const doctor = async () => {
      const checks = await mesh.client('general').doctor();
      assert.doesNotMatch(JSON.stringify(checks), PASSWORD);
      const own = checks.filter(({ nodes }) => nodes?.[0] === 'general');
      return Object.fromEntries(own.map(({ name, state, about }) => [name, `${state}: ${about}`]));
    };
    const well = await doctor();
    assert.match(well.proxy ?? '', /^ok: HTTPS_PROXY http:\/\/127\.0\.0\.1:\d+ with a password; /);
    assert.match(
      well.proxy ?? '',
      /proxied: api\.github\.company\.test, github\.company\.test, models\.company\.test$/,
    );
    assert.equal(well.authorities, `ok: the CAs of Node and of the system, and 1 in ${network.caFile} (SSL_CERT_FILE)`);
    assert.equal(well.git, 'ok: github.company.test is reachable');
    network.reachable.delete('github.company.test:443');
    const ill = await doctor();
    assert.match(ill.GitHub ?? '', /^ok/);
    assert.match(ill.git ?? '', /^error: .*403.*in HTTPS_PROXY, or add github\.company\.test to NO_PROXY/);
  });

  it('host / company / commands reach a node through the proxy, and say which variable is missing', async () => {
    const status = ['status', '--api-url', await network.publish('orchestrator', mesh.url('orchestrator'))];
    const env = { ...variables, MINDMESH_TOKEN: mesh.token };
    assert.match(await command(status, env), /exit 0$/);
    assert.match(await command(status, { ...env, SSL_CERT_FILE: '' }), /set NODE_EXTRA_CA_CERTS/);
    const refused = await command(status, {
      ...env,
      HTTPS_PROXY: variables.HTTPS_PROXY?.replace('alice', 'bob') ?? '',
    });
    assert.match(refused, /valid USER:PASSWORD@ in HTTPS_PROXY/);
    assert.doesNotMatch(refused, PASSWORD);
    assert.match(await command(['status', '--api-url', mesh.url('orchestrator')], env), /exit 0$/);

    await writeFile(join(network.dir, 'ping.json'), '{"zen":"Keep it simple."}');
    const url = `${await network.publish('hooks', mesh.url('aggregator'))}/webhook/github`;
    const emit = ['emit', 'ping.json', '--event', 'ping', '--url', url];
    assert.match(await command(emit, { ...variables, GITHUB_WEBHOOK_SECRET: mesh.secret }), /exit 0$/);
  });

  it('host / company / a node with unusable variables starts, and log, doctor and validation have the fix', async () => {
    const unusable = { HTTPS_PROXY: 'socks5://alice:word-of-the-proxy@127.0.0.1:1', SSL_CERT_FILE: '/missing.pem' };
    mesh.child('aggregator')?.signal('SIGTERM');
    await mesh.child('aggregator')?.exited;
    mesh.start('aggregator', unusable);
    await mesh.waitUntilReady();
    const { config, log } = nodeFilePaths(mesh.node('aggregator').dir);
    const env = { ...unusable, APP_KEY: lab.privateKey, KEY: 'sk-made-up' };
    const validated = await command(['config', 'validate', '--config', config], env);
    assert.match(validated, /exit 0$/);
    for (const text of [
      JSON.stringify(await mesh.client('aggregator').doctor()),
      await readFile(log, 'utf8'),
      validated,
    ]) {
      assert.match(text, /HTTPS_PROXY is ignored.*Set HTTPS_PROXY to a URL like/s);
      assert.match(text, /SSL_CERT_FILE is ignored.*Set SSL_CERT_FILE to a readable file/s);
    }
    const logs = await Promise.all(mesh.nodes.map(({ dir }) => readFile(nodeFilePaths(dir).log, 'utf8')));
    assert.doesNotMatch([...logs, validated].join(), PASSWORD);
  });
});
