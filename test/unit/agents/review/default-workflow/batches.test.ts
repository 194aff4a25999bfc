import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type AnsweredBatch, withBatch } from '../../../../../agents/review/default-workflow/batches.ts';
import type { Answer } from '../../../../../protocols/work/result.ts';
import { FAULT } from '../../../../fakes/reviews.ts';

const SHIP: Answer = { summary: 'Ship.', findings: [], recommendations: [], confidence: 0.9 };
const HOLD: Answer = { summary: 'Hold.', findings: [], recommendations: ['Migrate.'], confidence: 0.4 };

function merge(earlier: Answer, answer: Answer): Answer {
  const before = { count: 1, bytes: 0, cursor: {}, answer: earlier, model: 'm', leftOpen: [] };
  // The scope only locates the findings of the new answer, which has none.
  const batch: unknown = { page: { text: '', paths: [], cursor: {} }, seen: [], answer, model: 'm' };
  return withBatch(before, batch as AnsweredBatch, []).answer;
}

test('general / batches / the most cautious rollout gives the summary, and the worst finding the confidence', () => {
  const ship: Answer = { ...SHIP, rollout: 'ship', findings: [FAULT], recommendations: ['Watch.'] };
  assert.deepEqual(merge(ship, { ...HOLD, rollout: 'hold' }), {
    summary: 'Hold.',
    rollout: 'hold',
    findings: [FAULT],
    recommendations: ['Migrate.', 'Watch.'],
    confidence: 0.9,
  });
  assert.equal(merge({ ...HOLD, rollout: 'hold' }, { ...SHIP, rollout: 'ship-in-steps' }).summary, 'Hold.');
});

test('general / batches / without findings, the batch that recommends something gives the summary', () => {
  assert.deepEqual([merge(SHIP, HOLD), merge(HOLD, SHIP)], [HOLD, HOLD]);
});
