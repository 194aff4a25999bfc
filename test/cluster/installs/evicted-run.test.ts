// A Helm install builds an issue of a real Gitea with Claude Code, as docs/runs.md says.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import packageJson from '../../../package.json' with { type: 'json' };
import type { PeerView, StatusView } from '../../../protocols/api/operator.ts';
import type { RunLine } from '../../../protocols/api/run.ts';
import { AGENT_IMAGE, agentImage } from '../../../scripts/build/images/agent-image.ts';
import { DAEMON_IMAGE } from '../../../scripts/build/images/daemon-image.ts';
import { nodeImage } from '../../../scripts/build/images/language-images.ts';
import { writeChart } from '../../../scripts/build/packages/kubernetes.ts';
import { installHelm } from '../../../scripts/build/packages/programs.ts';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { blocksOf, readSection } from '../../journeys/manual.ts';
import { waitFor } from '../../support/wait-for.ts';
import { type Forge, startForge } from '../clusters/forge.ts';
import { giveDaemonImage } from '../daemon-pods.ts';
import { kubectl } from '../kubectl.ts';
import { giveImage } from '../own-images.ts';
import { ingestUrl, mindmesh, REPOSITORY, ROOT, shell, tagImage } from './operator.ts';
import { RELEASED_INSTALL, toReleasedValues } from './released-guide.ts';

const { version } = packageJson;
const WAIT_MS = 240_000;
const API = '/repos/acme/shop';
const JOBS = 'mindmesh-jobs';
const RUNS = readSection('docs/runs.md', '### In Kubernetes');
/** The work of the second Job breaks the test. */
const FILES = {
  'package.json': JSON.stringify({ scripts: { test: 'node --test' } }),
  'test/files.test.js': `require('node:test')('one file', (t) => t.assert.ok(!require('node:fs').existsSync('second.txt')));\n`,
};

describe('cluster / installs / an evicted run', () => {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-evicted-'));
  const model = new LLMock({ host: NODE_ADDRESS, port: 0 });
  let forge: Forge;
  let command = 'echo first > first.txt; sleep 600';

  const type = (commands: string) => shell(`mindmesh() { node ${ROOT}/daemon/main.ts "$@"; }\n${commands}`, dir);
  const ask = async <T>(...args: string[]): Promise<T> => JSON.parse(await mindmesh('mindmesh', ...args, '-o', 'json'));
  const read = <T>(path: string) => forge.owner.request<T>(`GET ${API}/${path}`);

  /** Each Job's agent runs `command` once. */
  function scriptModel(): void {
    const sent = new Set<string>();
    model.on({ toolName: 'Bash' }, () => {
      if (sent.has(command)) return { content: 'There is a mean now.' };
      sent.add(command);
      return { toolCalls: [{ name: 'Bash', arguments: JSON.stringify({ command, timeout: 600_000 }) }] };
    });
    const clear = { needs_clarification: false, questions: [], refined_description: 'Add the mean of all prices.' };
    model.on({ systemMessage: 'You are a product owner' }, { content: JSON.stringify(clear) });
    const silent = { summary: 'Read.', findings: [], recommendations: [], confidence: 0.9, labels: [] };
    model.on({ predicate: () => true }, { content: JSON.stringify(silent) });
  }

  before(async () => {
    process.env.PATH = `${dirname(await installHelm())}:${process.env.PATH}`;
    writeChart(join(dir, `mindmesh-chart-${version}.tgz`), version, `${REPOSITORY}:${version}`);
    await giveDaemonImage();
    tagImage(DAEMON_IMAGE, `${REPOSITORY}:${version}`);
    giveImage(await agentImage());
    tagImage(AGENT_IMAGE, `${REPOSITORY}-agent:${version}`);
    giveImage(await nodeImage());
    forge = await startForge();
    await forge.create('shop', FILES);
    scriptModel();
    await model.start();
  });

  after(async () => {
    await Promise.all([model.stop(), forge?.stop()]);
    rmSync(dir, { recursive: true });
  });

  test('the values of the released guides install an org that requires credentials', async () => {
    const values = toReleasedValues(forge, model.url);
    values.settings.agents.runs = [{ repository: forge.nameOf('*'), githubUser: 'mesh-bot' }];
    const agentEgress = [{ to: [{ ipBlock: { cidr: `${NODE_ADDRESS}/32` } }] }];
    writeFileSync(join(dir, 'values.yaml'), JSON.stringify({ ...values, agentEgress }));
    writeFileSync(join(dir, 'webhook-secret'), 'what GitHub signs with');
    writeFileSync(join(dir, 'gitea-token'), `${values.keys['gitea-token']}\n`);
    await type(RELEASED_INSTALL + blocksOf(RUNS, 'sh').join(''));
    const isRequired = async () =>
      (await ask<PeerView[]>('peers')).filter(({ live, credential }) => live && credential?.required).length === 2;
    await waitFor('credentials to be required', isRequired, WAIT_MS);
  });

  test('an approved issue starts a Job, whose Pod is evicted while the agent works', async () => {
    const events = ['issues', 'issue_comment', 'pull_request'];
    await forge.sendEventsTo(`${await ingestUrl('mindmesh')}/webhook/gitea`, events);
    await forge.owner.request(`POST ${API}/issues`, { title: 'Add a mean', body: 'We need the mean of all prices.' });
    const findApproval = async () => /\/mindmesh ok \w+/.exec(JSON.stringify(await read('issues/1/comments')))?.[0];
    const body = await waitFor('the request for approval', findApproval, WAIT_MS);
    await forge.owner.request(`POST ${API}/issues/1/comments`, { body });
    const findWorkingPod = async () => {
      const pod = await kubectl(['get', 'pods', '-n', JOBS, '-ojsonpath={.items[0].metadata.name}']);
      return (await kubectl(['exec', '-n', JOBS, pod, '--', 'cat', '/workspace/repository/first.txt'])) && pod;
    };
    const name = await waitFor('the agent to write a file', findWorkingPod, WAIT_MS);
    command = 'echo second > second.txt';
    const input = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace: JOBS } });
    await kubectl(['create', '--raw', `/api/v1/namespaces/${JOBS}/pods/${name}/eviction`, '-f', '-'], { input });
  });

  test('a second Job finishes the pull request with the work of both, and releases the branch', async () => {
    const files = await waitFor('the pull request', () => read<{ filename: string }[]>('pulls/2/files'), WAIT_MS);
    assert.deepEqual(
      files.map(({ filename }) => filename),
      ['first.txt', 'second.txt'],
    );
    const runs = await ask<RunLine[]>('runs', '--all');
    assert.deepEqual(
      runs.map(({ phase, attempt }) => [phase, attempt]),
      [['Succeeded', 2]],
    );
    assert.deepEqual(await ask('locks'), []);
    assert.equal((await read<unknown[]>('pulls?state=all')).length, 1);
    const { concerns } = await ask<StatusView>('status');
    assert.deepEqual(
      concerns.filter(({ about }) => ['runs', 'log'].includes(about)),
      [],
    );
    for (const [pod, namespace] of [
      ['mindos-orchestrator-0', 'mindmesh'],
      ['generals-0', 'mindmesh-agents'],
    ] as const)
      assert.doesNotMatch(await kubectl(['logs', pod, '-n', namespace]), /record-refused/);
  });

  test('the general ran the tests in its own Jobs, and reports the one that the agent broke', async () => {
    const { body } = await read<{ body: string }>('pulls/2');
    assert.match(body, /Tests fail with this change.*\| 1 ran: 1 passed, 0 failed \| \*\*1 ran: 0 passed, 1 failed/s);
    assert.doesNotMatch(body, /These tests pass/);
  });
});
