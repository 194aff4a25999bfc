import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseOpeningSentence, type OpeningFacts } from '../../../../../agents/review/publishing/opening-sentence.ts';
import { collectRemarks, type Review } from '../../../../../agents/review/remarks/remarks.ts';
import { FAULT, reviewOf } from '../../../../fakes/reviews.ts';

const OWN = 'The total, e.g. of `a. B`, is wrong.';
const BLOCKED = 'Changes are needed before merging.';
const NIT = { ...FAULT, severity: 'low', title: 'Odd name', detail: 'Rename.', line: 9 } as const;
const GAP = { title: 'Security', text: '', isPartial: false, needsNotice: false };

function saying(summary: string, review: Review): Review {
  return { ...review, answer: { ...review.answer, summary } };
}

function factsOf(...reviews: readonly Review[]): OpeningFacts {
  return { reviews, open: collectRemarks(reviews), gaps: [] };
}

const FOUND = saying(`${OWN} More follows.`, reviewOf('code-review', [FAULT, NIT]));
const CASES: Readonly<Record<string, readonly [OpeningFacts, string]>> = {
  'the first sentence of the code reviewer': [factsOf(FOUND), OWN],
  'not if it praises what it blocks': [factsOf(saying('Looks good to me.', FOUND)), BLOCKED],
  'not if it would ship what it blocks': [factsOf(saying('Ship: a small change.', FOUND)), BLOCKED],
  'not if it denies a lesser defect': [
    factsOf(saying('No issues found.', reviewOf('code-review', [NIT]))),
    'No serious findings are open.',
  ],
  'not if it missed what blocks': [factsOf(reviewOf('code-review', [NIT]), reviewOf('security', [FAULT])), BLOCKED],
  'not if one of its findings is gone': [{ ...factsOf(FOUND), open: factsOf(FOUND).open.slice(0, 1) }, BLOCKED],
  'not that of an earlier commit': [{ ...factsOf(FOUND), reviews: [] }, BLOCKED],
  'not if the review is incomplete': [
    { ...factsOf(reviewOf('code-review', [])), gaps: [GAP] },
    'The review is incomplete, so defects may have gone unnoticed.',
  ],
};
for (const [id, [facts, sentence]] of Object.entries(CASES)) {
  test(`review / opening sentence / ${id}`, () => assert.equal(chooseOpeningSentence(facts), sentence));
}
