import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STALL_MS, StallWatch } from '../../../../roles/replica/stall-watch.ts';
import { ManualClock, manualRuntime } from '../../../fakes/manual-runtime.ts';

function watched() {
  const clock = new ManualClock();
  const stalls = new StallWatch(manualRuntime({ clock }));
  const states: string[] = [];
  stalls.onChange((state) => states.push(state));
  const write = () => {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    return { tracked: stalls.track(promise), resolve, reject };
  };
  return { clock, stalls, states, write };
}

test('stall watch / a write that does not return is a stall, until the node has caught up after it (L12)', async () => {
  const { clock, stalls, states, write } = watched();
  const { tracked, resolve } = write();
  await clock.advance(STALL_MS - 1);
  assert.deepEqual(states, []);
  await clock.advance(STALL_MS / 2);
  stalls.markCaughtUp();
  assert.deepEqual(states, ['stalled']);
  resolve();
  await tracked;
  stalls.markCaughtUp();
  assert.deepEqual(states, ['stalled', 'recovering', 'working']);
});

test('stall watch / a long queue is no stall while writes return, also with errors', async () => {
  const { clock, states, write } = watched();
  for (const { tracked, reject } of Array.from({ length: 10 }, write)) {
    await clock.advance(STALL_MS - 1);
    reject(new Error('full'));
    await assert.rejects(tracked, /full/);
  }
  await clock.advance(10 * STALL_MS);
  assert.deepEqual(states, []);
});

test('stall watch / a write that is still queued when the disk stalls again is watched', async () => {
  const { clock, states, write } = watched();
  const [first] = [write(), write()];
  await clock.advance(2 * STALL_MS);
  first.resolve();
  await clock.advance(2 * STALL_MS);
  assert.deepEqual(states, ['stalled', 'recovering', 'stalled']);
});

test('stall watch / the fence stops what began before the end of a recovery, even if it ends afterwards', async () => {
  const { clock, stalls, write } = watched();
  const [hung, queued] = [write(), Promise.withResolvers<void>()];
  const fenced = [hung.tracked, queued.promise].map((each) =>
    assert.rejects(stalls.fence(each), { code: 'disk-stalled' }),
  );
  await clock.advance(2 * STALL_MS);
  hung.resolve();
  await hung.tracked;
  await assert.rejects(stalls.fence(Promise.resolve()), { code: 'disk-stalled' });
  stalls.markCaughtUp();
  queued.resolve();
  await Promise.all(fenced);
  await stalls.fence(Promise.resolve());
});
