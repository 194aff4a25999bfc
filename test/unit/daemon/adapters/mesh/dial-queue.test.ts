import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DialQueue, HANDSHAKE_GRACE_MS, MAX_HANDSHAKES } from '../../../../../daemon/adapters/mesh/dial-queue.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';

/** Queues ten dials, which run until the test ends them. */
function setUp({ connects = true, seed = 1, isRetry = false } = {}) {
  const runtime = manualRuntime({ seed });
  const queue = new DialQueue(runtime);
  const started: { readonly id: number; readonly connect: () => void; readonly end: () => void }[] = [];
  const cancels = Array.from({ length: 10 }, (_, id) =>
    queue.add(
      (connect) =>
        new Promise((end) => {
          started.push({ id, connect, end });
          if (connects) connect();
        }),
      isRetry,
    ),
  );
  return { runtime, started, cancels };
}

test('mesh / dial queue / starts the next handshake only when one has ended', async () => {
  const { runtime, started } = setUp();
  await runtime.advance(HANDSHAKE_GRACE_MS - 1);
  assert.equal(started.length, MAX_HANDSHAKES);
  started[0]?.end();
  await runtime.advance(0);
  assert.equal(started.length, MAX_HANDSHAKES + 1);
});

test('mesh / dial queue / stalled handshakes free their slots, unless they are retries', async () => {
  const [first, retries] = [setUp(), setUp({ isRetry: true })];
  await first.runtime.advance(HANDSHAKE_GRACE_MS);
  assert.equal(first.started.length, 2 * MAX_HANDSHAKES);
  await retries.runtime.advance(60_000);
  assert.equal(retries.started.length, 1);
});

test('mesh / dial queue / addresses that do not respond do not block other dials', async () => {
  const { runtime, started } = setUp({ connects: false });
  await runtime.advance(500);
  assert.equal(started.length, 10);
});

test('mesh / dial queue / a dial that connects late counts again, unless it has ended', async () => {
  for (const hasEnded of [false, true]) {
    const { runtime, started } = setUp({ connects: false });
    await runtime.advance(100);
    const late = started.slice(0, MAX_HANDSHAKES);
    if (hasEnded) for (const { end } of late) end();
    await runtime.advance(0);
    for (const { connect } of late) connect();
    await runtime.advance(HANDSHAKE_GRACE_MS - 1);
    assert.equal(started.length, hasEnded ? 10 : 2 * MAX_HANDSHAKES);
  }
});

test('mesh / dial queue / a cancelled dial does not start', async () => {
  const { runtime, started, cancels } = setUp();
  for (const cancel of cancels.slice(1)) cancel();
  await runtime.advance(1_000);
  assert.deepEqual(
    started.map(({ id }) => id),
    [0],
  );
});

test('mesh / dial queue / nodes with the same list start with different peers', async () => {
  const nodes = Array.from({ length: 20 }, (_, seed) => setUp({ seed }));
  for (const { runtime } of nodes) await runtime.advance(0);
  assert.ok(new Set(nodes.map(({ started }) => started[0]?.id)).size > 5);
});
