import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../../../protocols/errors.ts';
import { repeatWork, WorkQueue } from '../../../../roles/background/work-queue.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';

test('work queue / frequent requests postpone work, unless it keeps the sooner time', async () => {
  const runtime = manualRuntime();
  const queue = new WorkQueue('not done', runtime);
  const done: string[] = [];
  for (let i = 0; i < 3; i++) {
    queue.schedule('debounced', async () => void done.push('debounced'), { delayMs: 25 });
    queue.schedule('throttled', async () => void done.push('throttled'), { delayMs: 25, keepsSooner: true });
    await runtime.advance(10);
  }
  assert.deepEqual(done, ['throttled']);
});

test('work queue / periodic work survives a permanent error, and ends with the stop', async () => {
  const runtime = manualRuntime();
  let runs = 0;
  const repeater = repeatWork('not done', 60_000, runtime, async () => {
    if (++runs === 1) throw new MeshError('general-unknown', { general: 'a', cluster: 'b' });
  });
  repeater.start();
  await runtime.advance(130_000);
  await repeater.stop();
  await runtime.advance(130_000);
  assert.equal(runs, 3);
});

test('work queue / work with a limited backoff runs soon after a long failure', async () => {
  const runtime = manualRuntime();
  let [isDown, isDone] = [true, false];
  const work = async () => {
    assert.ok(!isDown);
    isDone = true;
  };
  new WorkQueue('not done', runtime).schedule('key', work, { maxBackoffMs: 10_000 });
  await runtime.advance(600_000);
  isDown = false;
  await runtime.advance(10_000);
  assert.ok(isDone);
});
