import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiffCache, MAX_CACHED_DIFF_CHARS } from '../../../../../../daemon/adapters/forges/shared/diff-cache.ts';

function createLargeDiff(letter: string, lastPatch: string) {
  const items = [letter.repeat(MAX_CACHED_DIFF_CHARS * 0.625), lastPatch].map(
    (patch, at) => ({ path: `${at}.ts`, status: 'added', additions: 1, deletions: 0, patch }) as const,
  );
  return { files: { items, cut: false }, commits: { items: [], cut: false } };
}

test('forges / diff cache / it keeps the largest diff before and after a push, until another displaces both', () => {
  const cache = new DiffCache();
  const listKept = () =>
    ['before', 'after', 'other'].flatMap((key) => cache.get(key)?.files.items.at(-1)?.patch ?? []).join();
  cache.add('before', createLargeDiff('a', '+1'));
  assert.deepEqual(cache.add('after', createLargeDiff('a', '+2')), createLargeDiff('a', '+2'));
  assert.equal(listKept(), '+1,+2');
  cache.add('other', createLargeDiff('b', '+3'));
  assert.equal(listKept(), '+3');
});
