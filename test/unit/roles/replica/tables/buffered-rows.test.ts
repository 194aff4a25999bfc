import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Rows, TableOp } from '../../../../../roles/ports/store/tables.ts';
import { BufferedRows } from '../../../../../roles/replica/tables/buffered-rows.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { MemoryDisk } from '../../../../fakes/memory-disk.ts';
import { openQuietly } from '../../../../support/replica-store.ts';

const put = (key: string, value: unknown): TableOp => ({ table: 'open', key, value });

test('replica / buffered rows / a row that changed several times waits once, as it is now', () => {
  const rows = new BufferedRows(new MemoryDisk());
  rows.add([put('a', 1), put('b', 1)]);
  rows.add([put('a', 2), put('b', undefined)]);
  assert.equal(rows.size, 2);
  assert.deepEqual(rows.pendingWith([put('c', 3)]), [put('a', 2), put('b', undefined), put('c', 3)]);
  rows.markFlushed();
  assert.deepEqual([rows.size, rows.pendingWith([])], [0, []]);
});

test('replica / buffered rows / only the rows of the last write stay in memory', () => {
  // This disk never gets them, so what is read comes from memory.
  const rows = new BufferedRows(new MemoryDisk());
  for (const key of ['older', 'last']) {
    rows.add([put(key, 1)]);
    rows.markFlushed();
  }
  assert.deepEqual([rows.get('open', 'older'), rows.get('open', 'last')], [undefined, 1]);
});

// UTF-16 and UTF-8 order the last two differently.
const LETTERS = ['a', 'b', '\u0000', 'é', '\uff5e', '😀'];

for (const seed of [1, 2, 3]) {
  test(`replica / buffered rows / every read equals that of a store that has all rows at once, seed ${seed}`, async (t) => {
    const dir = await mkdtemp(join(tmpdir(), 'mindmesh-rows-'));
    const [late, atOnce] = [await openQuietly(join(dir, 'late')), await openQuietly(join(dir, 'at-once'))];
    t.after(async () => {
      await Promise.all([late.close(), atOnce.close()]);
      await rm(dir, { recursive: true });
    });
    const { random } = manualRuntime({ seed });
    const below = (count: number) => Math.floor(random() * count);
    const word = (length: number) => Array.from({ length }, () => LETTERS[below(LETTERS.length)]).join('');
    const sorted = (found: Rows) => found.map((row) => JSON.stringify(row)).sort();
    const rows = new BufferedRows(late.tables);
    for (let step = 0; step < 150; step++) {
      const ops = Array.from({ length: 6 }, () => put(`k${word(1 + below(2))}`, below(3) === 0 ? undefined : step));
      await atOnce.disk.commit({ batches: [], ops });
      const isFlush = below(5) === 0;
      if (isFlush) await late.disk.commit({ batches: [], ops: rows.pendingWith(ops) });
      rows.add(ops);
      if (isFlush) rows.markFlushed();
      const [key, prefixes] = [`k${word(2)}`, [...new Set([`k${word(1)}`, `k${word(1)}`])]];
      const range = {
        ...(below(2) === 0 && { prefix: `k${word(below(2))}` }),
        ...(below(2) === 0 && { after: `k${word(1 + below(2))}` }),
        ...(below(2) === 0 && { limit: 1 + below(8) }),
      };
      assert.deepEqual(rows.get('open', key), atOnce.tables.get('open', key));
      assert.deepEqual(
        await rows.range('open', range),
        await atOnce.tables.range('open', range),
        JSON.stringify(range),
      );
      assert.deepEqual(
        sorted(await rows.beginningWith('open', prefixes)),
        sorted(await atOnce.tables.beginningWith('open', prefixes)),
      );
    }
  });
}

test('replica / buffered rows / an empty table is read from the disk once, until it gets a row', async (t) => {
  const disk = new MemoryDisk();
  const reads = t.mock.method(disk, 'range');
  const rows = new BufferedRows(disk);
  assert.deepEqual([await rows.range('open'), await rows.range('open'), reads.mock.callCount()], [[], [], 1]);
  rows.add([put('a', 1)]);
  assert.deepEqual(await rows.range('open'), [['a', 1]]);
});

for (const how of ['added', 'written by a rebuild']) {
  test(`replica / buffered rows / a row that is ${how} while its empty table is read is found later`, async () => {
    const disk = new MemoryDisk();
    const rows = new BufferedRows(disk);
    const reading = rows.range('open');
    if (how === 'added') rows.add([put('a', 1)]);
    else rows.clearCache();
    await reading;
    await disk.commit({ batches: [], ops: [put('a', 1)] });
    rows.markFlushed();
    assert.deepEqual(await rows.range('open'), [['a', 1]]);
  });
}
