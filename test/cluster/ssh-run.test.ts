import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { AGENT_IMAGE, agentImage } from '../../scripts/build/images/agent-image.ts';
import { makeBareRepository } from '../support/git-server.ts';
import { startSshServer } from '../support/ssh-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { inNamespace } from './namespace.ts';
import { giveImage } from './own-images.ts';
import { startRunDaemon } from './run-daemon.ts';

const host = process.env.CLUSTER_TEST_ADDRESS ?? '';
/** For an image of half a gigabyte on a busy machine. */
const LONG_MS = 900_000;

test('cluster / SSH / a Job reads and pushes with the key in the Secret of its user', {
  timeout: LONG_MS,
}, async () => {
  assert.ok(host, 'CLUSTER_TEST_ADDRESS must say where Pods reach this machine: see docs/testing.md');
  giveImage(await agentImage());
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-ssh-'));
  const ssh = await startSshServer(join(dir, 'ssh'), host);
  const bare = makeBareRepository(dir, 'acme/api', { '.taskmaster/docs/task-1/task.md': '# Task 1: Totals\n' });
  const key = join(dir, 'key');
  writeFileSync(key, ssh.privateKey, { mode: 0o600 });
  try {
    await inNamespace(async (namespace) => {
      await namespace.kubectl('create', 'secret', 'generic', 'github-ssh-ada', `--from-file=ssh-privatekey=${key}`);
      // An agent that writes down its prompt.
      const jobs = { image: AGENT_IMAGE, agent: 'tee told.md', memoryRequest: '64Mi' };
      const { client, stop } = await startRunDaemon({ namespace: namespace.name, jobs });
      try {
        const url = `${ssh.url}${bare}`;
        const spec = { taskId: 1, service: 'api', repositoryUrl: url, docsRepositoryUrl: url, githubUser: 'ada' };
        const { branch } = await client.wantRun({ task: RunTaskSchema.parse({ kind: 'code', spec }) });
        const isOver = async () => (await client.runs({ all: true })).find(({ phase }) => /^(Succ|Fail)/.test(phase));
        const ended = await waitFor('the run to end', isOver, LONG_MS);
        assert.deepEqual([ended.phase, ended.message], ['Succeeded', undefined]);
        const told = execFileSync('git', ['-C', bare, 'show', `${branch}:told.md`], { encoding: 'utf8' });
        assert.match(told, /Implement task 1/);
        assert.match(String(await client.runOutput({ run: ended.run, artifact: 'patch' })), /^\+\+\+ b\/told\.md$/m);
        assert.doesNotMatch(String(await client.runOutput({ run: ended.run, artifact: 'transcript' })), /PRIVATE KEY/);
      } finally {
        await stop();
      }
    });
  } finally {
    await ssh.close();
    rmSync(dir, { recursive: true });
  }
});
