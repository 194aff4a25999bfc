import { isAtLeast } from '#protocols/events/event-constants.ts';
import { hasTrait } from '#protocols/generals.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { hasId, isSeriousRemark, listRemarkIds, type Remark, type Review } from './remarks.ts';

/** What a general says about a change as a whole, such as that it must not ship yet. */
export interface Advice {
  /** Its label: usually the display name of the general. */
  readonly title: string;
  /** The commit that it is about. */
  readonly head: string;
  readonly text: string;
  /** Whether it justifies a summary on a pull request without remarks. */
  readonly needsNotice: boolean;
  /** Whether it lets the change go out, at once or in steps. */
  readonly isRelease: boolean;
}

const MAX_RECOMMENDATIONS = 3;

/**
 * Returns the advice to show. A general decides about the rollout without knowing the findings of others, so while a
 * serious one is open, only a hold is shown.
 * @param reviews oldest first
 */
export function selectAdvice(reviews: readonly Review[], open: readonly Remark[]): readonly Advice[] {
  const hasSerious = open.some(isSeriousRemark);
  return listCurrentAdvice(reviews, open).filter(({ isRelease }) => !(isRelease && hasSerious));
}

/**
 * Returns the newest advice of each general, unless it may rest on a finding that is no longer open. It outlives its
 * commit, because by default only reviewers read later ones, and an unrelated push must not lift a hold.
 * @param reviews oldest first
 */
export function listCurrentAdvice(reviews: readonly Review[], open: readonly Remark[]): readonly Advice[] {
  const newest = new Map(reviews.filter((each) => getAnswerer(each).judges).map((review) => [review.general, review]));
  return [...newest.values()]
    .filter((review) => review.note.advises === true && areFindingsOpen(review, open))
    .map((review) => ({ ...review, decision: readRollout(review) }))
    .map(({ general, note: { title, head }, answer: { summary, recommendations }, decision }) => ({
      // Under the general's name, "Ship" would read as approval to merge.
      title: hasTrait(general, 'advises-rollout') ? 'Rollout advice' : title,
      head,
      text: [...new Set([summary, ...recommendations.slice(0, MAX_RECOMMENDATIONS)])].join(' '),
      needsNotice: hasTrait(general, 'advises-rollout') && decision !== 'ship',
      isRelease: decision !== undefined && decision !== 'hold',
    }));
}

/** A server that does not enforce the schema lets the model omit the field, and decide only in its summary. */
function readRollout({ general, answer: { rollout, summary } }: Review): Review['answer']['rollout'] {
  if (!hasTrait(general, 'advises-rollout')) return /^\W*ship\b/i.test(summary) ? (rollout ?? 'ship') : undefined;
  return rollout ?? (/^\W*hold\b/i.test(summary) ? 'hold' : 'ship');
}

/** Findings below the general's minimum severity never become remarks, and do not count. */
export function areFindingsOpen(review: Review, open: readonly Remark[]): boolean {
  const { answer, note } = review;
  return listRemarkIds(review).every(
    (id, i) => open.some((each) => hasId(each, id)) || !isAtLeast(answer.findings[i]?.severity ?? 'info', note.least),
  );
}
