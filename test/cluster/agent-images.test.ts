import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import type { RunLine } from '../../protocols/api/run.ts';
import { agentImage } from '../../scripts/build/images/agent-image.ts';
import { cachedImage } from '../../scripts/build/images/cached-image.ts';
import { listPackageVersions } from '../../scripts/build/images/inventory.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { fillToolchainImage, MAKEFILE, REPORT, TOOLCHAIN_FILES, TOOLCHAIN_IMAGE } from '../support/toolchain-image.ts';
import { waitFor } from '../support/wait-for.ts';
import { DaemonPods } from './daemon-pods.ts';
import { BASH_IMAGE, giveImage, loadBashImage, loadNodeImage, NODE_IMAGE } from './own-images.ts';

const host = process.env.CLUSTER_TEST_ADDRESS ?? '';
/** For programs of half a gigabyte on a busy machine. */
const timeout = 900_000;
const TOKEN = ACCOUNTS['mesh-bot'].token;

const model = new LLMock({ host, port: 0 });
describe('coding agents in the images of repositories', { timeout }, () => {
  let lab: GitHubLab;
  let pods: DaemonPods;

  before(
    async () => {
      assert.ok(host, 'CLUSTER_TEST_ADDRESS must say where Pods reach this machine: see docs/testing.md');
      lab = await startGitHubLab({
        host,
        repositories: [
          { name: 'acme/tasks', files: { '.taskmaster/docs/task-1/task.md': '# Task 1: Totals\n' } },
          ...['api', 'no-git', 'no-bash'].map((name) => ({ name: `acme/${name}`, files: { Makefile: MAKEFILE } })),
        ],
      });
      const call = { name: 'Bash', arguments: JSON.stringify({ command: 'make test' }) };
      model.on({ toolName: 'Bash', hasToolResult: false }, { toolCalls: [call] });
      model.on({}, { content: 'One test fails.' });
      await model.start();
      giveImage(await agentImage());
      const inputs = [listPackageVersions(), JSON.stringify(TOOLCHAIN_FILES)];
      giveImage(await cachedImage(TOOLCHAIN_IMAGE, inputs, fillToolchainImage));
      await loadBashImage();
      await loadNodeImage();
      const secrets = { github: { token: TOKEN } };
      const images = [
        { repository: 'acme/no-git', image: BASH_IMAGE },
        { repository: 'acme/no-bash', image: NODE_IMAGE },
        { repository: 'acme/*', image: TOOLCHAIN_IMAGE.name },
      ];
      pods = await DaemonPods.start({
        generals: ['developer-general'],
        config: {
          github: { baseUrl: lab.url, throttle: false },
          effects: { pullRequests: 'on' },
          model: { provider: 'anthropic', baseUrl: `${model.url}/v1`, name: 'claude-opus-4' },
          jobs: { cpuRequest: '100m', memoryRequest: '256Mi', images },
          approvals: { wanted: [] },
        },
        secrets: {
          ops: { ...secrets, 'llm-secrets': { 'openai-api-key': 'sk-any' } },
          agents: secrets,
          'claude-jobs': { 'github-pat-mesh-bot': { token: TOKEN } },
        },
      });
      await pods.letRunsReach(host);
    },
    { timeout },
  );
  after(async () => {
    await pods?.stop();
    await model.stop();
    await lab?.stop();
  });

  async function runIn(name: string): Promise<{ readonly line: RunLine; readonly branch: string }> {
    const repositories = ['--repo', `${lab.url}/acme/tasks.git`, '--repository-url', `${lab.url}/acme/${name}.git`];
    const task = ['task', 'code', '1', '--service', name, ...repositories, '--github-user', 'mesh-bot'];
    const { branch, eventId } = JSON.parse(await pods.mindmesh(...task, '--output', 'json'));
    const look = async () => {
      const lines: RunLine[] = JSON.parse(await pods.mindmesh('runs', '--all', '--output', 'json'));
      return lines.find((line) => line.eventId === eventId && ['Succeeded', 'Failed'].includes(line.phase));
    };
    return { line: await waitFor('the run to end', look, 300_000), branch };
  }

  it("cluster / agent images / the agent tests with the image's toolchain, and the log shows the failure", {
    timeout,
  }, async () => {
    const { line, branch } = await runIn('api');
    assert.deepEqual([line.phase, line.message], ['Succeeded', undefined]);
    assert.equal(await lab.bare('acme/api').textOf(branch, 'report.txt'), REPORT);
    assert.match(await pods.mindmesh('runs', 'logs', line.run), /<- failed: Bash: make test\n[\s\S]*TestTotal failed/);
  });

  for (const program of ['git', 'bash']) {
    it(`cluster / agent images / an image without ${program} fails with the fix`, { timeout }, async () => {
      const { line } = await runIn(`no-${program}`);
      assert.equal(line.phase, 'Failed');
      assert.match(line.message ?? '', new RegExp(`has no ${program}: .*jobs\\.images`));
    });
  }
});
