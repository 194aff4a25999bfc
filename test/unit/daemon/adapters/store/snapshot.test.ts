import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openStore } from '../../../../../daemon/adapters/store/level.ts';
import { BufferedRows } from '../../../../../roles/replica/tables/buffered-rows.ts';
import { silentLogger } from '../../../../fakes/runtime-lite.ts';

test('store / snapshot / readers see whole tables while these are rebuilt, and the new ones afterwards', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-snapshot-'));
  const store = await openStore({ dir }, { runtime: { log: silentLogger } });
  const put = (key: string, value: unknown) => store.disk.commit({ batches: [], ops: [{ table: 'open', key, value }] });
  const rows = new BufferedRows(store.tables);
  const seen = async () => [rows.get('open', 'a'), await rows.range('open'), await rows.beginningWith('open', ['a'])];
  await put('a', 1);
  await rows.whileRebuilt(async () => {
    await put('a', undefined);
    await put('b', 2);
    assert.deepEqual(await seen(), [1, [['a', 1]], [['a', 1]]]);
  });
  assert.deepEqual(await seen(), [undefined, [['b', 2]], []]);
  await store.close();
  await rm(dir, { recursive: true });
});
