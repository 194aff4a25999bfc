import { execFile } from 'node:child_process';
import { createHmac, randomUUID } from 'node:crypto';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ALLOCATOR, type Launcher } from '../../daemon/commands/dev/child.ts';
import { DEFAULT_MODELS } from '../../daemon/node/config/sections/model-defaults.ts';
import { createMemoryLimit } from '../../scripts/rigs/memory-limit.ts';
import { FILES } from '../../test/e2e/issue-story.ts';
import { AGENTS, NODE, testInstall } from '../../test/e2e/mesh.ts';
import { ACCOUNTS } from '../../test/support/github-lab/accounts.ts';
import { startGitHubLab } from '../../test/support/github-lab/lab.ts';
import { startModelServer } from '../../test/support/model-servers/model-server.ts';
import { openAi } from '../../test/support/model-servers/openai.ts';
import { formatKubeconfig } from '../../test/support/node-tools/shop-api-server.ts';
import { startSlackLab } from '../../test/support/slack-lab.ts';
import { waitFor } from '../../test/support/wait-for.ts';
import { CUSTOM_GROUP, startCluster } from './cluster.ts';
import { sampleSources } from './corpus.ts';
import { Meter } from './meter.ts';
import { answer } from './model.ts';

export const REPOSITORY = 'acme/app';
const BUILDER_MIB = 2_048;
const FILES_PER_SCALE = 1_000;
export const WAIT_MS = 600_000;

export type Site = Awaited<ReturnType<typeof startSite>>;

/**
 * Starts a repository with a checkout, a cluster, Slack, a model, and the two nodes of the Helm chart, each under the
 * memory limit of the smallest Pod. The stack ends them.
 */
export async function startSite(scale: number, daemon: Launcher, stack: AsyncDisposableStack) {
  const { path: dir } = stack.use(await mkdtempDisposable(join(tmpdir(), 'mindmesh-growth-')));
  const meter = new Meter(join(dir, 'meter'), daemon);
  const files = sampleSources(FILES_PER_SCALE * scale);
  const repositories = [{ name: REPOSITORY, files: { ...FILES, ...files } }];
  const lab = stack.adopt(await startGitHubLab({ repositories }), (each) => each.stop());
  const model = stack.adopt(await startModelServer(openAi, answer), (each) => each.close());
  const slack = stack.adopt(await startSlackLab({ postIntervalMs: 0 }), (each) => each.stop());
  const cluster = stack.adopt(await startCluster(scale, files), (each) => each.close());
  const checkout = join(dir, 'app');
  const git = (...args: string[]) => promisify(execFile)('git', args);
  await git('clone', '--quiet', lab.bare().dir, checkout);

  const env = {
    ...ALLOCATOR,
    PATH: process.env.PATH ?? '',
    HOME: dir,
    KUBECONFIG: join(dir, 'kubeconfig'),
    OPENAI_API_KEY: 'key',
    OPENAI_BASE_URL: model.url,
    MINDMESH_MODEL_PROTOCOL: 'responses',
    GITHUB_API_URL: lab.url,
  };
  await writeFile(env.KUBECONFIG, formatKubeconfig({ shop: cluster.url }));
  const limits = [NODE, AGENTS].map((name) => ({ name, ...stack.adopt(createMemoryLimit(), (each) => each.remove()) }));
  const { mesh, end } = await testInstall({
    launcher: meter.launcher,
    env: {
      ...env,
      GITHUB_TOKEN: '',
      APP_KEY: lab.privateKey,
      BOT_TOKEN: slack.token,
      APP_TOKEN: slack.appToken,
    },
    overrides: {
      routing: { reviewers: 'one' },
      effects: { comments: 'on', reviews: 'on', checks: 'on', labels: 'on', pullRequests: 'on' },
      github: { baseUrl: lab.url, throttle: false, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } } },
      model: { name: DEFAULT_MODELS.openai.small, classes: { large: [`openai/${DEFAULT_MODELS.openai.large}`] } },
      slack: { baseUrl: slack.baseUrl, token: { env: 'BOT_TOKEN' }, appToken: { env: 'APP_TOKEN' } },
      notices: { channels: [{ slack: '#ops', askers: [slack.people.ada] }] },
      tools: { kubernetes: { enabled: true, apiGroups: [CUSTOM_GROUP] } },
      jobs: { host: 'off' },
    },
  });
  stack.defer(end);
  const pids = limits.map(({ name, apply }) => mesh.start(name, {}, apply(meter.launcher)).pid);
  const killed = Promise.race(limits.map(async ({ name }) => `${name} ended with ${await mesh.waitForExit(name)}`));
  await mesh.waitUntilReady();
  lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
  const [client, author] = [mesh.client(NODE), lab.as('alice')];
  const repository = await author.request('GET /repos/{owner}/{repo}');

  const post = async (source: string, body: string, headers: Record<string, string>) => {
    const request = { method: 'POST', body, headers: { 'content-type': 'application/json', ...headers } };
    await waitFor('a 202', async () => (await fetch(`${mesh.url(NODE)}/webhook/${source}`, request)).status === 202);
  };
  /** Returns what the command has printed. */
  const run = async (args: readonly string[], { codes = [0], cwd = checkout } = {}) => {
    const { command, args: first } = meter.launcher;
    const options = { cwd, env: { ...env, GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token }, maxBuffer: 2 ** 28 };
    const result = await promisify(execFile)(command, [...first, ...args], options).catch((error) => {
      if (codes.includes(error.code)) return error;
      throw error;
    });
    return `${result.stdout}${result.stderr}`;
  };
  return {
    ...{ scale, dir, checkout, env, meter, pids, killed, files, lab, slack, model, client, run },
    author,
    /** Tests in bubblewrap count against the limit of their general, while in a cluster they have Pods of their own. */
    makeRoomForTests: () => limits.find(({ name }) => name === AGENTS)?.resize(BUILDER_MIB),
    /** Runs a command against the node. */
    operate: (...args: string[]) => run([...args, '--socket', mesh.node(NODE).socket]),
    /** Makes the branches of the repository known to the checkout, as `origin/NAME`. */
    fetchBranches: () => git('-C', checkout, 'fetch', '--quiet'),
    sendWebhook(event: string, payload: object) {
      const body = JSON.stringify({ ...payload, repository, sender: { login: author.login } });
      const signature = `sha256=${createHmac('sha256', mesh.secret).update(body).digest('hex')}`;
      const headers = { 'x-github-event': event, 'x-github-delivery': randomUUID(), 'x-hub-signature-256': signature };
      return post('github', body, headers);
    },
    sendAlerts: (payload: object) =>
      post('alertmanager', JSON.stringify(payload), { authorization: `Bearer ${mesh.secret}` }),
    async settle() {
      await lab.deliveries.idle();
      await waitFor('all events to settle', async () => (await client.status()).events.open === 0, WAIT_MS);
    },
  };
}
