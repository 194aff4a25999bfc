import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Level } from 'level';
import { AbsenceFilters, BloomFilter } from '../../../../../daemon/adapters/store/absence.ts';
import { openSublevels, type Sublevels } from '../../../../../daemon/adapters/store/tables.ts';
import type { TableName } from '../../../../../protocols/tables/tables.ts';
import { tableKey } from '../../../../../roles/ports/store/tables.ts';

const COUNT = 300_000;
const key = (i: number) => `github:72d3162e-cc78-11e3-81ab-${i.toString(16).padStart(12, '0')}`;

test('store / absence / never reports an added key as absent, however much the filter grows', () => {
  const filter = new BloomFilter();
  for (let i = 0; i < COUNT; i++) filter.add(key(i));
  for (let i = 0; i < COUNT; i++) assert.ok(filter.mayHave(key(i)), key(i));
});

test('store / absence / recognises nearly all absent keys', () => {
  const filter = new BloomFilter();
  for (let i = 0; i < COUNT; i++) filter.add(key(i));
  let looked = 0;
  for (let i = COUNT; i < 2 * COUNT; i++) if (filter.mayHave(key(i))) looked += 1;
  assert.ok(looked < COUNT * 0.05, `${looked} of ${COUNT} would be looked up in vain`);
});

test('store / absence / an empty filter reports every key as absent', () => {
  assert.equal(new BloomFilter().mayHave('x'), false);
});

const RANGES: { id: string; table: TableName; prefix: string; isAbsent: boolean }[] = [
  { id: 'an event that existed at the load', table: 'ended', prefix: tableKey('old', ''), isAbsent: false },
  { id: 'one task of that event', table: 'ended', prefix: tableKey('old', 's', ''), isAbsent: false },
  { id: 'an event added since', table: 'ended', prefix: tableKey('new', ''), isAbsent: false },
  { id: 'an event of another table', table: 'inbox', prefix: tableKey('old', ''), isAbsent: true },
  { id: 'an unknown event', table: 'ended', prefix: tableKey('x', ''), isAbsent: true },
  { id: 'the possible beginning of an id', table: 'ended', prefix: 'o', isAbsent: false },
  { id: 'the whole table', table: 'inbox', prefix: '', isAbsent: false },
  { id: 'a table without a filter', table: 'usage', prefix: tableKey('x', ''), isAbsent: false },
];

test('store / absence / reports a range as absent only if no key has its prefix, and only after the load', async () => {
  await withSublevels(async (sublevels) => {
    await sublevels.table('ended').put(tableKey('old', 's'), true);
    const filters = new AbsenceFilters();
    for (const { id, table, prefix } of RANGES) assert.equal(filters.isRangeAbsent(table, prefix), false, id);
    await filters.load(sublevels);
    filters.put('ended', tableKey('new', 's'));
    for (const { id, table, prefix, isAbsent } of RANGES) {
      assert.equal(filters.isRangeAbsent(table, prefix), isAbsent, id);
    }
  });
});

test('store / absence / reports a key as absent only if no key has its first part', async () => {
  await withSublevels(async (sublevels) => {
    await sublevels.table('ended').put(tableKey('old', 's'), true);
    await sublevels.table('settled').put('old', true);
    const filters = new AbsenceFilters();
    assert.equal(filters.isAbsent('settled', 'x'), false);
    await filters.load(sublevels);
    const absent = (table: TableName, ...parts: string[]) => filters.isAbsent(table, tableKey(...parts));
    assert.deepEqual([absent('settled', 'old'), absent('settled', 'x')], [false, true]);
    assert.deepEqual(
      [absent('ended', 'old', 's'), absent('ended', 'old', 't'), absent('ended', 'x', 's')],
      [false, false, true],
    );
  });
});

test('store / absence / a reload drops deleted keys and keeps those written meanwhile', async () => {
  await withSublevels(async (sublevels) => {
    const ids = sublevels.table('ids');
    const filters = new AbsenceFilters();
    await filters.load(sublevels);
    filters.put('ids', 'gone');
    // This write begins before the reload and ends after it.
    filters.put('ids', 'under way');
    const written = Promise.withResolvers<void>();
    const loaded = filters.load(sublevels, written.promise);
    filters.put('ids', 'meanwhile');
    await ids.put('under way', true);
    written.resolve();
    await loaded;
    const absent = ['gone', 'under way', 'meanwhile'].map((key) => filters.isAbsent('ids', key));
    assert.deepEqual(absent, [true, false, false]);
  });
});

test('store / absence / the filters are stale once many keys were added since the load', async () => {
  await withSublevels(async (sublevels) => {
    const filters = new AbsenceFilters();
    await filters.load(sublevels);
    const addMany = (from: number) => {
      for (let i = from; i < from + 600_000; i++) filters.put('ids', key(i));
    };
    addMany(0);
    addMany(0);
    assert.equal(filters.isStale, false, 'known keys do not count');
    addMany(600_000);
    assert.equal(filters.isStale, true);
    await filters.load(sublevels);
    assert.equal(filters.isStale, false);
  });
});

async function withSublevels(run: (sublevels: Sublevels) => Promise<void>): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-absence-'));
  const db = new Level<string, Buffer>(dir, { valueEncoding: 'buffer' });
  try {
    await run(await openSublevels(db));
  } finally {
    await db.close();
    await rm(dir, { recursive: true, force: true });
  }
}
