import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import type { RunLine } from '../../protocols/api/run.ts';
import { agentImage } from '../../scripts/build/images/agent-image.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { DaemonPods, ORCHESTRATOR } from './daemon-pods.ts';
import { giveImage } from './own-images.ts';

const host = process.env.CLUSTER_TEST_ADDRESS ?? '';
/** For programs of half a gigabyte on a busy machine. */
const LONG_MS = 900_000;
const TOKEN = ACCOUNTS['mesh-bot'].token;

const model = new LLMock({ host, port: 0 });
describe('coding agents in Jobs of a cluster', { timeout: LONG_MS }, () => {
  let lab: GitHubLab;
  let pods: DaemonPods;

  before(
    async () => {
      assert.ok(host, 'CLUSTER_TEST_ADDRESS must say where Pods reach this machine: see docs/testing.md');
      lab = await startGitHubLab({
        host,
        repositories: [
          { name: 'acme/platform', files: { '.taskmaster/tasks/tasks.json': '{"master":{"tasks":[]}}' } },
          { name: 'acme/tasks', files: { '.taskmaster/docs/task-1/task.md': '# Task 1: Totals\n' } },
          { name: 'acme/api', files: { 'README.md': 'An API.\n' } },
          { name: 'acme/web', files: { 'README.md': 'A page.\n' } },
        ],
      });
      await model.start();
      giveImage(await agentImage());
      const secrets = { github: { token: TOKEN } };
      pods = await DaemonPods.start({
        generals: ['documentation-general', 'developer-general'],
        config: {
          github: { baseUrl: lab.url, throttle: false },
          effects: { pullRequests: 'on' },
          model: { provider: 'anthropic', baseUrl: `${model.url}/v1`, name: 'claude-opus-4' },
          jobs: { cpuRequest: '100m', memoryRequest: '256Mi' },
          approvals: { wanted: [] },
          runs: [{ repository: 'acme/api', githubUser: 'mesh-bot' }],
        },
        secrets: {
          ops: { ...secrets, 'llm-secrets': { 'openai-api-key': 'sk-any' } },
          agents: secrets,
          'claude-jobs': { 'github-pat-mesh-bot': { token: TOKEN } },
        },
      });
      await pods.letRunsReach(host);
    },
    { timeout: LONG_MS },
  );
  after(async () => {
    await pods?.stop();
    await model.stop();
    await lab?.stop();
  });

  /** Scripts the agent's first tool call and its final message. */
  function script(userMessage: RegExp, name: string, input: object, content: string): void {
    model.clearFixtures();
    const isFirst = ({ messages }: { messages: readonly { role: string }[] }) => messages.at(-1)?.role === 'user';
    model.on({ userMessage, predicate: isFirst }, { toolCalls: [{ name, arguments: JSON.stringify(input) }] });
    model.on({ userMessage }, { content, usage: { input_tokens: 100, output_tokens: 7 } });
  }

  /** @returns its branch */
  async function runEnds(...task: string[]): Promise<string> {
    const { branch, eventId } = JSON.parse(
      await pods.mindmesh('task', ...task, '--github-user', 'mesh-bot', '--output', 'json'),
    );
    const look = async () => {
      const lines: RunLine[] = JSON.parse(await pods.mindmesh('runs', '--all', '--output', 'json'));
      return lines.find((line) => line.eventId === eventId && ['Succeeded', 'Failed'].includes(line.phase));
    };
    const line = await waitFor('the run to end', look, 300_000);
    assert.deepEqual([line.phase, line.message], ['Succeeded', undefined]);
    return branch;
  }

  interface Pull {
    readonly title: string;
    readonly head: { readonly ref: string };
  }

  async function pullOf(repository: string, branch: string): Promise<string> {
    const look = async () => {
      const about = { owner: 'acme', repo: repository };
      const { data } = await lab.client('mesh-bot').request('GET /repos/{owner}/{repo}/pulls', about);
      return (data as readonly Pull[]).find(({ head }) => head.ref === branch)?.title;
    };
    return await waitFor('its pull request', look, 240_000);
  }

  it('cluster / agents / Claude Code documents tasks in a Job, and the mesh opens the pull request', {
    timeout: LONG_MS,
  }, async () => {
    const file_path = '/workspace/repository/.taskmaster/docs/task-1/task.md';
    script(/Write the documentation/, 'Write', { file_path, content: '# Task 1: Totals\n' }, 'Documented one task.');
    const url = `${lab.url}/acme/platform.git`;
    const branch = await runEnds('docs', '--repository-url', url, '--source-branch', 'main', '--model', 'opus');
    assert.equal(await pullOf('platform', branch), 'Document the tasks of platform');
  });

  it('cluster / agents / Claude Code implements a task in a Job, and a second run continues with its branch', {
    timeout: LONG_MS,
  }, async () => {
    const repositories = ['--repo', `${lab.url}/acme/tasks.git`, '--repository-url', `${lab.url}/acme/web.git`];
    const task = ['code', '1', '--service', 'web', ...repositories];
    const file = (name: string) => ({ file_path: `/workspace/repository/${name}`, content: '1;\n' });
    script(/Implement task 1/, 'Write', file('total.js'), 'It adds up.');
    const branch = await runEnds(...task);
    assert.equal(await pullOf('web', branch), 'Task 1: Totals');

    script(/Add taxes/, 'Write', file('taxes.js'), 'Taxes too.');
    assert.equal(await runEnds(...task, '--continue-session', '--prompt-modification', 'Add taxes.'), branch);
    for (const name of ['total.js', 'taxes.js']) {
      assert.equal(await lab.bare('acme/web').textOf(branch, name), '1;\n');
    }
  });

  it('cluster / agents / an open-source agent implements a task in a Job', { timeout: LONG_MS }, async () => {
    await pods.kubectl('ops', 'set', 'env', `deployment/${ORCHESTRATOR.name}`, 'JOB_AGENT=pi');
    await pods.rolledOut(ORCHESTRATOR);
    script(/Implement task 1/, 'write', { path: 'total.js', content: '1;\n' }, 'It adds up.');
    const repositories = ['--repo', `${lab.url}/acme/tasks.git`, '--repository-url', `${lab.url}/acme/api.git`];
    const branch = await runEnds('code', '1', '--service', 'api', ...repositories);
    assert.equal(await pullOf('api', branch), 'Task 1: Totals');
  });

  it('cluster / agents / an approved issue arrives through the Service and ends in a pull request', {
    timeout: LONG_MS,
  }, async () => {
    lab.hook({ url: `${await pods.ingestUrl()}/webhook/github`, secret: pods.secret });
    const alice = lab.as('alice', 'acme/api');
    script(/Implement/, 'write', { path: 'mean.js', content: '2;\n' }, 'There is a mean.');
    const issue = await alice.openIssue({ title: 'Add a mean', body: 'The API wants a mean of all prices.' });
    await alice.label(issue, 'ready-for-dev');
    assert.match(await pullOf('api', `feature/issue-${issue}-implementation`), /mean/);
  });
});
