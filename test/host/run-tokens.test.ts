import assert from 'node:assert/strict';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { testMesh } from '../e2e/mesh.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { needTool } from './need.ts';

const LONG_MS = 90_000;
const TASK = '# Task 1: Totals\n\nAdd up what is in the basket.\n';

/**
 * Does its task, and then things that no agent should do: writes to a repository that it may only read, and reads one
 * that is not part of its task.
 */
const AGENT = `#!/bin/sh
cat > /dev/null
cp task/task.md done.md
cd "$WORKSPACE_DIR/platform"
git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m mine
git push "$PLATFORM_URL" HEAD:refs/heads/mine 2>&1 | sed 's/^/platform: /'
git ls-remote "\${PLATFORM_URL%/*}/payroll.git" 2>&1 | sed 's/^/payroll: /'
`;

test('host / runs / the tokens of an App give a run access only to the repositories that it names, one token each', async (t) => {
  needTool('bwrap');
  const lab = await startGitHubLab({
    repositories: [
      { name: 'acme/api', files: { 'README.md': 'An API.\n' }, isPrivate: true },
      { name: 'acme/platform', files: { '.taskmaster/docs/task-1/task.md': TASK }, isPrivate: true },
      { name: 'acme/payroll', files: { 'README.md': 'Who earns what.\n' }, isPrivate: true },
    ],
  });
  t.after(() => lab.stop());
  const dir = await mkdtemp('/var/tmp/mindmesh-tokens-');
  t.after(() => rm(dir, { recursive: true, force: true }));
  await chmod(dir, 0o711);
  await writeFile(join(dir, 'test-agent'), AGENT, { mode: 0o755 });
  const { mesh, end } = await testMesh({
    env: { PATH: `${dir}:${process.env.PATH}`, APP_KEY: lab.privateKey, MODEL_KEY: 'unused' },
    overrides: {
      github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } }, throttle: false },
      model: { baseUrl: 'http://127.0.0.1:9', apiKey: { env: 'MODEL_KEY' }, name: 'none' },
      jobs: { agent: 'test-agent' },
    },
  });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();

  const urls = { repositoryUrl: lab.gitUrl('acme/api'), docsRepositoryUrl: lab.gitUrl('acme/platform') };
  const spec = { taskId: 1, service: 'api', githubUser: 'octocat', ...urls };
  const client = mesh.client('orchestrator');
  const { branch } = await client.wantRun({ task: RunTaskSchema.parse({ kind: 'code', spec }) });
  const ended = async () => (await client.runs({ all: true })).find(({ phase }) => /Succeeded|Failed/.test(phase));
  const { run, phase, message } = await waitFor('the run to end', ended, LONG_MS);
  const said = String(await client.runOutput({ run }));
  assert.equal(phase, 'Succeeded', `${message}\n${said}`);
  assert.equal(await lab.bare('acme/api').text(['show', `${branch}:done.md`]), TASK.trim());
  assert.match(said, /^platform: .*403/m);
  assert.match(
    said,
    /^payroll: this run has no token for the repository \S+acme\/payroll\.git: it only has access to/m,
  );
  assert.deepEqual([...(await lab.bare('acme/platform').refs()).keys()], ['refs/heads/main']);
});
