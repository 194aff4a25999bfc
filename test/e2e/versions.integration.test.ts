import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { openStore } from '../../daemon/adapters/store/level.ts';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { loadConfig } from '../../daemon/node/config/load.ts';
import { composeNode, type Daemon } from '../../daemon/node/node.ts';
import { PROTOCOLS } from '../../protocols/names.ts';
import { NODE_LEVEL, OLDEST_PEER_VERSION } from '../../protocols/presence.ts';
import { put } from '../../roles/replica/tables/projection.ts';
import { getRow, rangeRows } from '../../roles/replica/tables/rows.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { requireCredentials } from '../support/required-credentials.ts';
import { waitFor } from '../support/wait-for.ts';

const CURRENT = { level: NODE_LEVEL, version: '9.0.0' };
const PREVIOUS = { level: NODE_LEVEL - 1, version: OLDEST_PEER_VERSION };
const TOO_OLD = { level: NODE_LEVEL - 2, version: '0.5.0' };
/** Two presence intervals: a refused node is heard only at its regular presence. */
const ADMISSION_MS = 12_000;
const NO_HANDLER = { frame: () => undefined, closed: () => undefined };

type Name = 'boss' | 'worker';

/** Prepares an orchestrator, and a general that joins it. Each start of a node may announce another version. */
async function prepareMesh(t: TestContext) {
  const dir = await mkdtemp(join(tmpdir(), 'mm-versions-'));
  const running: Daemon[] = [];
  t.after(async () => {
    await Promise.all(running.map((node) => node.stop()));
    await rm(dir, { recursive: true, force: true });
  });
  const port = await pickPort();
  await writeFile(join(dir, 'secret'), 'a secret of thirty-two characters', { mode: 0o600 });
  const configure = async (name: Name, role: string, mesh: object) => {
    const config = {
      node: { org: 'acme', name, roles: [role], dataDir: 'data', socket: 'node.sock' },
      mesh: { host: '127.0.0.1', secret: { file: '../secret' }, ...mesh },
      http: { host: '127.0.0.1', orchestrator: { port: 0 }, general: { port: 0 }, dashboard: { port: 0 } },
      log: { level: 'error' },
      generals: ['triage'],
    };
    const file = join(dir, name, 'mindmesh.yaml');
    await mkdir(join(dir, name));
    await writeFile(file, JSON.stringify(config));
    return file;
  };
  await requireCredentials([
    await configure('boss', 'orchestrator', { port }),
    await configure('worker', 'general', { port: 0, join: [`127.0.0.1:${port}`] }),
  ]);
  return {
    async start(name: Name, { level, version } = CURRENT): Promise<Daemon> {
      const node = await composeNode(await loadConfig({ cwd: join(dir, name), env: {} }), version);
      node.core.card.level = level;
      running.push(node);
      await node.start();
      return node;
    },
    status: (name: Name) => new OperatorClient(join(dir, name, 'data', 'node.sock')).status(),
    /** Gives the cards in the store of a stopped node a version that is too old. */
    async ageCards(name: Name): Promise<void> {
      const store = await openStore({ dir: join(dir, name, 'data', 'store') }, { runtime: manualRuntime() });
      const rows = await rangeRows(store.tables, 'cards');
      const ops = rows.map(([peer, row]) => put('cards', peer, { ...row, card: { ...row.card, ...TOO_OLD } }));
      await store.disk.commit({ batches: [], ops });
      await store.close();
    },
  };
}

function getStoredLevel({ core }: Daemon, other: Daemon): number | undefined {
  return getRow(core.replica.tables, 'cards', other.core.card.peer)?.card.level;
}

/** Waits until each node has the other in its roster, and has the card of its current boot from its log. */
async function waitUntilJoined(one: Daemon, two: Daemon): Promise<void> {
  const knows = (node: Daemon, other: Daemon) =>
    node.core.roster
      .members()
      .some(({ peer, live, connected }) => peer === other.core.card.peer && live && connected) &&
    getStoredLevel(node, other) === other.core.card.level;
  await waitFor('the nodes work together', () => knows(one, two) && knows(two, one), ADMISSION_MS);
}

describe('e2e / versions', { concurrency: true }, () => {
  test('a node that is too old gets nothing, is named with the fix, and is admitted once it is upgraded', async (t) => {
    const mesh = await prepareMesh(t);
    const boss = await mesh.start('boss');
    const old = await mesh.start('worker', TOO_OLD);
    const { peer } = old.core.card;
    await waitFor('the node is refused', () => boss.core.mesh.tooOld().length > 0, ADMISSION_MS);
    await waitFor('it has connected again', () => old.core.mesh.connected().length > 0, ADMISSION_MS);

    // A peer that this node has never heard of is admitted until its first presence, so only later records count.
    const position = await boss.core.replica.append({ type: 'card', at: Date.now(), card: boss.core.card });
    const hasRecord = async ({ core }: Daemon) => (await core.replica.read(position)) !== undefined;
    await assert.rejects(boss.core.mesh.open(PROTOCOLS.log, peer, NO_HANDLER), { code: 'peer-unreachable' });
    assert.equal(await hasRecord(old), false);
    assert.deepEqual(boss.core.mesh.connected(), []);
    assert.deepEqual(
      boss.core.roster.members().map(({ presence }) => presence.card.name),
      ['boss'],
    );
    const { concerns, olderNodes } = await mesh.status('boss');
    const [refusal, ...others] = concerns.filter(({ about }) => about === 'mesh');
    assert.deepEqual([refusal?.level, others, olderNodes], ['error', [], undefined]);
    assert.match(refusal?.problem ?? '', /^node worker is refused: it runs version 0\.5\.0/);
    assert.match(refusal?.fix ?? '', /^Upgrade worker to .* or 9\.0\.0/);

    await old.stop();
    const upgraded = await mesh.start('worker');
    await waitUntilJoined(boss, upgraded);
    await waitFor('it has caught up', () => hasRecord(upgraded));
    assert.deepEqual(
      (await mesh.status('boss')).concerns.filter(({ about }) => about === 'mesh'),
      [],
    );
  });

  test('nodes that were all stopped and upgraded admit each other, although their stored cards are too old', async (t) => {
    const mesh = await prepareMesh(t);
    const before = [await mesh.start('boss'), await mesh.start('worker')] as const;
    await waitUntilJoined(...before);
    for (const node of before) await node.stop();
    await Promise.all([mesh.ageCards('boss'), mesh.ageCards('worker')]);
    const boss = await mesh.start('boss');
    assert.equal(getStoredLevel(boss, before[1]), TOO_OLD.level);
    await waitUntilJoined(boss, await mesh.start('worker'));
  });

  test('a node of the previous version is admitted, and status names it', async (t) => {
    const mesh = await prepareMesh(t);
    await waitUntilJoined(await mesh.start('boss'), await mesh.start('worker', PREVIOUS));
    const { concerns, olderNodes } = await mesh.status('boss');
    assert.deepEqual([concerns.filter(({ about }) => about === 'mesh'), olderNodes], [[], ['worker']]);
  });
});
