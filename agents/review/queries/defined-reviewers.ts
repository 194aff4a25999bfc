import type { DefinedReviewer } from '#protocols/definitions/defined-review.ts';
import { REVIEW_CAUSES } from '#protocols/work/review-state.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import type { GeneralProgress } from './general-review.ts';

type Commit = Row<'pull_commits'> | undefined;

/** Returns what the decisions about a head say about a Markdown reviewer; undefined for any other general. */
export function findDefinedReviewer(general: string, commit: Commit): DefinedReviewer | undefined {
  const versions = commit?.defined?.filter((each) => each.general === general) ?? [];
  return versions.length === 0 ? undefined : Object.assign({}, ...versions);
}

/**
 * Whether a Markdown reviewer holds the check, and its review may never end: no node is working on it, or it is up to a
 * service, which may hang.
 */
export function isStalled({ defined, state, reason, cause }: GeneralProgress): boolean {
  const isAdvancing = (reason === 'queued' || reason === 'running') && cause !== REVIEW_CAUSES.offline;
  return (
    defined !== undefined &&
    (state === 'pending' || state === 'given-up') &&
    (!isAdvancing || defined.hasService === true)
  );
}

/**
 * Whether the review no longer waits for a stalled reviewer, because the latest decision did not choose it. An owner
 * that follows no set cannot withdraw the set's reviewers.
 */
export function isWithdrawn(progress: GeneralProgress, commit: Commit): boolean {
  const latest = commit?.definedReview;
  if (latest === undefined || !isStalled(progress)) return false;
  if (progress.defined?.isApplied && latest.definitions === undefined) return false;
  return !latest.reviewers.some(({ general }) => general === progress.general);
}

/**
 * Many meshes run only some reviewers, so the review does not wait for one that no node offers. It does wait for a
 * Markdown reviewer, and for all if only reviewers of certain paths are left.
 */
export function omitAbsent(generals: readonly GeneralProgress[]): readonly GeneralProgress[] {
  const isCovered = generals.some(({ isAbsent, defined }) => !isAbsent && !defined?.hasPaths);
  return isCovered ? generals.filter(({ isAbsent, defined }) => !isAbsent || defined !== undefined) : generals;
}
