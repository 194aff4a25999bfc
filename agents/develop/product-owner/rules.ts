import type { IssueAnalysis } from './form.ts';
import type { IssueSnapshot } from './issue-snapshot.ts';

/** A gap in an issue. The wording of questions is fixed, because questions already asked are recognised by it. */
interface GapRule {
  readonly question: string;
  /** Matches texts that answer the question. */
  readonly answeredBy: RegExp;
}

/** Details that a bug report needs. */
const BUG_RULES: readonly GapRule[] = [
  {
    question: 'What are the steps that lead there, one by one?',
    answeredBy: /\bsteps?\b|\breproduc|^\s{0,3}(?:1[.)]|-|\*)\s+\S/im,
  },
  { question: 'What did you expect to happen?', answeredBy: /\bexpect|\bshould\b|\bsupposed to\b/i },
  {
    question: 'What happened instead, word for word where there is a message?',
    answeredBy: /\bactual|\binstead\b|\bbut\b|\bgot\b|\berror\b|\bcrash|\bfail|\bthrow|\bempty\b|\bhang/i,
  },
  { question: 'Which version is it?', answeredBy: /\bversions?\b|\bv?\d+\.\d+|\b[0-9a-f]{7,40}\b/i },
];

/** Details that a feature request needs. */
const FEATURE_RULES: readonly GapRule[] = [
  {
    question: 'Who needs this, and what for?',
    answeredBy: /\bas an?\b|\bso that\b|\bbecause\b|\bin order to\b|\bneed/i,
  },
  {
    question: 'How will you see that it is done (acceptance criteria)?',
    answeredBy: /\bacceptance\b|\bcriteri|\bgiven\b[\s\S]{0,500}\bthen\b|^\s*- \[[ x]\]|\bdone when\b|\bmust\b/im,
  },
];

const BUG_PATTERN =
  /\bbug\b|\bcrash|\berror\b|\bfail|\bbroken\b|\bregression\b|\bdoes(?: no|n['\u2019])t work|\bexception\b|\bempty after\b|\bsteps to reproduce\b/i;
/** Shorter descriptions count as empty. */
const MIN_DESCRIPTION_CHARS = 30;

/**
 * Finds missing details by fixed rules (W9): the same text always gets the same questions. Rules see words, not
 * meaning, so comments say that the questions come from rules.
 */
export function analyseWithRules({ title, body, labels, comments }: IssueSnapshot): IssueAnalysis {
  const text = [body, ...comments.map((comment) => comment.body)].join('\n\n');
  const isBug = labels.some((label) => /\bbug\b/i.test(label)) || BUG_PATTERN.test(title) || BUG_PATTERN.test(body);
  const gaps = (isBug ? BUG_RULES : FEATURE_RULES).filter(({ answeredBy }) => !answeredBy.test(text));
  const bare = text.trim().length < MIN_DESCRIPTION_CHARS ? ['What should be different afterwards, and for whom?'] : [];
  const questions = [...bare, ...gaps.map(({ question }) => question)];
  // Rules refine nothing: the text stays as its author wrote it.
  return { needs_clarification: questions.length > 0, questions, refined_description: `${title}\n\n${body}`.trim() };
}
