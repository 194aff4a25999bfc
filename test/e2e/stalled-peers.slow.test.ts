import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { connectStalledPeer } from '../mesh/stalled-peer.ts';
import { exampleWebhooks, postWebhook } from '../support/github.ts';
import { nextUuid } from '../support/seeded-data.ts';
import { waitFor } from '../support/wait-for.ts';
import { settledStory, testMesh } from './mesh.ts';

const SECRET = 's'.repeat(40);
/** A peer that never identifies itself is disconnected after about 25 s. */
const DISCONNECT_MS = 60_000;

test('e2e / stalled peers / two of them disconnect no healthy node, and delay no event', async (t) => {
  // The stalled peers have no credential, and would be rejected for that first.
  const { mesh, end } = await testMesh({ env: { MINDMESH_SECRET: SECRET }, withoutCredentials: true });
  t.after(end);
  const listDisconnected = async (name: string): Promise<string[]> => {
    const lines = (await readFile(nodeFilePaths(mesh.node(name).dir).log, 'utf8')).split('\n');
    return lines.filter((line) => line.includes('gossip cannot be restored')).map((line) => JSON.parse(line).peer);
  };
  const start = async (name: string) => {
    const child = mesh.start(name);
    await waitFor(`${name} to be ready`, async () => (await mesh.status(name)).ready);
    return child;
  };
  // They connect after the stalled peers, but their start does not count as a delay.
  const healthy = await Promise.all(['aggregator', 'general'].map(start));
  for (const child of healthy) child.signal('SIGSTOP');
  await start('orchestrator');
  const address = `/ip4/127.0.0.1/tcp/${mesh.node('orchestrator').meshPort}`;
  const stalled = await Promise.all([1, 2].map(() => connectStalledPeer(t, address, SECRET)));

  for (const child of healthy) child.signal('SIGCONT');
  await mesh.waitUntilReady();
  const delivery = nextUuid();
  const webhook = exampleWebhooks().find(({ event }) => event === 'issues') ?? assert.fail('no example of an issue');
  await postWebhook(mesh.url('aggregator'), mesh.secret, webhook, delivery);
  assert.equal((await settledStory(mesh, delivery)).settled?.outcome, 'done');
  assert.deepEqual(await listDisconnected('orchestrator'), [], 'the event settles while both are still connected');

  const areBothDisconnected = async () => {
    const disconnected = await listDisconnected('orchestrator');
    return stalled.every((peer) => disconnected.includes(peer));
  };
  await waitFor('the stalled peers to be disconnected', areBothDisconnected, DISCONNECT_MS);
  const disconnected = await Promise.all(mesh.nodes.map(({ name }) => listDisconnected(name)));
  assert.deepEqual(disconnected.flat().toSorted(), stalled.toSorted());
});
