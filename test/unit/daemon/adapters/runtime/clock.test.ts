import assert from 'node:assert/strict';
import { test } from 'node:test';
import { msUntilNextMultiple } from '../../../../../daemon/adapters/runtime/clock.ts';

const cases = [
  { id: 'a first poll comes early', now: 3_200, ms: 1_800 },
  { id: 'a late poll does not shift the next', now: 5_030, ms: 4_970 },
  { id: 'a poll that came a moment early is not repeated', now: 4_999, ms: 5_001 },
];

for (const { id, now, ms } of cases) {
  test(`clock / ${id}`, () => assert.equal(msUntilNextMultiple(5_000, now), ms));
}
