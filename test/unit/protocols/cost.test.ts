import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatNanoUsd, formatUsd } from '../../../protocols/work/cost.ts';

test('cost / an amount rounds half up, whether it is given in dollars or in billionths', () => {
  assert.deepEqual([formatUsd(0.10475), formatNanoUsd(104_750_000)], ['$0.1048', '$0.1048']);
  assert.deepEqual([formatUsd(1.005, 2), formatUsd(0), formatUsd(12.99999)], ['$1.01', '$0.0000', '$13.0000']);
});
