import type { BacktestSample, FixKind } from '#protocols/api/backtest.ts';

/**
 * How sure it is that a change introduced the bug that a fix corrected.
 * - `named`: the fix's message names the change, or reverts it and says why.
 * - `likely`: the change wrote most of the lines that a small fix corrected.
 * - `possible`: it wrote some of them or only lines next to those that the fix added, or was reverted without a reason.
 */
export type Confidence = 'named' | 'likely' | 'possible';

/** A commit, or the merge of a branch, as the difference between `base` and `commit`. */
export interface Change {
  readonly commit: string;
  /** The first parent of `commit`. */
  readonly base: string;
  /** Of a merged pull request, its title. */
  readonly subject: string;
  /** The whole message. Like the subject, it is untrusted text. */
  readonly message: string;
  /** When it was committed, in ISO 8601. */
  readonly date: string;
  readonly pullRequest?: number;
  /** Added and removed lines, without generated, vendored and lock files. */
  readonly lines: number;
}

export interface Fix extends Change {
  readonly kind: FixKind;
  readonly confidence: Confidence;
  /** The evidence for the link, such as "wrote 3 of the 4 lines that the fix changed (src/cart.ts:12)". */
  readonly reason: string;
  /** The source files that the fix changed, those with lines of the culprit first. */
  readonly paths: readonly string[];
  /** The files in which the culprit wrote those lines, under their names of that time. Absent if the fix names it. */
  readonly origins?: readonly string[];
}

/** A change that introduced at least one bug. */
export interface Culprit extends Change {
  readonly fixes: readonly Fix[];
}

/** Why a fix leads to no review. */
export type SkipReason =
  | 'not-a-bug'
  | 'fix-too-large'
  | 'no-culprit'
  | 'same-branch'
  | 'culprit-too-large'
  | 'initial-import'
  | 'beyond-history'
  | 'missing-objects'
  | 'reverted'
  | 'timeout'
  | 'same-culprit'
  | 'not-drawn';

export interface SkippedFix {
  readonly commit: string;
  readonly subject: string;
  readonly reason: SkipReason;
}

/** `found` if there is a culprit; otherwise why there is none. */
export type HistoryOutcome = 'found' | 'empty' | 'shallow' | 'partial' | 'no-fixes' | 'no-links';

export interface History {
  readonly outcome: HistoryOutcome;
  /** The commit whose history was searched; undefined in an empty repository. */
  readonly tip?: string;
  /** Older commits are missing. */
  readonly isShallow: boolean;
  /** The contents of older files may be missing. */
  readonly isPartial: boolean;
  readonly scannedCommits: number;
  /** Whether a limit ended the search before the first commit. */
  readonly isTruncated: boolean;
  /** Commits whose messages announce a fix, and which were examined. */
  readonly examinedFixes: number;
  /** Further fixes, beyond the limit. */
  readonly olderFixes: number;
  /** Git commands that timed out, also in the search for other changes. */
  readonly timeouts: number;
  readonly groups: BacktestSample['groups'];
  /** The sample, in the order in which it was drawn. */
  readonly culprits: readonly Culprit[];
  /** All culprits with all their fixes, in that order. */
  readonly linked: readonly Culprit[];
  /** Changes of code from the same period that no known fix points to. */
  readonly others: readonly Change[];
  /** Every examined fix that is not in the sample. */
  readonly skipped: readonly SkippedFix[];
}

export interface HistoryProgress {
  /** Fixes that have been examined. */
  readonly done: number;
  readonly total: number;
}

export interface HistoryOptions {
  /** The most culprits to return. A larger number extends the list of a smaller one. */
  readonly culprits: number;
  /** The most other changes to return. A larger number extends the list of a smaller one. */
  readonly others: number;
  /** Revisions of fixes to examine instead of searching for fixes, whatever their messages say. */
  readonly fixes?: readonly string[];
  /** The revision whose history is searched. Default: `HEAD`. */
  readonly revision?: string;
  readonly signal: AbortSignal;
  readonly onProgress?: (progress: HistoryProgress) => void;
}
