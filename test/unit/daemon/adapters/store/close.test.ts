import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { openStore } from '../../../../../daemon/adapters/store/level.ts';
import { computeBlobName } from '../../../../../protocols/blob-name.ts';
import type { TableOp } from '../../../../../roles/ports/store/tables.ts';
import { silentLogger } from '../../../../fakes/runtime-lite.ts';

/** Enough rows for several pages. */
const ROWS = 100;
const BLOB = computeBlobName(Buffer.from('body'));
const INTERRUPTED = { code: 'interrupted', message: 'access to the store was interrupted' };

async function filledStore(t: TestContext) {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-close-'));
  t.after(() => rm(dir, { recursive: true }));
  const open = () => openStore({ dir }, { runtime: { log: silentLogger } });
  const store = await open();
  const ops = Array.from({ length: ROWS }, (_, i): TableOp => ({ table: 'cards', key: `row-${i}`, value: i }));
  await store.disk.commit({ batches: [], ops });
  const assertUndamaged = async () => {
    const reopened = await open();
    await reopened.close();
    assert.deepEqual([store.damage.problem, reopened.damage.problem], [undefined, undefined]);
  };
  return { store, assertUndamaged };
}

describe('store / close', () => {
  test('reads in progress finish, and so do those that follow them directly', async (t) => {
    const { store } = await filledStore(t);
    const { tables, disk, blobs } = store;
    const read = async () => [
      (await tables.range('cards')).length,
      (await tables.beginningWith('cards', ['row-'])).length,
      await disk.heads(),
      await blobs.notes(),
      tables.get('cards', 'row-1'),
    ];
    const [found] = await Promise.all([read(), store.close()]);
    assert.deepEqual(found, [ROWS, ROWS, [], [], 1]);
  });

  test('a reader that never ends is interrupted, and the store is not damaged', async (t) => {
    const { store, assertUndamaged } = await filledStore(t);
    const readForever = async () => {
      for (;;) await store.tables.range('cards');
    };
    await Promise.all([assert.rejects(readForever, INTERRUPTED), store.close()]);
    await assertUndamaged();
  });

  test('later reads are interrupted, and the store is not damaged', async (t) => {
    const { store, assertUndamaged } = await filledStore(t);
    const { tables, disk, blobs } = store;
    const snapshot = tables.snapshot?.();
    assert.ok(snapshot);
    await store.close();
    assert.throws(() => tables.get('cards', 'row-1'), INTERRUPTED);
    await assert.rejects(tables.range('cards'), INTERRUPTED);
    await assert.rejects(tables.beginningWith('cards', ['row-']), INTERRUPTED);
    await assert.rejects(snapshot.range('cards'), INTERRUPTED);
    await assert.rejects(disk.heads(), INTERRUPTED);
    await assert.rejects(blobs.get(BLOB), INTERRUPTED);
    await assertUndamaged();
  });

  test('a check in progress is interrupted, and reports no problems', async (t) => {
    const { store, assertUndamaged } = await filledStore(t);
    await Promise.all([
      assert.rejects(
        store.check(() => true),
        INTERRUPTED,
      ),
      store.close(),
    ]);
    await assertUndamaged();
  });
});
