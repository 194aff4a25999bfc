import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCurrentState } from '../../../../operator/results/reviews.ts';
import { sumCosts } from '../../../../protocols/work/cost.ts';

const LINE = { head: 'a'.repeat(40), at: 0, state: 'done', cost: sumCosts([]) } as const;

test('results / reviews / the review of a head is not complete while the head waits for a reviewer', () => {
  const { head } = LINE;
  const cases = [
    [{ head, state: 'pending' }, undefined],
    [{ head, state: 'given-up', cause: 'specialist' }, undefined],
    [{ head, state: 'reviewed' }, 'done'],
    [{ head, state: 'pending', cause: 'rules' }, 'done'],
    [{ head: 'b'.repeat(40), state: 'pending' }, 'done'],
    [undefined, 'done'],
  ] as const;
  for (const [current, state] of cases) assert.equal(withCurrentState(LINE, current).state, state);
});
