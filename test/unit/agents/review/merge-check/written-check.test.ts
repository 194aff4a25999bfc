import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeWrittenCheck } from '../../../../../agents/review/merge-check/written-check.ts';

const WRITTEN = { inputs: 'i', is: 'serious', body: 'b', at: 7, context: 'c', isVolatile: true, isRefreshed: true };

test('written check / keeps the words in the places where stored records have them', () => {
  assert.match(encodeWrittenCheck(WRITTEN), /^i serious b 7 .* refreshed$/);
});
