import type { ParsedRepositorySettings } from '#protocols/repositories/read-repository-settings.ts';
import { REPOSITORY_PAUSED } from '#protocols/work/pause.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import {
  digestLabels,
  digestPaths,
  findReviewExclusion,
  isExcludingSetting,
  isReviewSetting,
  type ReviewedPull,
  type ReviewSettings,
} from '../../repository/diff/review-scope.ts';
import { isStalled } from './defined-reviewers.ts';
import type { GeneralProgress } from './general-review.ts';
import type { HeadReview } from './review-state.ts';

/** What decides at present whether a pull request, or some of its files, are excluded from reviews. */
export interface ExclusionFacts {
  /** Of the default branch. */
  readonly settings: ParsedRepositorySettings;
  readonly pull: ReviewedPull;
  /** Digests of the routes of the live orchestrators. */
  readonly routes: readonly string[];
}

export type ExclusionStatus =
  /** `setting`: what skips the pull request now, which need not be what did when its tasks ran. */
  | { readonly is: 'holds'; readonly setting?: string }
  /** `partial`: the generals that read the change without files that may no longer be excluded. */
  | { readonly is: 'ended'; readonly partial: readonly GeneralProgress[] }
  /** The settings cannot be read. */
  | { readonly is: 'unknown' };

/** Whether the state of a head rests on settings, labels or routes, which may change without a new commit. */
export function reliesOnExclusions({ state, generals, commit }: HeadReview): boolean {
  if (state.reason === 'no-route') return commit?.unrouted !== undefined;
  const isFinished = state.state === 'skipped' || state.state === 'reviewed';
  return isFinished && generals.some((each) => isSkippedBySetting(each) || mayHaveOmittedFiles(each));
}

/** Compares what the tasks of a head have excluded with the present (W12). */
export function checkExclusions({ state, generals, commit }: HeadReview, facts: ExclusionFacts): ExclusionStatus {
  const { reviews } = facts.settings.settings;
  const current = findReviewExclusion(reviews, facts.pull)?.setting;
  const paths = digestPaths(reviews.paths);
  const partial = generals.filter(
    (each) => mayHaveOmittedFiles(each) && ![each.end?.paths, ...(each.emptyPaths ?? [])].includes(paths),
  );
  const isRead = state.state === 'reviewed' && partial.length === 0;
  if (isExcludingSetting(current) && !isRead) return { is: 'holds', setting: current };
  if (state.reason === 'no-route') {
    const { labels, routes } = commit?.unrouted ?? {};
    const hasSameRoutes = routes === undefined || facts.routes.length === 0 || facts.routes.includes(routes);
    const isSame = labels === undefined || (labels === digestLabels(facts.pull.labels) && hasSameRoutes);
    return isSame ? { is: 'holds' } : { is: 'ended', partial: [] };
  }
  const skipped = generals.filter(isSkippedBySetting);
  if (current !== undefined && skipped.length > 0) return { is: 'holds', setting: current };
  if (facts.settings.lacksExclusions) return { is: 'unknown' };
  if (partial.length > 0 || !skipped.every((each) => isStillSkipped(each, reviews))) return { is: 'ended', partial };
  // A postponed review is not excluded, whatever other generals have skipped.
  const causes = skipped.map(({ cause }) => cause);
  return { is: 'holds', setting: causes.find((cause) => !isExcludingSetting(cause)) ?? causes[0] };
}

/** Whether a Markdown reviewer holds the check, and the routes that chose it have changed: it may have been removed. */
export function awaitsOutdatedReviewer({ generals, commit }: HeadReview, routes: readonly string[]): boolean {
  const recorded = commit?.definedReview?.routes;
  return generals.some(isStalled) && recorded !== undefined && routes.length > 0 && !routes.includes(recorded);
}

export function listRouteDigests(roster: Pick<Roster, 'members'> | undefined, org: string): string[] {
  const live = roster?.members().filter(({ live, presence }) => live && presence.card.org === org) ?? [];
  return [
    ...new Set(
      live.flatMap(({ presence }) => presence.health?.reviewRoutes ?? presence.health?.settings?.routes ?? []),
    ),
  ].sort();
}

/** This runs only after a pause, so a skip by the pause is outdated. */
function isSkippedBySetting({ state, cause }: GeneralProgress): boolean {
  return state === 'skipped' && (isReviewSetting(cause) || cause === REPOSITORY_PAUSED);
}

/** compat: 0.2.0 does not count the excluded files. */
function mayHaveOmittedFiles({ state, end, read, passed }: GeneralProgress): boolean {
  const hasSeenFiles = state === 'reviewed' && (read !== 'nothing' || passed !== undefined);
  return hasSeenFiles && end?.paths !== undefined && end.otherFiles?.excluded !== 0;
}

/** For the settings that depend on the commits, which are not read again. */
function isStillSkipped({ cause, end }: GeneralProgress, { once, pauseAfterCommits, paths }: ReviewSettings): boolean {
  if (cause === 'reviews.once') return once;
  if (cause === 'reviews.pauseAfterCommits') return pauseAfterCommits > 0;
  const digest = digestPaths(paths);
  // compat: 0.2.0 does not record the patterns of a skip.
  return cause === 'reviews.paths' && digest !== undefined && (end?.paths ?? digest) === digest;
}
