// node test/surface/make-data-dir.ts: creates the data directory of a node of the newest release with examples of
// everything, and stores what the node reports about it, and its backup.
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { GENERALS } from '../../protocols/generals.ts';
import { daemonOfRelease } from '../../scripts/rigs/surface/daemon-of-release.ts';
import { goldenOf, NEWEST_RELEASE } from '../../scripts/rigs/surface/releases.ts';
import { FILES, IssueStory, STATES } from '../e2e/issue-story.ts';
import { scriptedGenerals } from '../e2e/scripted-generals.ts';
import { postWebhook } from '../support/github.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { startReadOnlyNode } from './old-node.ts';
import { askAll } from './told.ts';

const NODE = 'orchestrator';
const WAIT_MS = 120_000;
const ISSUE = { number: 40, title: 'A long one', body: 'Short.', user: { login: 'ann' } };
const GOLDEN = goldenOf(NEWEST_RELEASE);

const launcher = await daemonOfRelease(NEWEST_RELEASE);
const dir = await mkdtemp(join(tmpdir(), 'mindmesh-old-data-'));
try {
  const since = new Date().toISOString().slice(0, 10);
  const node = await live();
  const { child, socket } = await startReadOnlyNode(node, launcher);
  const told = await askAll(socket, since);
  const backup = ['backup', join(GOLDEN, 'backup.gz'), '--with-keys', '--force', '--socket', socket];
  execFileSync(launcher.command, [...launcher.args, ...backup]);
  child.signal('SIGTERM');
  await child.exited;
  await writeFile(join(GOLDEN, 'data-dir.json.gz'), gzipSync(JSON.stringify({ since, told }), { level: 9 }));
  const tar = execFileSync('tar', ['c', '-C', node, 'data'], { maxBuffer: 1e9 });
  await writeFile(join(GOLDEN, 'data-dir.tar.gz'), gzipSync(tar, { level: 9 }));
} finally {
  await rm(dir, { recursive: true, force: true });
}

/**
 * Runs one node with all roles: one issue passes through all states, another one waits for an approval, and some tasks
 * fail.
 */
async function live(): Promise<string> {
  const name = 'rebate';
  const model = await scriptedGenerals([name]);
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/shop', files: FILES }] });
  const mesh = await DevMesh.prepare({
    dir,
    preferPorts: false,
    launcher,
    nodes: [{ name: NODE, role: 'aggregator', cluster: 'test', region: 'test', generals: [], preferredPort: 0 }],
    env: { OWN: lab.privateKey, OPENAI_BASE_URL: `${model.url}/v1`, OPENAI_API_KEY: 'test' },
    overrides: {
      node: { roles: ['aggregator', 'orchestrator', 'general'] },
      http: { orchestrator: { port: 0 }, general: { port: 0 } },
      generals: GENERALS.map((general) => general.name),
      effects: { comments: 'on', reviews: 'on', labels: 'on', checks: 'on', pullRequests: 'on', merges: 'on' },
      approvals: { autoMerge: ['acme/*'] },
      github: { baseUrl: lab.url, throttle: false, app: { id: lab.app.id, privateKey: { env: 'OWN' } } },
      model: { prices: { input: 1, output: 2 } },
      jobs: { host: 'node', agent: 'true' },
      routes: [{ name: 'nobody', match: { kind: 'discussion' }, generals: ['nobody-general'] }],
      routing: { waitingDeadline: '1s' },
    },
  });
  try {
    mesh.startAll();
    await mesh.waitUntilReady();
    const url = mesh.url(NODE);
    const client = mesh.client(NODE);
    lab.hook({ url: `${url}/webhook/github`, secret: mesh.secret });
    const story = new IssueStory({ name, builder: 'developer' }, { lab, mesh });
    for (const state of STATES) {
      if (story.acts(state)) await story.act(state);
      await story.follows(state);
    }
    const waiting = new IssueStory({ name: 'discount' }, { lab, mesh });
    for (const state of ['opened', 'answered'] as const) {
      await waiting.act(state);
      await waiting.follows(state);
    }
    // Too large for a record, so its body is stored as a blob.
    await post(url, mesh.secret, 'issues', { action: 'edited', issue: { ...ISSUE, body: 'long '.repeat(20_000) } });
    for (const number of [41, 42]) {
      await post(url, mesh.secret, 'discussion', { action: 'created', discussion: { ...ISSUE, number } });
    }
    const letters = await waitFor(
      'two dead letters',
      async () => {
        const found = (await client.deadLetters()).filter(({ general }) => general === 'nobody-general');
        return found.length === 2 ? found : undefined;
      },
      WAIT_MS,
    );
    await client.drop({ id: letters[0]?.eventId ?? '' });
    await client.wantRun({
      task: {
        kind: 'docs',
        spec: { repositoryUrl: `${lab.url}/acme/shop.git`, sourceBranch: 'main', githubUser: 'octocat' },
      },
      by: 'ada',
    });
    await waitFor(
      'all to settle',
      async () => {
        const lines = await client.events({ limit: 1_000 });
        await lab.deliveries.idle();
        return lines.every(({ state }) => state !== 'accepted' && state !== 'running' && state !== 'received');
      },
      WAIT_MS,
    );
    return mesh.node(NODE).dir;
  } finally {
    await mesh.stop();
    await lab.stop();
    await model.stop();
  }
}

async function post(url: string, secret: string, event: string, payload: object): Promise<void> {
  const body = { ...payload, repository: { full_name: 'acme/shop' }, sender: { login: 'ann', type: 'User' } };
  const { status } = await postWebhook(url, secret, { event, payload: body });
  if (status !== 202) throw new Error(`${event} was answered ${status}`);
}
