import type { RepositorySettings } from '../../../protocols/repositories/repository-settings.ts';
import { matchesGlob, matchesName } from '../../text/patterns/glob.ts';
import { isSelected } from '../../text/patterns/selection.ts';

type ReviewSettings = RepositorySettings['reviews'];

export interface ReviewedPull {
  readonly draft: boolean;
  /** Target branch. */
  readonly base: string;
  readonly author: string;
  readonly labels: readonly string[];
  /** Number of commits; set if the event brought new ones to an existing pull request. */
  readonly commits?: number;
}

export interface ReviewExclusion {
  /** Key in the settings file, such as `reviews.drafts`. */
  readonly setting: string;
  /** Reason, which continues a sentence after "because". */
  readonly because: string;
}

/** Returns the first setting that excludes a pull request from reviews. */
export function findReviewExclusion(reviews: ReviewSettings, pull: ReviewedPull): ReviewExclusion | undefined {
  const { base, author, labels, commits = 0 } = pull;
  const exclude = (setting: keyof ReviewSettings, because: string): ReviewExclusion => ({
    setting: `reviews.${setting}`,
    because,
  });
  if (!reviews.enabled) return exclude('enabled', 'reviews are disabled');
  if (!isSelected(reviews.branches, [base], matchesGlob)) return exclude('branches', `it targets ${base}`);
  if (!isSelected(reviews.authors, [author], matchesLogin)) return exclude('authors', `its author is ${author}`);
  if (!isSelected(reviews.labels, labels, matchesLabel)) {
    return exclude('labels', labels.length === 0 ? 'it has no label' : `its labels are ${labels.join(', ')}`);
  }
  if (!reviews.drafts && pull.draft) return exclude('drafts', 'it is a draft');
  if (reviews.pauseAfterCommits > 0 && commits > reviews.pauseAfterCommits) {
    return exclude('pauseAfterCommits', `it has ${commits} commits`);
  }
  return undefined;
}

/** A slash in a label is not a path separator. */
function matchesLabel(pattern: string, label: string): boolean {
  return matchesName(pattern.replaceAll('*', '**'), label);
}

/** People see a bot's login without `[bot]`. */
function matchesLogin(pattern: string, login: string): boolean {
  return [login, login.replace(/\[bot\]$/i, '')].some((each) => matchesName(pattern, each));
}
