import type {
  BacktestBug,
  BacktestCommit,
  BacktestSample,
  BacktestTotals,
  BacktestView,
} from '../../../protocols/api/backtest.ts';
import type { Fields } from './fields.ts';

const AS_IN_REVIEW = 'As in [the output of `review`](#review).';

const BUG_FIELDS: Fields<BacktestBug> = {
  outcome:
    'The [result for the bug](../backtest.md#read-the-report) is `caught`, `missed`, `unrelated`, `excluded`, `not-reviewed`, `not-judged` or `pending`.',
  fix: 'The commit that fixed the bug, with `commit`, `subject` and `kind`.',
  link: 'The link between the fix and the reviewed commit, with `confidence` and `reason`.',
  remark: 'The finding that caught the bug, if any.',
  reason: "The judge's explanation.",
  usage: 'The tokens and cost of the judge.',
  failure: 'Present if the judge failed.',
  isDiffTruncated: 'This means that the judge saw only a part of the commit or of the fix.',
};

const COMMIT_FIELDS: Fields<BacktestCommit> = {
  commit: 'The hash of the commit.',
  base: 'The commit with which it was compared.',
  subject: 'The subject of its message.',
  date: 'Its date.',
  lines: 'The number of its changed lines.',
  outcome:
    'The result of the review is `blocked` if it found a `high` or `critical` defect, and `passed` if it found none. The other values are `excluded` (by `reviews.paths`), `not-reviewed` (the review was incomplete) and `pending` (not started yet).',
  findings: AS_IN_REVIEW,
  notes: AS_IN_REVIEW,
  checkFailure: AS_IN_REVIEW,
  contextLimits: AS_IN_REVIEW,
  usage: AS_IN_REVIEW,
  failure: 'Present if the review failed.',
  bugs: { text: 'The known bugs of the commit.', items: BUG_FIELDS },
};

const SAMPLE_FIELDS: Fields<BacktestSample> = {
  examined: 'The number of fixes that the command looked at.',
  selected: 'The number of fixes in the sample.',
  notExamined: 'The number of older fixes that the command did not look at.',
  skipped:
    'Why examined fixes are not in the sample. Each entry has a `reason`, a `description` that explains it, and the number of `fixes`. The reasons are `not-drawn`, `same-culprit`, `not-a-bug`, `fix-too-large`, `culprit-too-large`, `no-culprit`, `same-branch`, `initial-import`, `beyond-history`, `missing-objects`, `reverted` and `timeout`. The *culprit* is the commit that introduced the bug.',
  groups:
    'For each kind of fix, `linked` counts the fixes that were linked to a commit, and `selected` counts those in the sample. A fix whose linked commit has over 1 000 lines is also counted in `largeCommit`.',
};

const TOTAL_FIELDS: Fields<BacktestTotals> = {
  bugs: 'The number of all bugs.',
  caught: 'The number of caught bugs. It is present only if at least one bug was caught or missed.',
  missed: 'The number of missed bugs. It is present together with `caught`.',
  caughtAsSerious:
    'The number of bugs caught by a finding that would have blocked the merge. It is present together with `caught`.',
  unrelated: 'The number of bugs with the outcome `unrelated`.',
  excluded: 'The number of bugs with the outcome `excluded`.',
  notReviewed: 'The number of bugs with the outcome `not-reviewed` or `pending`.',
  notJudged: 'The number of bugs with the outcome `not-judged`.',
  others: 'The number of `commits` without a known bug, and how many of them were `reviewed` and `blocked`.',
  reviews: 'The number of complete reviews.',
  perReview: 'The mean tokens and cost of one complete review.',
  unchecked: 'The number of complete reviews that have a `checkFailure`.',
  contextLimited: 'The number of complete reviews that have `contextLimits`.',
  usage:
    'The total tokens and cost of the `reviews` and of the `judge`, including results that were reused from earlier runs.',
};

export const BACKTEST_FIELDS: Fields<BacktestView> = {
  state: 'The backtest is `planned` (with `--dry-run`), `complete` or `incomplete`.',
  failure: 'Present if the backtest is incomplete. Its `problem` gives the cause, and its `fix` says what to do.',
  repository: 'The repository.',
  head: 'The commit whose history was searched.',
  reviewers: 'The choice of reviewers, `one` or `all`.',
  model: 'The model of the reviewers.',
  judge: 'The model of the judge.',
  commits: { text: 'The commits of the sample.', items: COMMIT_FIELDS },
  sample: { text: 'How the bugs were chosen.', fields: SAMPLE_FIELDS },
  totals: { text: 'The results of all commits together.', fields: TOTAL_FIELDS },
  estimate: 'The estimated cost of this run, in `tokens` and, if the prices are known, in `usd`.',
  limit: 'The spending limit of this run, in the same units.',
  spent: 'The tokens and cost of this run alone.',
  resultsDir: 'The directory in which results are saved.',
  notes: 'Further notes about the run.',
};
