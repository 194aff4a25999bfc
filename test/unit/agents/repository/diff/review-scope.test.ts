import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findReviewExclusion, type ReviewedPull } from '../../../../../agents/repository/diff/review-scope.ts';
import {
  DEFAULT_REPOSITORY_SETTINGS,
  type RepositorySettings,
} from '../../../../../protocols/repositories/repository-settings.ts';

const PULL: ReviewedPull = { draft: true, base: 'release/1.2', author: 'dependabot[bot]', labels: ['Type/Bug'] };

const CASES: readonly {
  readonly reviews: Partial<RepositorySettings['reviews']>;
  readonly pull?: Partial<ReviewedPull>;
  readonly because?: string;
}[] = [
  { reviews: {} },
  { reviews: { enabled: false }, because: 'reviews are disabled' },
  { reviews: { drafts: false }, because: 'it is a draft' },
  { reviews: { drafts: false }, pull: { draft: false } },
  { reviews: { branches: ['main'] }, because: 'it targets release/1.2' },
  { reviews: { branches: ['main', 'release/*'] } },
  { reviews: { branches: ['!release/**'] }, because: 'it targets release/1.2' },
  { reviews: { authors: ['!dependabot'] }, because: 'its author is dependabot[bot]' },
  { reviews: { authors: ['!*[bot]'] }, because: 'its author is dependabot[bot]' },
  { reviews: { authors: ['Dependabot[bot]'] } },
  { reviews: { authors: ['octocat'] }, because: 'its author is dependabot[bot]' },
  { reviews: { labels: ['type*'] } },
  { reviews: { labels: ['!type/bug'] }, because: 'its labels are Type/Bug' },
  { reviews: { labels: ['ready'] }, because: 'its labels are Type/Bug' },
  { reviews: { labels: ['ready'] }, pull: { labels: [] }, because: 'it has no label' },
  { reviews: { labels: ['!wip'] }, pull: { labels: [] } },
  { reviews: { pauseAfterCommits: 5 } },
  { reviews: { pauseAfterCommits: 5 }, pull: { commits: 5 } },
  { reviews: { pauseAfterCommits: 5 }, pull: { commits: 6 }, because: 'it has 6 commits' },
];
for (const { reviews, pull = {}, because } of CASES) {
  const of = `${JSON.stringify(reviews)} of ${JSON.stringify(pull)}`;
  test(`general / review scope / ${of}: ${because ?? 'reviewed'}`, () => {
    const [name] = Object.keys(reviews);
    const expected = because && { setting: `reviews.${name}`, because };
    const settings = { ...DEFAULT_REPOSITORY_SETTINGS.reviews, ...reviews };
    assert.deepEqual(findReviewExclusion(settings, { ...PULL, ...pull }), expected);
  });
}
