import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { makeBareRepository, startGitServer } from '../support/git-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { needTool } from './need.ts';
import { processesWith } from './processes-with.ts';
import { PATIENT, prepareTwoBuilds } from './two-builds.ts';

const WAIT_MS = 90_000;
const MARK = `56${process.pid}.5`;
const FILE = '.taskmaster/docs/task-1/task.md';

test('host / upgrade / a run that 59284aba has stranded continues', PATIENT, async (t) => {
  needTool('bwrap');
  const dir = await mkdtemp('/var/tmp/mindmesh-runs-');
  await chmod(dir, 0o711);
  const writeAgent = (script: string) =>
    writeFile(join(dir, 'test-agent'), `#!/bin/sh\ncat > /dev/null\n${script}\n`, { mode: 0o755 });
  await writeAgent(`exec sleep ${MARK}`);
  const git = await startGitServer(dir);
  const bare = makeBareRepository(dir, 'acme/platform', {
    '.taskmaster/tasks/tasks.json': '{"master":{"tasks":[]}}',
  });
  const { mesh, startAll, end } = await prepareTwoBuilds('59284aba', {
    withoutCredentials: false,
    env: { PATH: `${dir}:${process.env.PATH}` },
    overrides: { model: { baseUrl: `${git.url}/no-model`, name: 'opus' }, jobs: { agent: 'test-agent' } },
  });
  t.after(async () => {
    await end();
    await git.close();
    await rm(dir, { recursive: true, force: true });
  });
  const listProblems = async (name: string) =>
    (await mesh.status(name)).concerns.filter(({ about }) => about === 'runs' || about === 'log');
  await startAll('aggregator', 'orchestrator', 'general');

  const client = mesh.client('orchestrator');
  const spec = { repositoryUrl: `${git.url}/acme/platform`, sourceBranch: 'main', githubUser: 'octocat' };
  const { branch, eventId: id } = await client.wantRun({ task: RunTaskSchema.parse({ kind: 'docs', spec }) });
  await waitFor('the agent to work', async () => (await processesWith(MARK)) > 0, WAIT_MS);
  await client.orderSession({ id, order: 'pause' });
  await waitFor('the agent to end', async () => (await processesWith(MARK)) === 0, WAIT_MS);
  await writeAgent(`mkdir -p $(dirname ${FILE}) && echo Done. > ${FILE}`);
  await client.orderSession({ id, order: 'resume' });
  const { log } = nodeFilePaths(mesh.node('orchestrator').dir);
  await waitFor('the run to strand', async () => (await readFile(log, 'utf8')).includes('"step":"repeat"'), WAIT_MS);

  await Promise.all(mesh.nodes.map(({ name }) => mesh.kill(name)));
  await startAll();
  await waitFor('the event to settle', async () => (await mesh.client('aggregator').explain(id)).settled, WAIT_MS);
  assert.equal(execFileSync('git', ['-C', bare, 'show', `${branch}:${FILE}`], { encoding: 'utf8' }), 'Done.\n');
  for (const name of ['orchestrator', 'aggregator']) {
    const runs = await mesh.client(name).runs({ all: true });
    assert.deepEqual(
      runs.map(({ phase, attempt }) => [phase, attempt]),
      [['Succeeded', 2]],
      name,
    );
    assert.deepEqual(await listProblems(name), [], name);
  }
});
