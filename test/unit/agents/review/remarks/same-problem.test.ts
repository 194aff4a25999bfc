import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collectRemarks } from '../../../../../agents/review/remarks/remarks.ts';
import { assignRemarkIds } from '../../../../../agents/review/remarks/repeats.ts';
import { FAULT, HEADS, reviewOf } from '../../../../fakes/reviews.ts';

function remarksFor(first: string, second: string) {
  const reviews = Object.entries({ 'code-review': first, security: second }).map(([general, title]) => {
    const findings = [{ ...FAULT, title, detail: 'It goes wrong.' }];
    return reviewOf(general, findings, {
      note: { repeats: assignRemarkIds({ findings }, { head: HEADS[0], earlier: [] }) },
    });
  });
  return collectRemarks(reviews);
}

const PAIRS = [
  ['Division by zero without rows', 'The id goes into the query unquoted', 2],
  ['Missing null check', 'Missing authorization check', 2],
  ['Fallback order has no test', 'The cache key ignores the locale', 2],
  ['添字がずれています', '認証がありません', 2],
  ['Division by zero without rows', 'division by zero, without rows.', 1],
  ['SQL injection in user lookup', 'Query is open to SQL injection', 1],
  ['添字がずれています', '添字が一つずれています', 1],
] as const;
for (const [first, second, count] of PAIRS) {
  test(`review / same problem / "${first}" and "${second}" on one line are ${count}`, () => {
    assert.equal(remarksFor(first, second).length, count);
  });
}

test('review / same problem / a merged remark keeps both titles, and answers to both ids', () => {
  const [remark] = remarksFor('The user id is not validated', 'The user id is not escaped');
  assert.match(`${remark?.title} ${remark?.detail}`, /not validated.*not escaped/s);
  assert.equal(remark?.aliases?.length, 1);
});
