import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ThrottledLog } from '../../../lib/throttled-log.ts';
import { manualRuntime } from '../../fakes/manual-runtime.ts';

test('border / log / one line a minute for each peer', async () => {
  const runtime = manualRuntime();
  const quiet = new ThrottledLog(runtime);
  for (let second = 0; second < 120; second++) {
    for (const peer of ['a', 'b']) quiet.warn(peer, { peer }, 'refused');
    await runtime.advance(1_000);
  }
  assert.equal(runtime.lines.length, 4);
});

test('border / log / new names do not get around the limit', () => {
  const runtime = manualRuntime();
  const quiet = new ThrottledLog(runtime);
  for (let peer = 0; peer < 10_000; peer++) quiet.warn(String(peer), { peer }, 'refused');
  assert.equal(runtime.lines.length, 100);
});
