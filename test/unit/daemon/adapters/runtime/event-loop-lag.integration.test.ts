import assert from 'node:assert/strict';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { test } from 'node:test';
import { EventLoopLag } from '../../../../../daemon/adapters/runtime/event-loop-lag.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { waitFor } from '../../../../support/wait-for.ts';

test('event loop lag / is sampled for a minute after the start, and for ten after each reading', async (t) => {
  const histogram = Object.getPrototypeOf(monitorEventLoopDelay());
  const enable = t.mock.method(histogram, 'enable');
  const clock = manualRuntime();
  const lag = new EventLoopLag(clock);
  // Nodes of earlier tests in this process stop their own histograms at any time.
  const disable = t.mock.method(enable.mock.calls[0]?.this as typeof histogram, 'disable');
  const stopsAfter = async (ms: number) => {
    await clock.advance(ms);
    return disable.mock.callCount();
  };
  assert.deepEqual([await stopsAfter(59_000), await stopsAfter(1_000)], [0, 1]);
  lag.take();
  assert.deepEqual([await stopsAfter(599_000), await stopsAfter(1_000)], [1, 2]);
});

test('event loop lag / shows a stall, also after a pause in sampling', async () => {
  const clock = manualRuntime();
  const lag = new EventLoopLag(clock);
  await clock.advance(60_000);
  lag.take();
  let stalls = 0;
  await waitFor('a stall to be seen', () => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
    // The first sample after a reading only sets the clock.
    return ++stalls % 4 === 0 && lag.take().p99 >= 0.15;
  });
  await clock.advance(600_000);
});
