import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Attempt, findFirst } from '../../../lib/find-first.ts';
import { manualRuntime } from '../../fakes/manual-runtime.ts';

const PATIENCE_MS = 1_000;

/** Searches three candidates, whose attempts run until the test ends them. */
function search() {
  const runtime = manualRuntime();
  const started: (Attempt & PromiseWithResolvers<string | undefined>)[] = [];
  const result = findFirst(runtime, PATIENCE_MS, [1, 2, 3], (_, attempt) => {
    const outcome = Promise.withResolvers<string | undefined>();
    started.push({ ...attempt, ...outcome });
    return outcome.promise;
  });
  return { runtime, started, result };
}

test('lib / findFirst / an attempt that makes progress runs alone', async () => {
  const { runtime, started, result } = search();
  for (let i = 0; i < 5; i++) {
    await runtime.advance(PATIENCE_MS - 1);
    started[0]?.onProgress();
  }
  started[0]?.resolve('first');
  assert.equal(await result, 'first');
  await runtime.advance(10 * PATIENCE_MS);
  assert.equal(started.length, 1);
});

test('lib / findFirst / a stalled attempt can still win, which aborts the others', async () => {
  const { runtime, started, result } = search();
  await runtime.advance(PATIENCE_MS);
  started[1]?.resolve(undefined);
  await runtime.advance(0);
  assert.equal(started[2]?.signal.aborted, false);
  started[0]?.resolve('late');
  assert.equal(await result, 'late');
  assert.equal(started[2]?.signal.aborted, true);
});

test('lib / findFirst / rejects if an attempt does', async () => {
  const { started, result } = search();
  started[0]?.reject(new Error('broken'));
  await assert.rejects(result, /broken/);
});
