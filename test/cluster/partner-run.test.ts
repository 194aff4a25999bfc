import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { POLICY_FILE_NAME, prepareTwoOrgs, type TwoOrgs } from '../../daemon/commands/dev/two-orgs.ts';
import { agentImage } from '../../scripts/build/images/agent-image.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { type Namespace, openNamespace } from './namespace.ts';
import { giveImage } from './own-images.ts';
import { addRunKinds } from './run-daemon.ts';

const host = process.env.CLUSTER_TEST_ADDRESS ?? '';
const LONG_MS = 600_000;
const BORROWED = 'developer-general-at-globex';
const MARK = 'a-mean-that-nobody-else-asks-for';

describe('a coding agent that works for a partner', { timeout: 2 * LONG_MS }, () => {
  const model = new LLMock({ host, port: 0 });
  let lab: GitHubLab;
  let orgs: TwoOrgs;
  let dir: string;
  let namespace: Namespace;

  before(async () => {
    giveImage(await agentImage());
    await addRunKinds();
    namespace = await openNamespace();
    const isFirst = ({ messages }: { messages: readonly { role: string }[] }) => messages.at(-1)?.role === 'user';
    const file = { path: 'mean.js', content: '2;\n' };
    const write = { toolCalls: [{ name: 'write', arguments: JSON.stringify(file) }] };
    model.on({ userMessage: /Implement issue/, predicate: isFirst }, write);
    const usage = { prompt_tokens: 11, completion_tokens: 3 };
    model.on({ userMessage: /Implement issue/ }, { content: 'There is a mean.', usage });
    await model.start();
    lab = await startGitHubLab({ host, repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
    dir = await mkdtemp(join(tmpdir(), 'mindmesh-partner-run-'));
    const env = { APP_KEY: lab.privateKey, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: `${model.url}/v1` };
    orgs = await prepareTwoOrgs({ dir, preferPorts: false, launcher: await releasedDaemon(), env });
    const github = { baseUrl: lab.url, throttle: false };
    const app = { id: lab.app.id, privateKey: { env: 'APP_KEY' } };
    const resources = { memoryRequest: '256Mi', cpuRequest: '100m' };
    const jobs = { host: 'kubernetes', namespace: namespace.name, agent: 'pi', ...resources };
    const routes = [{ name: 'builds', match: { kind: 'issue_opened' }, generals: [BORROWED] }];
    await configure('acme', () => ({ github: { ...github, app }, routes }));
    await configure('globex', ({ role }) => ({
      github,
      ...(role === 'general' ? { generals: ['developer-general'] } : { jobs }),
    }));
    await allow(
      'acme',
      'share',
      '{ name: issues, kinds: [issue_opened, issue_labeled], private: true, fields: text, code: true }',
    );
    await allow('globex', 'accept', '{ name: builds, generals: developer, approval: none, runs: true }');
    for (const mesh of [orgs.acme, orgs.globex]) mesh.startAll();
    await Promise.all([orgs.acme.waitUntilReady(), orgs.globex.waitUntilReady()]);
    lab.hook({ url: `${orgs.acme.url('aggregator')}/webhook/github`, secret: orgs.acme.secret });
  });
  after(async () => {
    await Promise.all([orgs?.acme.stop(), orgs?.globex.stop()]);
    await lab?.stop();
    await model.stop();
    await namespace?.close();
    await rm(dir, { recursive: true, force: true });
  });

  async function configure(org: keyof TwoOrgs, more: (node: { readonly role: string }) => object): Promise<void> {
    for (const node of orgs[org].nodes) {
      const file = nodeFilePaths(node.dir).config;
      await writeFile(file, JSON.stringify({ ...JSON.parse(await readFile(file, 'utf8')), ...more(node) }));
    }
  }

  /** Replaces the rules of the policy by one. */
  async function allow(org: string, list: 'share' | 'accept', rule: string): Promise<void> {
    const file = join(dir, org, POLICY_FILE_NAME);
    const [known = ''] = (await readFile(file, 'utf8')).split(`    ${list}:`);
    await writeFile(file, `${known}    ${list}:\n      - ${rule}\n`);
  }

  it('cluster / partner run / reads one repository with a token of its owner, pushes nothing, and returns a signed patch', {
    timeout: LONG_MS + 10_000,
  }, async () => {
    const alice = lab.as('alice');
    await alice.openIssue({ title: MARK, body: 'Beside the sum.' });
    const client = orgs.acme.client('orchestrator');
    const settled = async () => {
      const [event] = (await client.events({ limit: 10 })).filter(({ kind }) => kind === 'issue_opened');
      const story = await client.explain(event?.eventId ?? '');
      return story.settled && story.tasks;
    };
    const tasks = await waitFor('the answer', settled, LONG_MS);
    const [run] = await orgs.globex.client('globex-orchestrator').runs({ all: true });
    const result = tasks.find(({ general }) => general === BORROWED)?.result;
    assert.ok(result, JSON.stringify([tasks, run]));
    assert.deepEqual([result.answer.summary, result.agent], ['There is a mean.', 'pi']);
    const patch = String(await client.runOutput({ run: result.lentBy?.run ?? '', artifact: 'patch' }));
    assert.match(patch, /^\+2;$/m);
    assert.equal(await lab.bare().text(['branch', '--format=%(refname:short)']), 'main');

    assert.deepEqual(
      [run?.repository, run?.phase, result.lentBy?.usage.promptTokens],
      ['org/acme', 'Succeeded', run?.usage?.promptTokens],
    );
    const kept = spawnSync('grep', ['-rl', MARK, join(dir, 'globex')], { encoding: 'utf8' });
    assert.deepEqual([kept.stdout, kept.status], ['', 1], 'no file of globex has the text');
  });

  it('cluster / partner run / a task that somebody schedules for the partner begins a Job there', {
    timeout: LONG_MS + 10_000,
  }, async () => {
    const { acme } = orgs;
    const response = await fetch(`${acme.url('orchestrator')}/schedule`, {
      method: 'POST',
      headers: { authorization: `Bearer ${acme.token}`, 'content-type': 'application/json' },
      body: JSON.stringify({ org: 'globex', task: 'A mean\n\nBeside the sum.', repository: 'acme/app' }),
    });
    const { eventId, agent, cluster } = Object(await response.json());
    assert.deepEqual([response.status, agent, cluster], [202, BORROWED, acme.node('orchestrator').cluster]);
    const client = acme.client('orchestrator');
    const story = await waitFor(
      'its end',
      async () => {
        const told = await client.explain(eventId);
        return told.settled && told;
      },
      LONG_MS,
    );
    const result = story.tasks[0]?.result;
    assert.deepEqual(
      [result?.answer.summary, result?.agent, result?.lentBy?.org],
      ['There is a mean.', 'pi', 'globex'],
    );
    assert.equal((await orgs.globex.client('globex-orchestrator').runs({ all: true })).length, 2);
  });
});
