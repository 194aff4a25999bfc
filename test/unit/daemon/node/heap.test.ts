// Needs its own process: it changes flags of V8.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { runInNewContext } from 'node:vm';
import { releaseMemoryWhenIdle } from '../../../../daemon/node/heap.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';

test('heap / garbage is collected once the node rests, and only that once', async (t) => {
  let [utilization, looks] = [0.5, 0];
  t.mock.method(performance, 'eventLoopUtilization', (before?: object) => {
    if (before !== undefined) looks += 1;
    return { idle: 0, active: 0, utilization };
  });
  const runtime = manualRuntime();
  releaseMemoryWhenIdle(runtime);
  await runtime.advance(60_000);
  assert.equal(looks, 3);

  const garbage = new WeakRef({});
  // Its target lives until the end of the turn.
  await setImmediate();
  utilization = 0.001;
  await runtime.advance(60_000);
  assert.equal(looks, 4);
  assert.equal(garbage.deref(), undefined);
  assert.equal(runInNewContext('typeof gc'), 'undefined');
});
