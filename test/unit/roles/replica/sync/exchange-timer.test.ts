import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ExchangeTimer } from '../../../../../roles/replica/sync/exchange-timer.ts';
import { ManualClock, manualRuntime } from '../../../../fakes/manual-runtime.ts';

function started() {
  const clock = new ManualClock();
  const runtime = { ...manualRuntime({ clock }), random: () => 0.5 };
  const seconds: number[] = [];
  const timer = new ExchangeTimer(runtime, () => seconds.push(runtime.monotonic() / 1_000));
  timer.start();
  return { clock, timer, seconds };
}

test('replica / exchange timer / is slower after a minute without growth, until a log grows', async () => {
  const { clock, timer, seconds } = started();
  await clock.advance(145_000);
  timer.onGrowth();
  await clock.advance(20_000);
  assert.deepEqual(seconds, [10, 20, 30, 40, 50, 60, 100, 140, 155, 165]);
});

test('replica / exchange timer / growth does not start it again after its stop', async () => {
  const { clock, timer, seconds } = started();
  await clock.advance(70_000);
  timer.stop();
  timer.onGrowth();
  await clock.advance(100_000);
  assert.equal(seconds.at(-1), 60);
});
