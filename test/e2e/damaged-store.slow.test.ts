import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { Launcher } from '../../daemon/commands/dev/child.ts';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { STORE_DIR } from '../../daemon/node/core.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { exampleWebhooks, postWebhook } from '../support/github.ts';
import { nextUuid } from '../support/seeded-data.ts';
import { waitFor } from '../support/wait-for.ts';
import { settledStory, testMesh } from './mesh.ts';

const ISSUE = exampleWebhooks().find(({ event }) => event === 'issues');
const EVENTS = 40;

/** Flips one bit in the middle of the largest file with this extension. */
function flipBit(store: string, ending: string): void {
  const files = readdirSync(store).filter((name) => name.endsWith(ending));
  const [largest] = files
    .map((name) => ({ name, bytes: readFileSync(join(store, name)) }))
    .sort((a, b) => b.bytes.length - a.bytes.length);
  assert.ok(largest && largest.bytes.length > 1_000, `a ${ending} file to damage`);
  const at = Math.floor(largest.bytes.length / 2);
  largest.bytes[at] = (largest.bytes[at] ?? 0) ^ 1;
  writeFileSync(join(store, largest.name), largest.bytes);
}

describe('a flipped bit in the store of the aggregator', () => {
  let mesh: DevMesh;
  let dir: string;
  let launcher: Launcher;
  let end: (() => Promise<void>) | undefined;
  const acknowledged: string[] = [];

  before(async () => {
    const made = await testMesh({ overrides: { ingest: { ack: 'peer' } } });
    ({ mesh, dir, launcher, end } = made);
    mesh.startAll();
    await mesh.waitUntilReady();
  });
  after(() => end?.());

  const post = (delivery: string) =>
    postWebhook(
      mesh.url('aggregator'),
      mesh.secret,
      { event: 'issues', payload: { ...Object(ISSUE?.payload), sent_as: delivery } },
      delivery,
    );
  const knows = async (name: string, delivery: string) => {
    const id = buildEventId('github', delivery);
    return (await mesh.client(name).explain(id)).eventId === id;
  };
  const kill = async () => {
    const child = mesh.child('aggregator');
    child?.signal('SIGKILL');
    await child?.exited;
  };

  it('e2e / damaged store / the damage is found, and after moving the store away as advised, the other nodes restore everything', async () => {
    while (acknowledged.length < EVENTS) {
      const { status, delivery } = await post(nextUuid());
      assert.equal(status, 202);
      acknowledged.push(delivery);
    }
    await kill();
    const { data } = nodeFilePaths(mesh.node('aggregator').dir);
    flipBit(join(data, STORE_DIR), '.log');
    const given = [...launcher.args, 'check', '--data-dir', data];
    const check = spawnSync(launcher.command, given, { encoding: 'utf8', cwd: dir });
    assert.equal(check.status, 1, check.stdout);
    assert.match(check.stdout + check.stderr, /move the (directory|store) aside|peers/i);
    for (const delivery of acknowledged) assert.ok(await knows('orchestrator', delivery), delivery);
    await rm(join(data, STORE_DIR), { recursive: true });
    mesh.start('aggregator');
    await mesh.waitUntilReady();
    for (const delivery of acknowledged) {
      await waitFor(`${delivery} to be back`, () => knows('aggregator', delivery));
      const { status, body } = await post(delivery);
      assert.deepEqual([status, Object(body).duplicate], [200, true]);
    }
  });

  it('e2e / damaged store / a node that is started anyway takes no events; after a repair no acknowledged event is lost from the mesh, and a repeat makes no second event (L11)', async () => {
    for (let i = 0; i < EVENTS; i++) {
      const { status, delivery } = await post(nextUuid());
      assert.equal(status, 202);
      acknowledged.push(delivery);
    }
    await kill();
    flipBit(join(nodeFilePaths(mesh.node('aggregator').dir).data, STORE_DIR), '.log');
    const child = mesh.start('aggregator');
    // The node either runs and says what is wrong, or exits with the fix.
    const outcome = await Promise.race([
      child.exited,
      waitFor('its status', () => mesh.status('aggregator'), 60_000).catch(() => undefined),
    ]);
    if (typeof outcome === 'object' && outcome !== null && 'concerns' in outcome) {
      assert.equal(outcome.ready, false);
      assert.match(outcome.concerns.find(({ about }) => about === 'store')?.problem ?? '', /damaged.*\.log/);
      assert.equal((await post(nextUuid())).status, 503);
      await kill();
    }
    const { data } = nodeFilePaths(mesh.node('aggregator').dir);
    const repair = spawnSync(launcher.command, [...launcher.args, 'check', '--repair', '--data-dir', data], {
      encoding: 'utf8',
      cwd: dir,
    });
    assert.equal(repair.status, 0, repair.stdout + repair.stderr);
    mesh.start('aggregator');
    await mesh.waitUntilReady();
    for (const delivery of acknowledged) {
      assert.ok(await knows('orchestrator', delivery), delivery);
      const { status } = await post(delivery);
      assert.ok(status === 200 || status === 202, `${status}`);
      assert.equal((await settledStory(mesh, delivery, 120_000)).settled?.outcome, 'done', delivery);
    }
    const { events } = await mesh.status('orchestrator');
    assert.equal(events.total, acknowledged.length);
  });
});
