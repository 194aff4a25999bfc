import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeHiddenContent } from '../../../../../agents/repository/briefing/document.ts';
import { formatReviewSummary } from '../../../../../agents/review/publishing/summary.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { HEADS, reviewOf } from '../../../../fakes/reviews.ts';

test('briefing / caveats / the summary says once what no reviewer got of the description', () => {
  const caveats = [...describeHiddenContent('the description', 'It returns a List<Row>.', 'acme/app')];
  const text = formatReviewSummary({
    reviews: ['security', 'code-review'].map((name) => ({ ...reviewOf(name, []), caveats })),
    open: [],
    settled: [],
    head: HEADS[0],
    repositoryUrl: 'https://github.com/acme/app',
    redact: maskSecrets,
    titles: new Map(),
    gaps: [],
    hasComplete: true,
    omitted: 0,
  });
  assert.equal(text.match(/the description.*1 word in angle brackets/g)?.length, 1);
});
