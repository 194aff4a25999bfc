import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeCoverage, isUpToDate, summaryKey } from '../../../../../agents/review/publishing/summary-coverage.ts';
import { reviewOf } from '../../../../fakes/reviews.ts';

const SUBJECT = 'acme/app#7';
const reviewed = (at: number, count: number) => ({ at, reviews: Array(count).fill(reviewOf('security', [])) });
const TWO = `digest ${encodeCoverage(reviewed(100, 2))}`;

const cases = [
  { id: 'covers the same reviews', says: TWO, known: reviewed(100, 2), is: true },
  { id: 'lacks a review that came while it was written', says: TWO, known: reviewed(150, 3), is: false },
  { id: 'lacks an older review that arrived late', says: TWO, known: reviewed(100, 3), is: false },
  { id: 'has a review that this node lacks', says: TWO, known: reviewed(90, 1), is: true },
  { id: 'has a review that was dropped since', says: TWO, known: reviewed(100, 1), is: true },
  { id: 'an earlier version wrote after the reviews', says: 'digest', known: reviewed(150, 3), is: true },
  { id: 'an earlier version wrote before a review', says: 'digest', known: reviewed(250, 3), is: false },
];

for (const { id, says, known, is } of cases) {
  test(`review / a summary that ${id} is ${is ? 'up to date' : 'written again'}`, () => {
    const written = [{ kind: 'comment', key: summaryKey(SUBJECT), at: 200, ref: { id: '1' }, says }];
    assert.equal(isUpToDate(SUBJECT, { ...known, written }), is);
  });
}
