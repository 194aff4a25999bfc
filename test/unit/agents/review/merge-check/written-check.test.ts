import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  CHECK_SLOT,
  encodeWrittenCheck,
  isCheckOfOlderNode,
} from '../../../../../agents/review/merge-check/written-check.ts';
import { effectRecord } from '../../../../fakes/records.ts';

const WRITTEN = { inputs: 'i', is: 'serious', body: 'b', at: 7, context: 'c', isVolatile: true, isRefreshed: true };

test('written check / keeps the words that 78c75dc7 reads in their places', () => {
  assert.match(encodeWrittenCheck(WRITTEN), /^i serious b 7 .* refreshed$/);
});

test('written check / one of 78c75dc7 is recognised, so that a current node corrects it', () => {
  const texts = ['i passed b 7', 'i serious b 7 refreshed', encodeWrittenCheck(WRITTEN), undefined];
  const records = texts.map((says) => effectRecord(1, { slot: CHECK_SLOT, says }));
  assert.deepEqual(records.map(isCheckOfOlderNode), [true, true, false, false]);
  assert.equal(isCheckOfOlderNode(effectRecord(1, { says: texts[0] })), false);
});
