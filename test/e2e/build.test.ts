import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { DEV_NODES, nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import packageJson from '../../package.json' with { type: 'json' };
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';

const { version } = packageJson;
const COMMIT = '1a2b3c4-dirty';

async function mindmesh(commit: string | undefined, ...argv: string[]): Promise<string> {
  const { command, args } = await releasedDaemon(commit);
  return runProgram(command, [...args, ...argv]);
}

test('e2e / build / version names the commit, if the build has one', async () => {
  assert.equal(await mindmesh(COMMIT, 'version'), `mindmesh ${version}+${COMMIT}\n`);
  assert.equal(await mindmesh(undefined, 'version'), `mindmesh ${version}\n`);
  assert.equal(await mindmesh(COMMIT, '--version'), `${version}\n`);
  const json: unknown = JSON.parse(await mindmesh(COMMIT, 'version', '-o', 'json'));
  assert.deepEqual(json, { version, commit: COMMIT, node: process.versions.node });
});

test('e2e / build / the dashboard does not call the methods of Map that only the newest browsers have', async () => {
  const [entry = ''] = (await releasedDaemon()).args;
  const scripts = globSync(join(dirname(entry), 'dashboard/assets/*.js'));
  assert.ok(scripts.length > 0);
  // BoundedMap defines them itself.
  for (const file of scripts)
    assert.equal(/.{40}(?<!this)\.getOrInsert/.exec(readFileSync(file, 'utf8'))?.[0], undefined);
});

test('e2e / build / status and peers name the commit of each node', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-build-'));
  const mesh = await DevMesh.prepare({
    dir,
    nodes: DEV_NODES.filter(({ role }) => role !== 'general'),
    preferPorts: false,
    launcher: await releasedDaemon(COMMIT),
    env: { OPENAI_API_KEY: '', OPENAI_BASE_URL: '' },
  });
  t.after(async () => {
    await mesh.stop();
    await rm(dir, { recursive: true, force: true });
  });
  mesh.startAll();
  await mesh.waitUntilReady();
  const { socket } = nodeFilePaths(mesh.node('orchestrator').dir);
  const build = `${version}+${COMMIT}`;
  const status = await mindmesh(undefined, 'status', '--socket', socket);
  assert.ok(status.includes(` ${build}, pid`), status);
  const [, ...rows] = (await mindmesh(undefined, 'peers', '--socket', socket)).trimEnd().split('\n');
  assert.deepEqual(
    rows.map((row) => row.split(' ').at(-1)),
    [build, build],
  );
});
