import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Throttle } from '../../../../../../daemon/adapters/forges/github/throttle.ts';
import { manualRuntime } from '../../../../../fakes/manual-runtime.ts';

const STAYING = new AbortController().signal;

/** Returns when each of `count` simultaneous requests starts, in milliseconds; each takes `takesMs`. */
async function beginnings(
  options: ConstructorParameters<typeof Throttle>[0],
  { count, takesMs }: { count: number; takesMs: number },
) {
  const runtime = manualRuntime();
  const lane = new Throttle(options, runtime);
  const began: number[] = [];
  const work = () => {
    began.push(runtime.monotonic());
    return new Promise<void>((resolve) => runtime.after(takesMs, resolve));
  };
  const all = Promise.all(Array.from({ length: count }, () => lane.run(work, STAYING)));
  await runtime.advance(60_000);
  await all;
  return began;
}

const CASES = [
  { id: 'starts a single request at once', lane: [1, 1, 1_000], count: 1, takesMs: 50, began: [0] },
  { id: 'starts requests a second apart', lane: [1, 1, 1_000], count: 3, takesMs: 50, began: [0, 1_000, 2_000] },
  { id: 'waits for slow requests', lane: [1, 1, 1_000], count: 3, takesMs: 1_500, began: [0, 1_500, 3_000] },
  { id: 'allows a burst, then a steady pace', lane: [9, 3, 100], count: 5, takesMs: 1, began: [0, 0, 0, 100, 200] },
  { id: 'limits concurrent requests', lane: [2, 9, 1], count: 4, takesMs: 70, began: [0, 0, 70, 70] },
] as const;
for (const { id, lane, count, takesMs, began } of CASES) {
  test(`github / lane / ${id}`, async () => {
    const [concurrency, burst, intervalMs] = lane;
    assert.deepEqual(await beginnings({ concurrency, burst, intervalMs }, { count, takesMs }), began);
  });
}

test('github / lane / an aborted request neither starts nor delays others, and a failed one frees its slot', async () => {
  const runtime = manualRuntime();
  const lane = new Throttle({ concurrency: 1, burst: 1, intervalMs: 1_000 }, runtime);
  const leaving = new AbortController();
  const began: string[] = [];
  const work = (name: string) => async () => {
    began.push(name);
  };
  await assert.rejects(
    lane.run(() => Promise.reject(new TypeError('no')), STAYING),
    TypeError,
  );
  const second = lane.run(work('second'), leaving.signal);
  const third = lane.run(work('third'), STAYING);
  const reason = new RangeError('it leaves');
  leaving.abort(reason);
  await assert.rejects(second, reason);
  await assert.rejects(lane.run(work('late'), leaving.signal), reason);
  await runtime.advance(1_000);
  await third;
  assert.deepEqual(began, ['third']);
});
