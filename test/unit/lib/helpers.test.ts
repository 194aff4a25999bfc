import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exponentialBackoff, withEqualJitter } from '../../../lib/backoff.ts';
import { BoundedMap } from '../../../lib/bounded-map.ts';
import { ignoreError } from '../../../lib/ignore-error.ts';
import { omitUndefined } from '../../../lib/omit-undefined.ts';
import { resolvePath } from '../../../lib/resolve-path.ts';
import { abortable, withTimeout } from '../../../lib/timeout.ts';
import { truncate, truncateWithCount } from '../../../lib/truncate.ts';

const never = new Promise<never>(() => undefined);

function manualTimers() {
  const pending = new Set<() => void>();
  const after = (_ms: number, run: () => void) => {
    pending.add(run);
    return () => void pending.delete(run);
  };
  return { after, pending };
}

test('lib / bounded map / evicts the entry that was set longest ago, and reports it', () => {
  const evicted: unknown[] = [];
  const map = new BoundedMap<string, number>(2, (value, key) => evicted.push([key, value]));
  map.set('a', 1).set('b', 2).set('a', 3).get('b');
  map.set('c', 4).delete('c');
  assert.deepEqual([...map], [['a', 3]]);
  assert.deepEqual(evicted, [['b', 2]]);
});

test('lib / bounded map / also evicts for an entry that a lookup inserts', () => {
  const map = new BoundedMap<string, number>(2).set('a', 1);
  const found = [map.getOrInsert('a', 9), map.getOrInsert('b', 2), map.getOrInsertComputed('c', () => 3)];
  assert.deepEqual(found, [1, 2, 3]);
  assert.deepEqual([...map.keys()], ['b', 'c']);
});

test('lib / backoff / doubles up to the maximum, after any number of failures', () => {
  const delays = [0, 1, 2, 3, 5_000].map((failures) => exponentialBackoff(failures, 100, 500));
  assert.deepEqual(delays, [100, 200, 400, 500, 500]);
  assert.deepEqual([withEqualJitter(100, 0), withEqualJitter(100, 0.5)], [50, 75]);
});

test('lib / ignore error / only an expected error becomes undefined', async () => {
  const isExpected = (error: unknown) => error instanceof RangeError;
  assert.equal(await ignoreError(Promise.resolve('done'), isExpected), 'done');
  assert.equal(await ignoreError(Promise.reject(new RangeError()), isExpected), undefined);
  await assert.rejects(ignoreError(Promise.reject(new TypeError()), isExpected), TypeError);
});

test('lib / timeout / work that ends in time leaves no timer', async () => {
  const timers = manualTimers();
  assert.equal(await withTimeout(timers, 1, Promise.resolve('done'), () => 'late'), 'done');
  assert.equal(timers.pending.size, 0);
});

test('lib / timeout / late work ends with what the handler returns or throws', async () => {
  const timers = manualTimers();
  const returned = withTimeout(timers, 1, never, () => 'late');
  const thrown = withTimeout(timers, 1, never, () => assert.fail('late'));
  for (const run of timers.pending) run();
  await assert.rejects(thrown, /late/);
  assert.equal(await returned, 'late');
});

test('lib / abortable / rejects with the reason, also if the signal has aborted before', async () => {
  const controller = new AbortController();
  const pending = abortable(never, controller.signal);
  controller.abort(new Error('stop'));
  await assert.rejects(pending, /stop/);
  await assert.rejects(abortable(Promise.reject(new Error('own')), controller.signal), /stop/);
});

test('lib / truncate / stays within the limit and splits no character', () => {
  assert.deepEqual([truncate('abc', 3), truncate('abcd', 3), truncate('a👩‍🚀b', 4)], ['abc', 'ab…', 'a…']);
  assert.equal(truncateWithCount('abcd', 1), 'a… [3 more characters]');
});

test('lib / omitUndefined / keeps the defaults below it, and values that are merely falsy', () => {
  const given = { a: undefined as number | undefined, b: 0, c: null };
  assert.deepEqual({ a: 1, ...omitUndefined(given) }, { a: 1, b: 0, c: null });
});

test('lib / resolvePath / resolves dots, and never leaves the repository', () => {
  const resolved = ['./c//d/', '../c', '../..', '../../../a'].map((relative) => resolvePath('a/b', relative));
  assert.deepEqual(resolved, ['a/b/c/d', 'a/c', '', undefined]);
});
