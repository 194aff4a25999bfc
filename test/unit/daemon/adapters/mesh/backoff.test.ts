import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeDialBackoffMs } from '../../../../../daemon/adapters/mesh/backoff.ts';

test('mesh / backoff / doubles from 100 ms up to 2 s, with jitter over its upper half', () => {
  const longest = [0, 1, 2, 3, 4, 5, 6, 1_000_000].map((failures) => computeDialBackoffMs(failures, 1));
  assert.deepEqual(longest, [100, 200, 400, 800, 1_600, 2_000, 2_000, 2_000]);
  for (const failures of [0, 3, 50])
    assert.equal(computeDialBackoffMs(failures, 0), computeDialBackoffMs(failures, 1) / 2);
});
