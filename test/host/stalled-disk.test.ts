import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { buildSlowSync } from '../../bench/shim/build-shim.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import type { ReadinessCheck } from '../../daemon/web/http/routes/ops.ts';
import { STALL_MS } from '../../roles/replica/stall-watch.ts';
import { waitFor } from '../support/wait-for.ts';
import { needTool } from './need.ts';
import {
  awaitTasks,
  findDiskConcern,
  freezeBusyNode,
  HEALTHY,
  openIssues,
  prepareFreezing,
  prepareTwoNodes,
  readReadiness,
  STORY_MS,
  TROUBLED,
} from './stalled-disk.ts';

test('host / stalled disk / the other node does the work, and the node returns by itself', { timeout: STORY_MS }, (t) =>
  freezeBusyNode(t),
);

test('host / stalled disk / is found on a node that has nothing to write', { timeout: STORY_MS }, async (t) => {
  const { mesh, freeze, thaw } = await prepareFreezing(t);
  mesh.startAll();
  await mesh.waitUntilReady();
  freeze();
  await waitFor('the stall in the status of its peer', () => findDiskConcern(mesh, HEALTHY), 70_000);
  assert.equal(await readReadiness(mesh, TROUBLED), 503);
  thaw();
  await waitFor('the node to be ready', async () => (await readReadiness(mesh, TROUBLED)) === 200);
});

test('host / slow disk / two seconds for each sync are no stall', { timeout: STORY_MS }, async (t) => {
  needTool('cc');
  const { mesh, dir } = await prepareTwoNodes(t);
  mesh.start(HEALTHY);
  mesh.start(TROUBLED, await buildSlowSync(dir, 2_000));
  await waitFor('the slow node to be ready', async () => (await readReadiness(mesh, TROUBLED)) === 200, 120_000);
  await mesh.waitUntilReady();
  const ids = [];
  // Some write is pending all the time, for much longer than a stall takes.
  for (const end = performance.now() + 2 * STALL_MS; performance.now() < end;) {
    const startedAt = performance.now();
    ids.push(...(await openIssues(mesh, TROUBLED, ids.length + 1, 2)));
    assert.ok(performance.now() - startedAt >= 2_000, 'the disk is slow');
    assert.equal(await findDiskConcern(mesh, HEALTHY), undefined);
    // Under constant load it is always some seconds behind its peer, which is the only reason to be not ready.
    const response = await fetch(`${mesh.url(TROUBLED)}/ready`);
    const { checks } = (await response.json()) as { checks: ReadinessCheck[] };
    for (const { ok, name, detail } of checks) if (!ok) assert.match(`${name}: ${detail}`, /^log: .* behind$/);
    const peers = await mesh.client(HEALTHY).peers();
    assert.equal(peers.find(({ name }) => name === TROUBLED)?.state, 'online');
  }
  const tasks = await awaitTasks(mesh, ids, 180_000);
  assert.equal(new Set(tasks.map(({ doneBy }) => doneBy)).size, 2, 'both nodes work');
  assert.doesNotMatch(await readFile(nodeFilePaths(mesh.node(TROUBLED).dir).log, 'utf8'), /stall/);
});
