import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { PackageCache } from '../../../../../../daemon/adapters/sandbox/workspace/packages/package-cache.ts';

test('workspace / package cache / drops what is old, and beyond its size what was unused longest', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-cache-'));
  t.after(() => rm(dir, { recursive: true }));
  const cache = new PackageCache(join(dir, 'cache'), { bytes: 25, ageMs: 3_600_000 });
  const store = async (key: string) => {
    await writeFile(join(dir, `${key}.tar`), key.repeat(10));
    await cache.store({ key, lacking: [], problems: [], envByFolder: {} }, join(dir, key));
  };
  let tasks = 0;
  const has = async (key: string) => (await cache.restore(key, join(dir, `task-${tasks++}`))) !== undefined;
  assert.equal(await has('a'), false);
  for (const key of ['a', 'b']) await store(key);
  await utimes(join(dir, 'cache/a.json'), 1, 1);
  await utimes(join(dir, 'cache/b.json'), 2, 2);
  assert.equal(await has('a'), true);
  await store('c');
  assert.deepEqual([await has('a'), await has('b'), await has('c')], [true, false, true]);
  await utimes(join(dir, 'cache/a.tar'), 1, 1);
  assert.equal(await has('a'), false);
  assert.equal(await readFile(join(dir, 'task-1.tar'), 'utf8'), 'a'.repeat(10), 'a task keeps what it has');
});
