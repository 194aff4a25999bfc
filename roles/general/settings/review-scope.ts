import type { RepositorySettings } from '../../../protocols/repository-settings.ts';
import { isChosen } from '../../text/patterns/chosen.ts';
import { matchesGlob, matchesName } from '../../text/patterns/glob.ts';

type Reviews = RepositorySettings['reviews'];

export interface ReviewedPull {
  readonly draft: boolean;
  /** Target branch. */
  readonly base: string;
  readonly author: string;
  readonly labels: readonly string[];
  /** Number of commits; set if the event brought new ones to an existing pull request. */
  readonly commits?: number | undefined;
}

export interface LeftOut {
  /** Key in the settings file, such as `reviews.drafts`. */
  readonly setting: string;
  /** Reason, which continues a sentence after "because". */
  readonly because: string;
}

/** Returns the first setting that excludes a pull request from reviews. */
export function leftOutBy(reviews: Reviews, pull: ReviewedPull): LeftOut | undefined {
  const { base, author, labels, commits = 0 } = pull;
  const left = (setting: keyof Reviews, because: string): LeftOut => ({ setting: `reviews.${setting}`, because });
  if (!reviews.enabled) return left('enabled', 'reviews are switched off');
  if (!isChosen(reviews.branches, [base], matchesGlob)) return left('branches', `it goes to ${base}`);
  if (!isChosen(reviews.authors, [author], isLogin)) return left('authors', `it is by ${author}`);
  if (!isChosen(reviews.labels, labels, isLabel)) {
    return left('labels', labels.length === 0 ? 'it has no label' : `its labels are ${labels.join(', ')}`);
  }
  if (!reviews.drafts && pull.draft) return left('drafts', 'it is a draft');
  if (reviews.pauseAfterCommits > 0 && commits > reviews.pauseAfterCommits) {
    return left('pauseAfterCommits', `it has ${commits} commits by now`);
  }
  return undefined;
}

/** A slash in a label does not separate folders. */
function isLabel(pattern: string, label: string): boolean {
  return matchesName(pattern.replaceAll('*', '**'), label);
}

/** People see a bot's login without `[bot]`. */
function isLogin(pattern: string, login: string): boolean {
  return [login, login.replace(/\[bot\]$/i, '')].some((each) => matchesName(pattern, each));
}
