import assert from 'node:assert/strict';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { type Iterator, Level } from 'level';
import { LevelDisk } from '../../../../../daemon/adapters/store/disk.ts';
import { LevelTables } from '../../../../../daemon/adapters/store/table-reader.ts';
import { type Database, openSublevels } from '../../../../../daemon/adapters/store/tables.ts';
import { batchOf, LOG } from '../../../../fakes/batches.ts';

/** What classic-level reserves for each row that is requested from an iterator. */
const SLOT_BYTES = 64;

/** Returns a count of the native bytes that all iterators so far would hold if V8 never collected them. */
function countIteratorBytes(db: Database): () => number {
  const held = new Map<object, number>();
  const open = db.iterator.bind(db) as (options: object) => Iterator<Database, string, Buffer | string>;
  const iterator = (options: object) => {
    const opened = open(options) as ReturnType<typeof open> & { _nextv(size: number): Promise<[string, string][]> };
    const read = opened._nextv.bind(opened);
    opened._nextv = async (size) => {
      const rows = await read(size);
      const bytes = rows.reduce((sum, [key, value]) => sum + key.length + value.length, size * SLOT_BYTES);
      held.set(opened, Math.max(bytes, held.get(opened) ?? 0));
      return rows;
    };
    return opened;
  };
  Object.assign(db, { iterator });
  return () => [...held.values()].reduce((sum, bytes) => sum + bytes, 0);
}

describe('store / native memory', () => {
  test('a burst of reads leaves no segment, and no lookup for each record, to the garbage collector', async () => {
    await using dir = await mkdtempDisposable(join(tmpdir(), 'mindmesh-native-'));
    await using db = new Level<string, Buffer>(dir.path, { valueEncoding: 'buffer' });
    const parts = { db, sublevels: await openSublevels(db) };
    const records = Array.from({ length: 256 }, (_, seq) => Buffer.alloc(1_024, seq));
    const batches = [0, 64, 128, 192].map((from) => ({
      ...batchOf(from, from + 64),
      records: records.slice(from, from + 64),
    }));
    await new LevelDisk(dir.path, parts).commit({ batches, ops: [{ table: 'open', key: 'one', value: 1 }] });
    const countBytes = countIteratorBytes(db);

    const disk = new LevelDisk(dir.path, parts);
    assert.deepEqual(await Promise.all(records.map((_, seq) => disk.record(LOG, seq))), records);
    const batch = await new LevelDisk(dir.path, parts).read(LOG, 0, { records: 256, bytes: 1024 * 1024 });
    assert.deepEqual(batch?.records, records);
    assert.deepEqual(await new LevelTables(dir.path, parts).range('open'), [['one', 1]]);
    // One segment has 64 KiB, and one lookup of a key for each record would leave 40 KiB.
    assert.ok(countBytes() < 16 * 1_024, `iterators hold ${countBytes()} bytes`);
  });
});
