import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findReviewGaps } from '../../../../../agents/review/publishing/gaps.ts';
import { HEADS, reviewOf } from '../../../../fakes/reviews.ts';

const GIVEN_UP = { state: 'not-done', cause: 'model-away' } as const;
const PENDING = { ...GIVEN_UP, retryAt: 1_000 };
const COMPLETE = reviewOf('code-review', []);

// `metrics` is no reviewer, so `/mindmesh review` cannot close its gap.
const cases = [
  { id: 'a complete review', reviews: [COMPLETE], gaps: [] },
  {
    id: 'a reviewer that gave up, beside a complete review',
    reviews: [COMPLETE, reviewOf('security', [], { incomplete: GIVEN_UP })],
    gaps: [{ title: 'security' }],
  },
  {
    id: 'a reviewer that gave up at an earlier head',
    reviews: [reviewOf('security', [], { incomplete: GIVEN_UP, head: HEADS[1] })],
    gaps: [],
  },
  {
    id: 'another general that gave up, beside a complete review',
    reviews: [COMPLETE, reviewOf('metrics', [], { incomplete: GIVEN_UP })],
    gaps: [],
  },
  {
    id: 'another general that will retry, beside a complete review',
    reviews: [COMPLETE, reviewOf('metrics', [], { incomplete: PENDING })],
    gaps: [{ title: 'metrics' }],
  },
  {
    id: 'another general that gave up, with no complete review',
    reviews: [reviewOf('metrics', [], { incomplete: GIVEN_UP })],
    gaps: [{ title: 'metrics' }],
  },
];

for (const { id, reviews, gaps } of cases) {
  test(`review / gaps / ${id} leaves ${gaps.length > 0 ? 'a gap' : 'none'}`, () => {
    const found = findReviewGaps(HEADS[0], { reviews, open: [] }, (text) => text);
    assert.deepEqual(
      found.map(({ title }) => ({ title })),
      gaps,
    );
  });
}

test('review / gaps / only a node says that a review resumes, and only after an outage', () => {
  const describe = (cause: string, isStandalone: boolean) => {
    const reviews = [reviewOf('security', [], { incomplete: { ...GIVEN_UP, cause } })];
    return findReviewGaps(HEADS[0], { reviews, open: [] }, (text) => text, isStandalone)[0]?.text ?? assert.fail();
  };
  assert.match(describe('model', false), /resumes when that is fixed/);
  assert.doesNotMatch(describe('answer', false), /resumes/);
  assert.doesNotMatch(describe('model', true), /resumes|mindmesh review/);
  assert.match(describe('size', true), /Split the pull request/);
});
