import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BoundedCache } from '../../../../daemon/forge/bounded-cache.ts';

test('github / bounded cache / forgets what was used least recently, and nothing for a value that cannot fit', () => {
  const cache = new BoundedCache<string>(25_000);
  for (const key of ['a', 'b', 'b']) cache.set(key, key, 10_000);
  cache.get('a');
  cache.set('c', 'c', 10_000);
  cache.set('d', 'd', 30_000);
  assert.deepEqual(
    [...'abcd'].map((key) => cache.get(key)),
    ['a', undefined, 'c', undefined],
  );
});
