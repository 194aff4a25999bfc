import type { ReviewerMode } from '../work/review-team.ts';
import type { ReviewFinding, ReviewUsage } from './review.ts';

export const BACKTEST_COMMITS = { culprits: 10, others: 5, max: 100 } as const;
/** The most changed lines of code in a small fix, and the most changed lines in a commit that is not large. */
export const SAMPLE_LINES = { smallFix: 10, smallCommit: 1000 } as const;

/** What `mindmesh backtest` reviews, and with which reviewers. */
export interface BacktestRequest {
  /** A directory of the checkout. */
  readonly cwd: string;
  /** Revisions of fixes. Empty: the history is searched for fixes. */
  readonly fixes: readonly string[];
  /** The most commits with a bug, and the most without a known one. */
  readonly culprits: number;
  readonly others: number;
  readonly generals: readonly string[];
  readonly reviewers?: ReviewerMode;
  /** `MODEL` or `PROVIDER/MODEL`. Default: the models of the class `large`. */
  readonly judge?: string;
  /** Default: a multiple of the estimate. */
  readonly limit?: SpendingLimit;
}

export interface SpendingLimit {
  readonly usd?: number;
  readonly tokens?: number;
}

export interface Spending {
  readonly tokens: number;
  /** Absent: a model has no known price. */
  readonly usd?: number;
}

/** unrelated: the fix does not correct a bug of the commit that it was linked to. */
export const BUG_VERDICTS = ['caught', 'missed', 'unrelated'] as const;
export type BugVerdict = (typeof BUG_VERDICTS)[number];

/** excluded: by `reviews.paths` · pending: not started yet. */
type Unmeasured = 'excluded' | 'not-reviewed' | 'pending';
export type BugOutcome = BugVerdict | Unmeasured | 'not-judged';
/** blocked: the review found a serious defect, which would have failed the check. */
type CommitOutcome = 'blocked' | 'passed' | Unmeasured;

export interface BacktestProblem {
  readonly problem: string;
  readonly fix: string;
}

/** addition: the fix only adds code, however much. */
export type FixKind = 'small' | 'large' | 'addition';

/** How the bugs were chosen. `examined` is `selected` plus all that are `skipped`. */
export interface BacktestSample {
  readonly examined: number;
  readonly selected: number;
  /** The most frequent reason first. */
  readonly skipped: readonly { readonly reason: string; readonly description: string; readonly fixes: number }[];
  /** Fixes that are older than the examined ones. */
  readonly notExamined: number;
  /** Fixes that led to a commit, and those of them in the sample. `largeCommit` overlaps with the kinds. */
  readonly groups: Readonly<Record<FixKind | 'largeCommit', { readonly linked: number; readonly selected: number }>>;
}

export interface BacktestBug {
  /** The commit that fixed the bug. */
  readonly fix: { readonly commit: string; readonly subject: string; readonly kind?: FixKind };
  /** How sure it is that the reviewed commit introduced the bug, and why. */
  readonly link: { readonly confidence: 'named' | 'likely' | 'possible'; readonly reason: string };
  readonly outcome: BugOutcome;
  /** The judge's explanation. */
  readonly reason?: string;
  /** The judge saw only a part of the commit or of the fix. */
  readonly isDiffTruncated?: boolean;
  /** The finding that names the bug. */
  readonly remark?: ReviewFinding;
  readonly usage?: ReviewUsage;
  readonly failure?: BacktestProblem;
}

export interface BacktestCommit {
  readonly commit: string;
  readonly base: string;
  readonly subject: string;
  readonly date: string;
  readonly lines: number;
  readonly outcome: CommitOutcome;
  /** Empty for a commit without a known bug. */
  readonly bugs: readonly BacktestBug[];
  /** Of a complete review. */
  readonly findings?: readonly ReviewFinding[];
  readonly notes?: readonly string[];
  /** Why its findings are unchecked. Such a review counts, but is not saved. */
  readonly checkFailure?: string;
  readonly contextLimits?: readonly string[];
  readonly usage?: ReviewUsage;
  readonly failure?: BacktestProblem;
}

export interface BacktestTotals {
  readonly bugs: number;
  /** Absent until a bug is caught or missed. */
  readonly caught?: number;
  readonly missed?: number;
  /** Caught by a remark that would have failed the check. */
  readonly caughtAsSerious?: number;
  readonly unrelated: number;
  readonly excluded: number;
  /** Includes pending ones. */
  readonly notReviewed: number;
  readonly notJudged: number;
  /** Commits without a known bug. `blocked` is absent until one is reviewed. */
  readonly others: { readonly commits: number; readonly reviewed: number; readonly blocked?: number };
  /** The number of complete reviews, and their mean usage. */
  readonly reviews: number;
  readonly perReview?: ReviewUsage;
  /** How many of them have a `checkFailure`, and `contextLimits`. */
  readonly unchecked: number;
  readonly contextLimited: number;
  /** Of the results that the report shows, including those of earlier runs. */
  readonly usage: { readonly reviews: ReviewUsage; readonly judge: ReviewUsage };
}

export interface BacktestView {
  /** planned: nothing was started. */
  readonly state: 'planned' | 'complete' | 'incomplete';
  /** Why it is incomplete. */
  readonly failure?: BacktestProblem;
  readonly repository: string;
  /** The commit whose history was searched. */
  readonly head: string;
  readonly reviewers: ReviewerMode;
  /** As `PROVIDER/MODEL`; absent if models are turned off. */
  readonly model?: string;
  readonly judge?: string;
  readonly commits: readonly BacktestCommit[];
  readonly sample: BacktestSample;
  readonly totals: BacktestTotals;
  /** Of the work that earlier runs had left. */
  readonly estimate: Spending;
  readonly limit: SpendingLimit;
  /** What this run used, including failed and interrupted work. */
  readonly spent: ReviewUsage;
  /** Where results are kept for the next run. */
  readonly resultsDir?: string;
  readonly notes: readonly string[];
}
