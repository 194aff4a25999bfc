import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { mock } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { RECONCILE_INTERVAL_MS } from '../agents/review/reconcile/reconciler.ts';
import { createGitHubFeed } from '../daemon/adapters/forges/github/poll/feed.ts';
import { measureDirectory } from '../daemon/adapters/store/directory-size.ts';
import { Secret } from '../daemon/node/config/secret.ts';
import { HOUR_MS } from '../protocols/time.ts';
import { put } from '../roles/replica/tables/projection.ts';
import { withUsage } from '../scripts/shared/with-usage.ts';
import { OrgNode } from '../test/e2e/org-node.ts';
import { cardOf } from '../test/fakes/cards.ts';
import { ulidOf } from '../test/fakes/manual-runtime.ts';
import { githubClient } from '../test/support/emulated-github.ts';
import { exampleWebhooks } from '../test/support/github.ts';
import { Quota } from '../test/support/github-lab/quota.ts';
import { startReconcilingNode } from '../test/support/reconciling-node.ts';
import { median } from './median.ts';
import { BenchMesh } from './nodes/bench-mesh.ts';
import { GENERAL, ONE_TASK_EACH, ORCHESTRATOR } from './nodes/task-mesh.ts';
import { untilQuiet } from './quiet.ts';
import { totalOf } from './thread-cpu.ts';

const USAGE = `node bench/at-rest.ts

Times \`status\` after 3 000 former Pods against a new node. Compares the processor time of a node with a store of 100 MiB
with that of an empty one. Counts the requests of an hour in which nothing happens in 500
repositories with 2 000 open pull requests, which are copies of GitHub's example payload.
`;
const STORE_MIB = 100;
const FILLING = { count: 100, inFlight: 16, bytes: 20_000, isRandom: true };
/** By then the new files are verified, and the nodes have returned the memory of their work. */
const REST_MS = 90_000;
const WATCHED_MS = 120_000;
const [PODS, REPOSITORIES, PULLS_EACH] = [3_000, 500, 4];

async function timeStatus(): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const create = (name: string) => OrgNode.create({ after: (end) => stack.defer(end) }, name);
  const [young, old] = [await create('young'), await create('old')];
  for (const node of [young, old]) await node.start();
  const rows = Array.from({ length: PODS }, (_, index) => {
    const card = cardOf(`generals-7c9d8b6f5d-${String(index).padStart(5, '0')}`, { cluster: 'local' });
    const at = Date.now() - (index + 1) * 3 * HOUR_MS;
    const row = { origin: card.peer, epoch: ulidOf(at, () => 0), seq: 0, at, card, state: 'left' as const };
    return [put('cards', card.peer, row), put('sightings', card.peer, row), put('nodes', card.peer, { goodbye: row })];
  });
  await old.core.replica.note(rows.flat());
  const time = async (node: OrgNode) => {
    const start = performance.now();
    await node.json('status');
    return performance.now() - start;
  };
  for (const when of ['before', 'after']) {
    const ratios = await Array.fromAsync({ length: 21 }, async () => (await time(old)) / (await time(young)));
    console.log(`status ${when} the first sweep: ${median(ratios).toFixed(1)} × that of a new node`);
    await old.core.retention.sweep();
  }
}

/** Two meshes of two nodes rest at the same time, so that other load on the machine affects them equally. */
async function compareStores(): Promise<void> {
  const start = () => BenchMesh.start({ nodes: [ORCHESTRATOR, GENERAL], overrides: ONE_TASK_EACH });
  await using empty = await start();
  await using full = await start();
  const store = join(full.dataDir(ORCHESTRATOR.name), 'store');
  const storeMib = async () => (await measureDirectory(store)).bytes / 2 ** 20;
  while ((await storeMib()) < STORE_MIB) await full.node(ORCHESTRATOR.name).ask('append', FILLING);
  await untilQuiet(full.nodes.map(({ pid }) => pid));
  await delay(REST_MS);
  const [emptyPercent = 0, fullPercent = 0] = await Promise.all(
    [empty, full].map(async (mesh) => {
      const cpu = mesh.threadCpu();
      await cpu.during(() => delay(WATCHED_MS));
      return totalOf(cpu.microsPer(WATCHED_MS / 1_000)) / 10_000 / mesh.nodes.length;
    }),
  );
  console.log(
    `at rest with ${Math.round(await storeMib())} MiB: ${fullPercent.toFixed(2)} % of a processor, ${(fullPercent / emptyPercent).toFixed(2)} × that of an empty node`,
  );
}

async function countRequests(): Promise<void> {
  const { payload } = exampleWebhooks().find(({ event }) => event === 'pull_request') ?? assert.fail();
  const { repository, pull_request: pull } = Object(payload);
  const quota = new Quota();
  let token = 'first';
  const server = createServer(async ({ method, url = '', headers }, response) => {
    const [, name, id, list] = /^\/repos\/(acme\/app-(\d+))(\/\w+)?/.exec(url) ?? [];
    const pulls = list === '/pulls' ? Array.from({ length: PULLS_EACH }, (_, i) => ({ ...pull, number: i + 1 })) : [];
    const json = list === undefined ? { ...repository, id: Number(id) + 1, full_name: name } : pulls;
    const request = { method, url, headers: { ...headers, authorization: token } };
    const answer = await quota.serve({ login: '', path: url, request }, async () => ({ status: 200, json }));
    response
      .writeHead(answer.status, { ...answer.headers, 'content-type': 'application/json' })
      .end(JSON.stringify(answer.json));
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  mock.timers.enable({ apis: ['Date'], now: Date.now() });
  const github = githubClient(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, {
    token: new Secret('a-token', 'bench'),
  });
  const repositories = Array.from({ length: REPOSITORIES }, (_, index) => `acme/app-${index}`);
  const node = startReconcilingNode({
    repositories,
    since: Date.now(),
    openFeed: async (name) => createGitHubFeed(github, name),
  });
  for (const hour of ['the first hour', 'a later hour', 'an hour with a new token']) {
    const before = quota.used('');
    if (hour.endsWith('token')) token = 'second';
    for (let ms = 0; ms < HOUR_MS; ms += RECONCILE_INTERVAL_MS) {
      assert.deepEqual(await node.round(), []);
      mock.timers.tick(RECONCILE_INTERVAL_MS);
    }
    console.log(`counted requests in ${hour}: ${quota.used('') - before}`);
  }
}

process.exitCode = await withUsage(USAGE, async () => {
  parseArgs({});
  await timeStatus();
  await compareStores();
  await countRequests();
  return 0;
});
