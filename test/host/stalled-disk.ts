import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmod, mkdir, readdir, rename, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import type { MeshError } from '../../protocols/errors.ts';
import { buildEventId, type EventId } from '../../protocols/ids.ts';
import { ROLES } from '../../protocols/names.ts';
import { testMesh } from '../e2e/mesh.ts';
import { postWebhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { needRoot, runTool } from './need.ts';

export const HEALTHY = 'healthy';
export const TROUBLED = 'troubled';

const GENERAL = 'metrics-general';
const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 0.9 };
const TAKEOVER_MS = 180_000;
/** Includes building the daemon. */
export const STORY_MS = 600_000;

/** Prepares two nodes with all roles, and a model that answers only while `hold` is resolved. */
export async function prepareTwoNodes(t: TestContext, cleanUp = async (_mesh: DevMesh) => {}) {
  const model = { server: new LLMock({ port: 0 }), hold: Promise.resolve() };
  model.server.on({ userMessage: /./ }, () => model.hold.then(() => ({ content: JSON.stringify(ANSWER) })));
  await model.server.start();
  const { mesh, dir, end } = await testMesh({
    nodes: [HEALTHY, TROUBLED].map((name) => {
      return { name, role: 'aggregator', cluster: 'test', region: 'test', generals: [], preferredPort: 0 };
    }),
    env: { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: `${model.server.url}/v1` },
    overrides: {
      node: { roles: ROLES },
      http: { orchestrator: { port: 0 }, general: { port: 0 }, dashboard: { port: 0 } },
      generals: [GENERAL],
      routing: { defaults: false },
      routes: [{ name: 'all', generals: [GENERAL], strategy: 'round_robin' }],
    },
  });
  t.after(async () => {
    await cleanUp(mesh);
    await end();
    await model.server.stop();
  });
  return { mesh, dir, model };
}

export function postIssue(mesh: DevMesh, node: string, number: number) {
  const issue = { number, title: `Issue ${number}`, body: 'The cart is slow.', user: { login: 'ann' } };
  const payload = { action: 'opened', issue, repository: { full_name: 'acme/app' } };
  return postWebhook(mesh.url(node), mesh.secret, { event: 'issues', payload });
}

export async function openIssues(mesh: DevMesh, node: string, from: number, count: number): Promise<EventId[]> {
  const answers = await Promise.all(Array.from({ length: count }, (_, i) => postIssue(mesh, node, from + i)));
  assert.deepEqual(new Set(answers.map(({ status }) => status)), new Set([202]));
  return answers.map(({ delivery }) => buildEventId('github', delivery));
}

/** Returns the only task of each event, once all are done. */
export async function awaitTasks(mesh: DevMesh, ids: readonly EventId[], deadlineMs: number) {
  const read = async () => {
    const stories = await Promise.all(ids.map((id) => mesh.client(HEALTHY).explain(id)));
    const tasks = stories.flatMap(({ tasks, settled }) => (settled?.outcome === 'done' ? tasks : []));
    return tasks.length === ids.length && tasks.every(({ state }) => state === 'done') ? tasks : undefined;
  };
  return waitFor(`${ids.length} events to be done`, read, deadlineMs);
}

export async function readReadiness(mesh: DevMesh, node: string): Promise<number> {
  return (await fetch(`${mesh.url(node)}/readyz`)).status;
}

export async function findDiskConcern(mesh: DevMesh, node: string) {
  return (await mesh.status(node)).concerns.find(({ about }) => about === 'disk');
}

/** Prepares the nodes, with the data directory of one on a file system of its own. */
export async function prepareFreezing(t: TestContext) {
  needRoot('freezing a file system');
  const dataOf = (mesh: DevMesh) => nodeFilePaths(mesh.node(TROUBLED).dir).data;
  const prepared = await prepareTwoNodes(t, async (mesh) => {
    // Fails if it is not frozen. A process that waits for it cannot even be killed.
    spawnSync('fsfreeze', ['--unfreeze', dataOf(mesh)]);
    await mesh.stop();
    runTool('umount', [dataOf(mesh)]);
  });
  const data = dataOf(prepared.mesh);
  const [image, content] = [join(prepared.dir, 'volume.img'), join(prepared.dir, 'content')];
  await mkdir(data, { recursive: true });
  await rename(data, content);
  await mkdir(data);
  await writeFile(image, '');
  // Sparse, and large enough for the default reserve.
  await truncate(image, 8 * 2 ** 30);
  runTool('mkfs.ext4', ['-q', '-d', content, image]);
  runTool('mount', ['-o', 'loop', image, data]);
  await chmod(data, 0o700);
  assert.ok((await readdir(data)).includes('lost+found'));
  return {
    ...prepared,
    freeze: () => runTool('fsfreeze', ['--freeze', data]),
    thaw: () => runTool('fsfreeze', ['--unfreeze', data]),
  };
}

/** Freezes the file system of a node that owns subjects and runs tasks, and thaws it when the other has done them. */
export async function freezeBusyNode(t: TestContext): Promise<void> {
  const { mesh, model, freeze, thaw } = await prepareFreezing(t);
  mesh.start(HEALTHY);
  const { pid } = mesh.start(TROUBLED);
  await mesh.waitUntilReady();
  const held = Promise.withResolvers<void>();
  model.hold = held.promise;
  const before = await openIssues(mesh, HEALTHY, 1, 8);
  const isBusy = async () =>
    (await mesh.client(HEALTHY).peers()).some(({ name, running }) => name === TROUBLED && running > 0);
  await waitFor('the node to run a task', isBusy);

  freeze();
  const frozenAt = performance.now();
  held.resolve();
  const during = await openIssues(mesh, HEALTHY, 101, 12);
  const concern = await waitFor('the stall in the status of its peer', () => findDiskConcern(mesh, HEALTHY), 45_000);
  assert.deepEqual([concern.level, concern.nodes], ['error', [TROUBLED]]);
  // Its reads hang too if the pending writes have taken all threads. Then the error names the stall.
  const own = await findDiskConcern(mesh, TROUBLED).catch((error: MeshError) => error.facts);
  assert.equal(own?.fix, concern.fix);
  const checks = await mesh.client(TROUBLED).doctor();
  assert.partialDeepStrictEqual(checks, [{ name: 'store', state: 'error', fix: concern.fix }]);
  assert.equal(await readReadiness(mesh, TROUBLED), 503);
  assert.equal((await postIssue(mesh, TROUBLED, 999)).status, 503);
  const ids = [...before, ...during];
  const done = await awaitTasks(mesh, ids, TAKEOVER_MS - (performance.now() - frozenAt));

  thaw();
  await mesh.waitUntilReady();
  await waitFor('the problem to end', async () => (await findDiskConcern(mesh, HEALTHY)) === undefined);
  assert.equal(mesh.pids[TROUBLED], pid);
  const after = await awaitTasks(mesh, await openIssues(mesh, TROUBLED, 201, 8), 30_000);
  assert.equal(new Set(after.map(({ doneBy }) => doneBy)).size, 2, 'both nodes work again');
  assert.deepEqual(
    (await awaitTasks(mesh, ids, 10_000)).map(({ doneAt }) => doneAt),
    done.map(({ doneAt }) => doneAt),
  );
  const { [TROUBLED]: troubled } = Object.groupBy(await mesh.client(HEALTHY).peers(), ({ name }) => name);
  assert.equal(troubled?.[0]?.state, 'online');
}
