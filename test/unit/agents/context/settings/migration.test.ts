import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { buildSettingsCheck } from '../../../../../agents/context/settings/settings-check.ts';
import { findReviewExclusion, type ReviewedPull } from '../../../../../agents/repository/diff/review-scope.ts';
import { readRepositorySettings } from '../../../../../protocols/repositories/read-repository-settings.ts';
import { isPathSelected } from '../../../../../roles/text/patterns/selection.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { meshEvent } from '../../../../fakes/events.ts';

type Change = Partial<ReviewedPull> & { readonly path?: string };

const read = (setting: string) => readRepositorySettings(`reviews:\n  ${setting}`);

function check(setting: string) {
  const event = meshEvent({ data: { defaultBranch: 'main' } });
  return buildSettingsCheck({ path: '.mindmesh.yaml', read: read(setting) }, event, 'b'.repeat(40), maskSecrets);
}

function isReviewed(setting: string, { path = 'src/a.ts', ...pull }: Change): boolean {
  const { settings, lacksExclusions } = read(setting);
  const exclusion = findReviewExclusion(settings.reviews, {
    draft: false,
    base: 'main',
    author: 'ada',
    labels: [],
    ...pull,
  });
  return !lacksExclusions && exclusion === undefined && isPathSelected(settings.reviews.paths, path);
}

/** What a row's value means in the other tool. */
interface Meaning {
  /** The title of the check, if the value is copied without the change that the manual asks for. */
  readonly copied: RegExp;
  readonly reviews?: readonly Change[];
  readonly skips?: readonly Change[];
  readonly sets?: object;
}

const UNRESTRICTED = /^Reviews pull requests into all branches$/;
const DRAFTS: Meaning = { copied: /; skips drafts$/, reviews: [{}], skips: [{ draft: true }] };
const LANGUAGE: Meaning = { copied: UNRESTRICTED, sets: { language: 'de-DE' } };
const MEANINGS: Readonly<Record<string, Meaning>> = {
  'auto_review.enabled': { copied: /only on request$/, skips: [{}] },
  'auto_review.base_branches': {
    copied: /:2: reviews\.branches\[1\]: is a regular expression.*default branch/,
    reviews: [{}, { base: 'develop' }, { base: 'hotfix/2026/march' }],
    skips: [{ base: 'next' }],
  },
  path_filters: { copied: /; skips the files dist\/\*\*$/, reviews: [{}], skips: [{ path: 'dist/a/b.js' }] },
  'auto_review.labels': { copied: /; skips the labels wip$/, reviews: [{}], skips: [{ labels: ['wip'] }] },
  'auto_review.ignore_usernames': {
    copied: /; only the authors renovate$/,
    reviews: [{}],
    skips: [{ author: 'renovate[bot]' }],
  },
  'auto_review.drafts': DRAFTS,
  'auto_review.auto_pause_after_reviewed_commits': {
    copied: UNRESTRICTED,
    reviews: [{ commits: 5 }],
    skips: [{ commits: 6 }],
  },
  path_instructions: {
    copied: /:2: reviews\.instructions\[0\]/,
    sets: { instructions: [{ paths: ['api/**'], text: 'Use cents.' }] },
  },
  language: LANGUAGE,
  disable_auto_feedback: { copied: UNRESTRICTED, skips: [{}] },
  ignore_pr_target_branches: {
    copied: /:2: reviews\.branches\[0\]: is not a branch/,
    reviews: [{}],
    skips: [{ base: 'release/2/rc' }],
  },
  '[ignore] glob': {
    copied: /; only the files src\/\*\.gen\.ts$/,
    reviews: [{}],
    skips: [{ path: 'src/a.gen.ts' }, { path: 'src/api/a.gen.ts' }],
  },
  ignore_pr_labels: { copied: /; only the labels wip$/, reviews: [{}], skips: [{ labels: ['wip'] }] },
  ignore_pr_authors: {
    copied: /:2: reviews\.authors\[0\]: is not a login/,
    reviews: [{}],
    skips: [{ author: 'ci-bot' }],
  },
  feedback_on_draft_pr: DRAFTS,
  extra_instructions: { copied: UNRESTRICTED, sets: { instructions: [{ paths: [], text: 'Use cents.' }] } },
  response_language: LANGUAGE,
};

const page = readFileSync(new URL('../../../../../docs/reference/repository-settings.md', import.meta.url), 'utf8');
const ROWS = [...page.matchAll(/^\| (?:CodeRabbit|PR-Agent) \| `(.+?)(?::| =) (.+?)` \| `((\w+): .+?)` \|/gm)];

test('settings migration / every row of the manual is tested', () => {
  assert.deepEqual(
    ROWS.map(([, name]) => name),
    Object.keys(MEANINGS),
  );
});

for (const [, name = '', value, migrated = '', key] of ROWS) {
  test(`settings migration / ${name} keeps its meaning, and a plain copy is refused or described`, () => {
    const { copied, reviews = [], skips = [], sets } = MEANINGS[name] ?? assert.fail(name);
    assert.match(check(`${key}: ${value}`).title.replaceAll('\u200B', ''), copied);
    assert.equal(check(migrated).conclusion, 'success');
    assert.deepEqual(
      [...reviews, ...skips].filter((change) => isReviewed(migrated, change)),
      reviews,
    );
    if (sets !== undefined)
      assert.deepEqual(read(migrated).settings.reviews, { ...read('').settings.reviews, ...sets });
  });
}

test('settings migration / the check names a default branch that is not reviewed', () => {
  const { title, summary } = check('branches: [develop, "release/.*"]');
  assert.equal(title, 'Reviews pull requests into develop, release/**, but not into main');
  assert.ok(summary.includes(`\`${title}\``));
  assert.equal(check('branches: "!main"').title, 'Reviews pull requests into all branches, but not into main');
});

test('settings migration / regular expressions for branches are refused, and similar globs still match', () => {
  for (const pattern of ['release-.+', '(main|next)', 'v[0-9]+', 'main$'])
    assert.match(check(`branches: "${pattern}"`).title, /is a regular expression/, pattern);
  for (const [pattern, base] of Object.entries({ 'v1.*': 'v1.2', 'c++': 'c++', 'fix(ui)*': 'fix(ui)-2' })) {
    const setting = `branches: "${pattern}"`;
    assert.deepEqual([check(setting).conclusion, isReviewed(setting, { base })], ['success', true], pattern);
  }
});

test('settings migration / a branch pattern with .* skips no review that its author may have meant (W12)', () => {
  const listReviewed = (patterns: string) =>
    ['stable-7', 'stable.7', 'next'].filter((base) => isReviewed(`branches: [${patterns}]`, { base }));
  assert.equal(check('branches: [main, "stable-.*"]').conclusion, 'success');
  assert.deepEqual(listReviewed('main, "stable-.*"'), ['stable-7']);
  assert.deepEqual(listReviewed('main, "stable.*"'), ['stable-7', 'stable.7']);
  assert.deepEqual(listReviewed('"!stable-.*"'), ['stable.7', 'next']);
  assert.deepEqual(listReviewed('"!stable.*"'), ['stable-7', 'next']);
});

test('settings migration / an invalid pattern skips no review, and the exclusions beside it apply (W12)', () => {
  const branches = 'branches: [main, "stable-.+", "!next"]';
  assert.deepEqual([isReviewed(branches, { base: 'stable-7' }), isReviewed(branches, { base: 'next' })], [true, false]);
  assert.ok(isReviewed('paths: [docs, "^src"]', {}));
  assert.ok(isReviewed('labels: [ready, "a, b"]', { labels: ['a'] }));
  assert.ok(isReviewed('authors: [bob, "ada|eve"]', {}));
});

test('settings migration / an extended glob fails the check, and changes no review', () => {
  for (const pattern of ['!(en)', '!locales/!(en)/**', '!*.@(png|svg)']) {
    const setting = `paths: ["!dist", "${pattern}"]`;
    assert.match(check(setting).title, /:2: reviews\.paths: has an extended glob/, pattern);
    assert.deepEqual([isReviewed(setting, {}), isReviewed(setting, { path: 'dist/a.js' })], [true, false], pattern);
  }
  assert.equal(isReviewed('paths: "!(shop)"', { path: 'app/(shop)/a.ts' }), false);
  for (const setting of ["paths: '!\\(shop\\)'", 'paths: "!app/(shop)/**"'])
    assert.deepEqual([check(setting).conclusion, isReviewed(setting, { path: 'app/(shop)/a.ts' })], ['success', false]);
});
