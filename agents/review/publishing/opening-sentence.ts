import { isAtLeast } from '#protocols/events/event-constants.ts';
import { hasTrait } from '#protocols/generals.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { isTestSuggestion } from '#protocols/work/result.ts';
import { takeFirstSentence } from '#roles/text/markdown/first-sentence.ts';
import { areFindingsOpen } from '../remarks/advice.ts';
import { isFoundIn, type Remark, type Review } from '../remarks/remarks.ts';
import type { ReviewGap } from './gaps.ts';

export interface OpeningFacts {
  /** The reviews that count at the newest commit. */
  readonly reviews?: readonly Review[];
  readonly open: readonly Remark[];
  readonly gaps: readonly ReviewGap[];
  readonly isMerged?: boolean;
}

/** A model may praise a change in which it has found a defect. */
const ALL_CLEAR =
  /^\W*ship\b|\b(ship it|(can|may) (ship|be (shipped|merged))|lgtm|looks? (good|fine|correct)|all is well|(ready|safe|good|ok) to (merge|go|ship)|no (\w+ )?(issue|problem|defect|concern|bug)s?|nothing (\w+ )?(wrong|found))\b/i;

/** Returns the one-sentence verdict as plain text: the code reviewer's if it is still accurate, else a fixed one. */
export function chooseOpeningSentence(facts: OpeningFacts): string {
  const defects = facts.open.filter((each) => !each.isWish);
  const serious = defects.filter(({ severity }) => isAtLeast(severity, 'high'));
  if (facts.isMerged && serious.length > 0) return 'This pull request is already merged.';
  const own = facts.gaps.length === 0 ? findReviewerSentence(facts, defects, serious) : undefined;
  if (own !== undefined) return own;
  if (serious.some(({ isBlocking }) => isBlocking)) return 'Changes are needed before merging.';
  if (serious.length > 0) return 'Check the serious findings before merging.';
  if (facts.gaps.length > 0) return 'The review is incomplete, so defects may have gone unnoticed.';
  // The heading already says that nothing is open.
  if (facts.open.length === 0) return '';
  return defects.length > 0 ? 'No serious findings are open.' : 'No defects are open.';
}

/** The sentence is accurate if all of the reviewer's findings are open, and include every serious remark. */
function findReviewerSentence(
  { reviews = [], open }: OpeningFacts,
  defects: readonly Remark[],
  serious: readonly Remark[],
) {
  const review = reviews.find((each) => hasTrait(each.general, 'summarizes-change') && getAnswerer(each).judges);
  if (review === undefined || review.incomplete !== undefined) return undefined;
  const { findings, summary } = review.answer;
  const found = findings.filter((each) => !isTestSuggestion(each));
  const knowsSerious =
    serious.every((remark) => isFoundIn(review, remark)) &&
    (serious.length === 0 || found.some(({ severity }) => isAtLeast(severity, 'high')));
  const knowsDefects = defects.length === 0 || defects.some((remark) => isFoundIn(review, remark));
  if (!areFindingsOpen(review, open) || !knowsSerious || !knowsDefects) return undefined;
  const sentence = takeFirstSentence(summary);
  return sentence === '' || (defects.length > 0 && ALL_CLEAR.test(sentence)) ? undefined : sentence;
}
