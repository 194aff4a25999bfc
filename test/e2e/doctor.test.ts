import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { waitFor } from '../support/wait-for.ts';
import { AGENTS, NODE, testInstall } from './mesh.ts';

test('e2e / doctor / the orchestrator fails for a model that only the general cannot reach', async (t) => {
  const model = createServer((_, response) => response.end('{}')).listen(0, '127.0.0.1');
  await once(model, 'listening');
  t.after(() => model.close());
  const url = `http://127.0.0.1:${(model.address() as AddressInfo).port}/v1`;
  const { mesh, launcher, end } = await testInstall({ env: { OPENAI_API_KEY: 'test', OPENAI_BASE_URL: url } });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const findRow = async (name: string) => (await mesh.client(NODE).doctor()).find((row) => row.name === name);
  await waitFor('both nodes to be checked', async () => (await findRow('policy'))?.nodes?.length === 2);

  model.close().closeAllConnections();
  const args = [...launcher.args, 'doctor', '--config', nodeFilePaths(mesh.node(NODE).dir).config];
  const { status, stdout, stderr } = spawnSync(launcher.command, args, { encoding: 'utf8' });
  assert.match(stdout, /^models of openai +error +general +.*connection failed/m, stdout + stderr);
  assert.match(stdout, /^models of openai on general: /m);
  assert.equal(stdout.match(/^peers +ok +node \+1 /gm)?.length, 1, stdout);
  assert.equal(status, 1);

  mesh.child(AGENTS)?.signal('SIGKILL');
  await mesh.child(AGENTS)?.exited;
  assert.partialDeepStrictEqual(await findRow('node'), { state: 'warning', code: 'not-checked', nodes: [AGENTS] });
});
