import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { gateBefore } from '../mesh/gate.ts';
import { stopEverything } from '../mesh/mesh-of.ts';
import { exampleWebhooks, postWebhook, type Webhook } from '../support/github.ts';
import { nextUuid } from '../support/seeded-data.ts';
import { waitFor } from '../support/wait-for.ts';
import { settledStory, testMesh } from './mesh.ts';

/** Promised time until a mesh that cannot work reports that. */
const RED_MS = 60_000;
const SETTLE_MS = 60_000;
const issue = exampleWebhooks().find(({ event }) => event === 'issues') as Webhook;

/** Starts a mesh whose nodes have a secret and the address of the aggregator, but no list of peers. */
async function joinedMesh(announce: (mesh: DevMesh) => Promise<Readonly<Record<string, string>>>) {
  const { mesh, dir, end } = await testMesh();
  const secret = join(dir, 'mesh-secret');
  await writeFile(secret, nextUuid(), { mode: 0o600 });
  const first = `127.0.0.1:${mesh.node('aggregator').meshPort}`;
  const announced = await announce(mesh);
  for (const { name, dir: home, meshPort } of mesh.nodes) {
    const file = nodeFilePaths(home).config;
    const own = { host: '127.0.0.1', port: meshPort, secret: { file: secret }, join: [first] };
    const settings = { ...own, ...(announced[name] && { announce: [announced[name]] }) };
    const config = { ...JSON.parse(await readFile(file, 'utf8')), mesh: settings };
    await writeFile(file, JSON.stringify(config));
  }
  mesh.startAll();
  await mesh.waitUntilReady();
  return { mesh, end };
}

async function post(mesh: DevMesh): Promise<string> {
  const delivery = nextUuid();
  assert.equal((await postWebhook(mesh.url('aggregator'), mesh.secret, issue, delivery)).status, 202);
  return delivery;
}

describe('a mesh whose nodes all name the first one', () => {
  const ends: (() => Promise<void>)[] = [];
  after(async () => {
    await Promise.all(ends.map((end) => end()));
    await stopEverything();
  });

  it('e2e / join / a blocked connection between two nodes turns the status red with a fix, and work continues once it is open', {
    timeout: 300_000,
  }, async () => {
    const nowhere = `/ip4/127.0.0.1/tcp/${await pickPort()}`;
    let gate: Awaited<ReturnType<typeof gateBefore>> | undefined;
    const { mesh, end } = await joinedMesh(async (planned) => {
      gate = await gateBefore(`/ip4/127.0.0.1/tcp/${planned.node('general').meshPort}`);
      return { orchestrator: nowhere, general: gate.address };
    });
    ends.push(end);
    const delivery = await post(mesh);
    const trouble = await waitFor(
      'status to turn red',
      async () => (await mesh.status('orchestrator')).concerns.find(({ level }) => level === 'error'),
      RED_MS,
    );
    assert.match(trouble.problem, /work is waiting for general, which is running but cannot be reached/);
    assert.ok(trouble.problem.includes(`${gate?.address}: connection timed out`), trouble.problem);
    assert.match(trouble.fix, /mesh\.announce on general/);
    gate?.open();
    assert.equal((await settledStory(mesh, delivery, SETTLE_MS)).settled?.outcome, 'done');
    await waitFor('status to be green again', async () =>
      (await mesh.status('orchestrator')).concerns.every(({ level }) => level !== 'error'),
    );
  });
});
