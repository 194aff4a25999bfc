import type { Severity } from '../events/event.ts';
import type { Proof } from '../work/proof.ts';
import type { Incomplete } from '../work/result.ts';
import type { ReviewerMode } from '../work/review-team.ts';

/** What `mindmesh review` reviews. Nothing set: the uncommitted changes of the checkout. */
export interface ReviewRequest {
  /** A directory of the checkout. */
  readonly cwd: string;
  /** URL of a pull request. */
  readonly url?: string;
  readonly base?: string;
  /** Default: `HEAD`. With `url`: the pull request is reviewed only if this hash is its head. */
  readonly head?: string;
  /** Reviews the index alone: what `git commit` would record. */
  readonly staged?: boolean;
  /** Empty: the generals that the routes assign to a new pull request. */
  readonly generals: readonly string[];
  /** Default: `routing.reviewers`, or else `one`. */
  readonly reviewers?: ReviewerMode;
  /** Publishes the review on the pull request. */
  readonly post: boolean;
  /** Fails before any work if no model is configured, instead of applying the fixed rules. */
  readonly requireModel?: boolean;
  /** The caller lets the change pass on this result, so the fixed rules may not stand in for a reviewer's model. */
  readonly isGate?: boolean;
  /** A defect of this severity fails the caller, so it is checked against the code like a serious one. */
  readonly failOn?: Severity;
  /** Proves the defects with tests, which runs the code in the sandbox. Only a flag of the user may set it. */
  readonly prove?: boolean;
}

export interface ReviewedChange {
  readonly kind: 'uncommitted' | 'commits' | 'pull-request';
  /** For people, e.g. `main...HEAD`. */
  readonly name: string;
  readonly repository: string;
  readonly url?: string;
  /** Shas. Uncommitted changes have no head, and no base before the first commit. */
  readonly base?: string;
  readonly head?: string;
  readonly files: number;
  readonly additions: number;
  readonly deletions: number;
  /** The most relevant of the changed files that still exist. */
  readonly mainPath?: string;
}

export interface ReviewFinding {
  readonly id: string;
  readonly severity: Severity;
  readonly title: string;
  /** Markdown. */
  readonly detail: string;
  /** From the root of the repository. */
  readonly path?: string;
  /** Whether `path` is one of the changed files. A model may also name another file, or no file at all. */
  readonly isInChange: boolean;
  /** First and last line at the head. */
  readonly line?: number;
  readonly endLine?: number;
  /** Text for the lines `line` to `endLine`. It applies, and the file still parses. */
  readonly replacement?: string;
  /** The lines of the finding, with their neighbours. */
  readonly code?: { readonly firstLine: number; readonly lines: readonly string[] };
  /** test: a suggested test, which never fails a review. */
  readonly kind: 'defect' | 'test';
  readonly generals: readonly string[];
  readonly engine: 'model' | 'offline-rules';
  /** With `prove`. */
  readonly proof?: FindingProof;
}

/** `replacement` is tested only if the proof passed with the `suggestion`. */
export type FindingProof = Omit<Proof, 'remark' | 'head'>;

export interface LocalGeneralReview {
  readonly name: string;
  readonly title: string;
  /** passed: skipped without a model call, because the change does not need the general. */
  readonly state: 'reviewed' | 'passed' | Incomplete['state'];
  readonly engine: 'model' | 'offline-rules';
  readonly model?: string;
  readonly summary: string;
  readonly recommendations: readonly string[];
  /** Why a specialist read the change. */
  readonly joined?: string;
  /** Why it is `partial` or `not-done`, and what to do. */
  readonly problem?: string;
  readonly fix?: string;
  readonly unread?: Incomplete['unread'];
}

export interface ReviewUsage {
  readonly calls: number;
  readonly promptTokens: number;
  readonly completionTokens: number;
  readonly costUsd: number;
  readonly models: readonly string[];
  /** Models that are missing from `costUsd`, because their prices are unknown. */
  readonly unpriced: readonly string[];
}

export interface LocalReviewView {
  readonly state: 'complete' | Incomplete['state'];
  /** One sentence. */
  readonly verdict: string;
  /** What generals say about the change as a whole, such as `Deployment: Hold: …`. */
  readonly advice: readonly string[];
  readonly change: ReviewedChange;
  /** Reproduced defects, then the others by severity, then suggested tests. */
  readonly findings: readonly ReviewFinding[];
  readonly generals: readonly LocalGeneralReview[];
  /** Further notes for the reader, such as skipped files. */
  readonly notes: readonly string[];
  /** The review was stopped. Its findings are those of the generals that had finished, and are not verified. */
  readonly interrupted?: true;
  /** Why the check of findings decided none of them. */
  readonly checkFailure?: string;
  /** How the context window or a limit of tokens per minute restricted the review, with the fix. Also in `notes`. */
  readonly contextLimits?: readonly string[];
  /** With `post`: whether the pull request shows this review. */
  readonly posted?: boolean;
  /** With `post`: the writes that the forge refused although the review was posted, with their fixes. Also in `notes`. */
  readonly refusals?: readonly string[];
  /** Set if an earlier review of the same change was reused. `head` is the commit that it read, if it had one. */
  readonly reused?: { readonly head?: string };
  readonly usage: ReviewUsage;
  /** With `prove`: the part of `usage` that the proofs took. */
  readonly proofUsage?: ReviewUsage;
  readonly durationMs: number;
}

/** Receives one line for each step of a review. It may quote a model. */
export type LocalReviewProgress = (line: string) => void;
