import type { PullView } from '../month/github.ts';

/**
 * The section `reviews` of `.mindmesh.yaml`, read as the manual describes it and without the product's code. A pattern
 * is a name or `DIRECTORY/**`, optionally after `!`.
 */
export interface Settings {
  readonly enabled?: boolean;
  readonly branches?: readonly string[];
  readonly labels?: readonly string[];
  readonly authors?: readonly string[];
  readonly drafts?: boolean;
  readonly paths?: readonly string[];
  readonly pauseAfterCommits?: number;
}

/** JSON is valid YAML. */
export function formatSettings(reviews: Settings): string {
  return JSON.stringify({ reviews });
}

export function parseSettings(text: string | undefined): Settings {
  return text === undefined ? {} : JSON.parse(text).reviews;
}

export function isSelected(patterns: readonly string[] | undefined, names: readonly string[]): boolean {
  const matches = (pattern: string) =>
    names.some((name) => (pattern.endsWith('/**') ? name.startsWith(pattern.slice(0, -2)) : name === pattern));
  const wanted = patterns?.filter((each) => !each.startsWith('!')) ?? [];
  const isRejected = patterns?.some((each) => each.startsWith('!') && matches(each.slice(1)));
  return !isRejected && (wanted.length === 0 || wanted.some(matches));
}

export function isExcluded({ enabled, branches, labels, authors }: Settings, pull: PullView): boolean {
  const isWanted =
    isSelected(branches, [pull.base.ref]) &&
    isSelected(labels, pull.labels) &&
    [pull.author, ...pull.pushers].some((login) => isSelected(authors, [login]));
  return enabled === false || !isWanted;
}

/** Whether the review may wait. That is no exclusion: the check must not pass because of it. */
export function isPostponed({ drafts, pauseAfterCommits = 0 }: Settings, pull: PullView, commits: number): boolean {
  return (drafts === false && pull.isDraft) || (pauseAfterCommits > 0 && commits > pauseAfterCommits);
}
