import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadSweepStart, withSweeps } from '../../../../../daemon/node/forges/swept-hooks.ts';
import type { NodeCard } from '../../../../../protocols/presence.ts';
import { digestHookName } from '../../../../../roles/aggregator/github/sweeper.ts';
import { cardOf, epochNumber } from '../../../../fakes/cards.ts';
import { MemoryTables } from '../../../../fakes/journal.ts';
import { createPlatform } from '../../../../support/platform.ts';
import { drawPrivateKey } from '../../../../support/seeded-data.ts';
import { configOf } from '../config/loading.ts';

const KEY = drawPrivateKey('app', 'ed25519');
const APP = 'github: {app: {id: 1, privateKey: {env: KEY}}}';

async function started(name: string, yaml: string, now: number, tables = new MemoryTables()): Promise<NodeCard> {
  const { config } = await configOf({ yaml, env: { KEY, GITHUB_WEBHOOK_SECRET: 'a secret' } });
  const card = withSweeps(cardOf(name), config, { platform: await createPlatform(config), tables, now });
  tables.project({ origin: card.peer, epoch: epochNumber(now), seq: 0 }, { v: 1, type: 'card', at: now, card });
  return card;
}

test('node / sweep / is on by default with an App, and off without one or with an empty list', async () => {
  assert.deepEqual((await started('a', APP, 1)).sweeps, [digestHookName('app')]);
  for (const yaml of ['{}', `${APP}\ningest: {github: {sweep: {hooks: []}}}`, `${APP}\nnode: {roles: [general]}`]) {
    assert.equal((await started('a', yaml, 1)).sweeps, undefined, yaml);
  }
});

test('node / sweep / the default reaches back to its first start in the org, over restarts and new nodes', async () => {
  const tables = new MemoryTables();
  await started('a', '{}', 1, tables);
  assert.equal(await loadSweepStart(await started('a', APP, 2, tables), tables), 2);
  assert.equal(await loadSweepStart(await started('a', APP, 3, tables), tables), 2);
  assert.equal(await loadSweepStart(await started('b', APP, 4, tables), tables), 2);
  const listed = await started('c', `${APP}\ningest: {github: {sweep: {hooks: [{app: true}]}}}`, 5, tables);
  assert.equal(await loadSweepStart(listed, tables), 0);
});
