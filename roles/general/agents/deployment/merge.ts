import type { ForgeCheck, ForgePullRequest, ForgeReview, Listing } from '../../../ports/forge/forge.ts';
import { combineChecks, isMeshCheck } from '../../development/check-report.ts';

export interface MergeCandidate {
  readonly pull: ForgePullRequest;
  /** All checks of the head, including those of the mesh. */
  readonly checks: Listing<ForgeCheck>;
  /** Oldest first. */
  readonly reviews: readonly ForgeReview[];
  /** Whether the author of a review may approve. */
  readonly mayApprove: (review: ForgeReview) => boolean;
}

export type MergeDecision =
  /** Merge exactly this head. */
  | { readonly merge: string }
  /** Do not merge; gives the reason. */
  | { readonly leave: string };

/**
 * Decides whether a developer's pull request is merged automatically: all checks of its head have passed, at least one
 * of them not by the mesh, somebody who may approve has approved exactly that head, and nobody who may approve requests
 * changes.
 */
export function decideMerge({ pull, checks, reviews, mayApprove }: MergeCandidate): MergeDecision {
  if (pull.state !== 'open') return { leave: 'it is closed' };
  if (checks.cut || checks.items.every(isMeshCheck)) return { leave: 'it is unknown whether its checks have passed' };
  if (combineChecks(checks.items) !== 'passed') return { leave: 'its checks have not passed' };
  const verdicts = latestVerdicts(reviews.filter((review) => review.author !== pull.author && mayApprove(review)));
  if (verdicts.some(({ state }) => state === 'changes-requested')) return { leave: 'a review requests changes' };
  const isApproved = verdicts.some(({ state, sha }) => state === 'approved' && sha === pull.head.sha);
  return isApproved ? { merge: pull.head.sha } : { leave: 'nobody who may approve has approved its newest commit' };
}

/** Returns the last verdict of each reviewer; comments are not verdicts. */
function latestVerdicts(reviews: readonly ForgeReview[]): readonly ForgeReview[] {
  const last = new Map(reviews.filter(({ state }) => state !== 'commented').map((review) => [review.author, review]));
  return [...last.values()];
}
