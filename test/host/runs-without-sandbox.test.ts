import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmod, mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { RunLine } from '../../protocols/api/run.ts';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { testMesh } from '../e2e/mesh.ts';
import { makeBareRepository, startGitServer } from '../support/git-server.ts';
import { waitFor } from '../support/wait-for.ts';

const LONG_MS = 90_000;
const SECRET = 'sk-of-the-provider';
const NO_SANDBOX = { message: /on orchestrator, this machine has no sandbox/, fix: /apt-get install bubblewrap/ };
const AGENT = `#!/bin/sh
cat > /dev/null
env > environment.txt
`;

/** Returns a folder with every program of this machine except bubblewrap. */
async function programsIn(dir: string): Promise<string> {
  const programs = join(dir, 'programs');
  await mkdir(programs);
  const names = (await readdir('/usr/bin')).filter((name) => name !== 'bwrap');
  await Promise.all(names.map((name) => symlink(join('/usr/bin', name), join(programs, name))));
  await writeFile(join(programs, 'test-agent'), AGENT, { mode: 0o755 });
  return programs;
}

/** Starts a mesh on a machine without bubblewrap, with a repository for its runs. */
async function startBareMesh(t: TestContext, jobs = {}) {
  const dir = await mkdtemp('/var/tmp/mindmesh-bare-');
  t.after(() => rm(dir, { recursive: true, force: true }));
  await chmod(dir, 0o711);
  const git = await startGitServer(dir);
  t.after(() => git.close());
  const bare = makeBareRepository(dir, 'acme/platform', { '.taskmaster/tasks/tasks.json': '{}' });
  const { mesh, end } = await testMesh({
    env: { PATH: `${await programsIn(dir)}:${dirname(process.execPath)}`, KEY_OF_TEST: SECRET },
    overrides: {
      model: { baseUrl: 'http://127.0.0.1:9', apiKey: { env: 'KEY_OF_TEST' }, name: 'opus' },
      jobs: { agent: 'test-agent', ...jobs },
    },
  });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();

  const spec = { repositoryUrl: `${git.url}/acme/platform`, sourceBranch: 'main', githubUser: 'octocat' };
  /** @param node node that receives the request */
  const ended = async (node: string): Promise<RunLine & { readonly branch: string }> => {
    const { eventId, branch } = await mesh.client(node).wantRun({ task: RunTaskSchema.parse({ kind: 'docs', spec }) });
    const find = async () => {
      const runs = await mesh.client('orchestrator').runs({ all: true });
      return runs.find((run) => run.eventId === eventId && /Succeeded|Failed/.test(run.phase));
    };
    return { ...(await waitFor(`the run of ${node}`, find, LONG_MS)), branch };
  };
  return { mesh, bare, ended };
}

test('host / runs / without bubblewrap no agent starts by default', async (t) => {
  const { mesh, ended } = await startBareMesh(t);
  for (const node of ['orchestrator', 'aggregator']) await assert.rejects(ended(node), NO_SANDBOX);
  assert.deepEqual(await mesh.client('orchestrator').events({ kind: 'run_requested' }), []);
});

test('host / runs / with jobs.host: node and no bubblewrap, an agent handles only requests made at its own node', async (t) => {
  const { mesh, bare, ended } = await startBareMesh(t, { host: 'node' });
  const own = await ended('orchestrator');
  assert.equal(own.phase, 'Succeeded', `${own.message}`);
  assert.match(String(own.message), /without a sandbox.*apt-get install bubblewrap/);
  const environment = execFileSync('git', ['-C', bare, 'show', `${own.branch}:environment.txt`], { encoding: 'utf8' });
  assert.match(environment, /^HOME=\/var\/tmp\/mindmesh-\S+\/home$/m);
  assert.ok(!environment.includes(SECRET), environment);

  await assert.rejects(ended('aggregator'), NO_SANDBOX);

  const { concerns } = await mesh.status('orchestrator');
  assert.match(concerns.find(({ about }) => about === 'runs')?.problem ?? '', /bubblewrap is not installed/);
});
