import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { Agent } from 'node:http';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { Level } from 'level';
import { nodeFilePaths } from '../../../daemon/commands/dev/plan.ts';
import { releasedDaemon } from '../../../scripts/build/released-daemon.ts';
import { testMesh } from '../../e2e/mesh.ts';
import { waitFor } from '../../support/wait-for.ts';
import { assertDone, hasConcern, post, postIssue, signIssue } from './issues.ts';

const OPEN_FILES = 1_024;

/** Writes more table files than a process may open, as a store of some gigabytes has. */
async function addTableFiles(dir: string): Promise<void> {
  const db = new Level<string, Buffer>(dir, { valueEncoding: 'buffer', writeBufferSize: 64 * 1024 });
  for (let i = 0; i < 2 * 1_200; i++) await db.put(`~filler/${String(i).padStart(5, '0')}`, randomBytes(40_000));
  await db.close();
  assert.ok(readdirSync(dir).length > OPEN_FILES);
}

test('host / situations / with 1 024 open files, many table files and many connections, the store keeps working', async (t) => {
  const { command, args } = await releasedDaemon();
  const launcher = { command: 'sh', args: ['-c', `ulimit -n ${OPEN_FILES} && exec "$@"`, 'sh', command, ...args] };
  const { mesh, end } = await testMesh({ launcher });
  const sockets = new Set<Socket>();
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  t.after(() => {
    agent.destroy();
    for (const socket of sockets) socket.destroy();
    return end();
  });
  const { dir, httpPort } = mesh.node('aggregator');
  mesh.startAll();
  await mesh.waitUntilReady();
  await mesh.kill('aggregator');
  await addTableFiles(join(nodeFilePaths(dir).data, 'store'));
  mesh.start('aggregator');
  await mesh.waitUntilReady();
  assert.equal(await post(signIssue(mesh), agent), 202);

  /** Replaces the idle connections that the node has closed. */
  const fillConnections = async () => {
    for (let missing = OPEN_FILES - sockets.size; missing > 0; missing--) {
      const socket = connect(httpPort, '127.0.0.1').resume();
      sockets.add(socket.on('error', () => {}).on('close', () => sockets.delete(socket)));
      await once(socket, 'connect');
    }
  };
  // Together they exceed the write buffer of the store, which then needs new files.
  for (let i = 0; i < 3; i++) {
    const webhook = signIssue(mesh, randomBytes(5_000_000).toString('hex'));
    await fillConnections();
    assert.equal(await post(webhook, agent), 202);
    await assertDone(mesh, webhook.delivery);
  }
  const isNamed = async () => {
    await fillConnections();
    return hasConcern(mesh, 'aggregator', /the limit of open files allows only 512 HTTP connections/);
  };
  await waitFor('status to name the limit', isNamed, 120_000);

  for (const socket of sockets) socket.destroy();
  await assertDone(mesh, await waitFor('a new connection', () => postIssue(mesh)));
});
