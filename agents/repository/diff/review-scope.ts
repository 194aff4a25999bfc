import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest } from '#protocols/ids.ts';
import { REPOSITORY_SETTINGS_FILES, type RepositorySettings } from '#protocols/repositories/repository-settings.ts';
import { matchesGlob, matchesName } from '#roles/text/patterns/glob.ts';
import { isSelected } from '#roles/text/patterns/selection.ts';

export type ReviewSettings = RepositorySettings['reviews'];

export interface ReviewedPull {
  readonly draft: boolean;
  /** Target branch. */
  readonly base: string;
  readonly author: string;
  /** See `loadPushers`. */
  readonly pushers?: readonly string[];
  readonly labels: readonly string[];
  /** Number of commits; set if the event brought new ones to an existing pull request. */
  readonly commits?: number;
}

/** Stands for the pushers that the forge does not list. No pattern excludes them. */
export const UNKNOWN_PUSHER = '(unknown)';

export interface ReviewExclusion {
  /** Key in the settings file, such as `reviews.drafts`. */
  readonly setting: string;
  /** Reason, which continues a sentence after "because". */
  readonly because: string;
}

/** Settings that exclude a pull request from reviews. `drafts` and `pauseAfterCommits` only postpone its review. */
const EXCLUDING = ['reviews.enabled', 'reviews.branches', 'reviews.authors', 'reviews.labels', 'reviews.paths'];

export function isExcludingSetting(setting = ''): boolean {
  return EXCLUDING.includes(setting);
}

/** Whether `leftOut` of a result names a setting of the repository. */
export function isReviewSetting(leftOut = ''): boolean {
  return leftOut.startsWith('reviews.');
}

/** Whether a person's request takes precedence over a setting. No request reveals excluded files. */
export function yieldsToRequest(leftOut?: string): boolean {
  return isReviewSetting(leftOut) && leftOut !== 'reviews.paths';
}

/** Identifies a value of `reviews.paths` in records; undefined if the repository sets none. */
export function digestPaths(paths: readonly string[]): string | undefined {
  return paths.length === 0 ? undefined : computeDigest(paths, 12);
}

export function digestLabels(labels: readonly string[]): string {
  return computeDigest(labels.toSorted(), 12);
}

/** Whether a push to the default branch lists a change of the settings. A large push lists only some commits. */
export function mayChangeSettings({ data: { push, defaultBranch } }: MeshEvent): boolean {
  if (push === undefined || push.ref !== `refs/heads/${defaultBranch}`) return false;
  const paths = push.commits.flatMap(({ added, modified, removed }) => [...added, ...modified, ...removed]);
  return paths.some((path) => REPOSITORY_SETTINGS_FILES.includes(path));
}

/** Returns the first setting that excludes a pull request from reviews. */
export function findReviewExclusion(reviews: ReviewSettings, pull: ReviewedPull): ReviewExclusion | undefined {
  const { base, author, pushers = [], labels, commits = 0 } = pull;
  const exclude = (setting: keyof ReviewSettings, because: string): ReviewExclusion => ({
    setting: `reviews.${setting}`,
    because,
  });
  if (!reviews.enabled) return exclude('enabled', 'reviews are disabled');
  if (!isSelected(reviews.branches, [base], matchesGlob)) return exclude('branches', `it targets ${base}`);
  if ([author, ...pushers].every((login) => isAuthorExcluded(reviews, login)))
    return exclude('authors', `its author is ${author}`);
  if (!isSelected(reviews.labels, labels, matchesLabel)) {
    return exclude('labels', labels.length === 0 ? 'it has no label' : `its labels are ${labels.join(', ')}`);
  }
  if ((!reviews.drafts || reviews.once) && pull.draft) return exclude('drafts', 'it is a draft');
  if (reviews.pauseAfterCommits > 0 && commits > reviews.pauseAfterCommits) {
    return exclude('pauseAfterCommits', `it has ${commits} commits`);
  }
  return undefined;
}

export function isAuthorExcluded({ authors }: ReviewSettings, login: string): boolean {
  return login !== UNKNOWN_PUSHER && !isSelected(authors, [login], matchesLogin);
}

/** A slash in a label is not a path separator. */
function matchesLabel(pattern: string, label: string): boolean {
  return matchesName(pattern.replaceAll('*', '**'), label);
}

/** People see a bot's login without `[bot]`. */
function matchesLogin(pattern: string, login: string): boolean {
  return [login, login.replace(/\[bot\]$/i, '')].some((each) => matchesName(pattern, each));
}
