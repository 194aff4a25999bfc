import { plural } from '../../../../lib/plural.ts';
import type { CheckBody } from '../../../../protocols/effects/effect-bodies.ts';
import { isAtLeast } from '../../../../protocols/events/event-constants.ts';
import { findGeneralKind } from '../../../../protocols/generals.ts';
import { formatReviewReason, REVIEW_CHECK, type ReviewState } from '../../../../protocols/work/review-state.ts';
import type { Remark } from '../remarks.ts';

/** The open findings of a pull request. */
export interface OpenFindings {
  readonly remarks: readonly Pick<Remark, 'severity' | 'isWish'>[];
  /** Whether verification may still reject every serious finding. */
  readonly areUnchecked?: boolean;
  /** Whether a general is still working on the pull request. */
  readonly mayGrow?: boolean;
  /** Whether a review found a serious defect that is not among the remarks. */
  readonly hasUnlisted?: boolean;
  /** Markdown notes on what the models were not shown. A pull request without findings has no summary for them. */
  readonly caveats?: readonly string[];
  /** Markdown in place of the list of reviewers, where no comment shows the remarks. */
  readonly summary?: string;
}

/** Worst first. */
const VERDICTS = ['serious', 'provisional', 'given-up', 'pending', 'medium', 'passed'] as const;

export interface Verdict {
  readonly is: (typeof VERDICTS)[number];
  readonly title: string;
  readonly summary: string;
}

const FIELDS: Readonly<Record<Verdict['is'], Pick<CheckBody, 'conclusion' | 'unfinished'>>> = {
  serious: { conclusion: 'failure' },
  provisional: { conclusion: 'neutral', unfinished: 'pending' },
  // GitHub lets a neutral check run satisfy a required check.
  'given-up': { conclusion: 'failure', unfinished: 'given-up' },
  pending: { conclusion: 'neutral', unfinished: 'pending' },
  medium: { conclusion: 'neutral' },
  passed: { conclusion: 'success' },
};

const ASK_AGAIN = 'Comment `/mindmesh review` to request a new review.';

export const IN_PROGRESS: Verdict = { is: 'pending', title: 'Review in progress', summary: '' };
/** The reviews have ended, but their result may change within minutes. */
const PROVISIONAL: Verdict = { ...IN_PROGRESS, is: 'provisional' };
export const MERGED_EARLY: Verdict = { is: 'medium', title: 'Merged before the review was finished', summary: '' };

export function isSerious({ severity, isWish }: OpenFindings['remarks'][number]): boolean {
  return !isWish && isAtLeast(severity, 'high');
}

/** Returns the result for one pull request. Apart from `summary`, it has no text that a model or an author wrote. */
export function judgeReview(state: ReviewState, findings: OpenFindings): Verdict {
  const { remarks, areUnchecked, mayGrow, hasUnlisted } = findings;
  const defects = remarks.filter(({ isWish }) => !isWish);
  const serious = defects.filter(isSerious).length;
  const details = findings.summary ?? [listReviewers(state), ...(findings.caveats ?? [])].join('\n\n');
  const conclude = (is: Verdict['is'], title: string, advice = ''): Verdict => ({
    is,
    title,
    summary: [advice, details].filter(Boolean).join('\n\n'),
  });
  const reason = formatReviewReason(state);
  if (serious > 0 && areUnchecked) return PROVISIONAL;
  if (serious > 0) {
    const advice = 'Push a fix. If a finding is wrong, reply to it or resolve its thread.';
    return conclude('serious', `${plural(serious, 'serious finding')} open`, advice);
  }
  if (hasUnlisted) return conclude('serious', 'The review of this commit found a serious defect', ASK_AGAIN);
  if (state.state === 'pending') return conclude('pending', `Review pending: ${reason}`);
  if (state.state === 'given-up') return conclude('given-up', `Review failed: ${reason}`, ASK_AGAIN);
  if (mayGrow) return PROVISIONAL;
  // A passed check would allow a merge before the mesh learns that the draft is ready.
  if (state.cause === 'reviews.drafts')
    return conclude('pending', 'Review pending: starts when the draft is marked as ready');
  if (state.state === 'skipped') return conclude('passed', `Skipped: ${reason}`);
  if (defects.length === 0) return conclude('passed', 'No open findings');
  const hasMedium = defects.some(({ severity }) => severity === 'medium');
  return conclude(hasMedium ? 'medium' : 'passed', `${plural(defects.length, 'finding')} open, none serious`);
}

/** A check belongs to a commit, so pull requests that share one get the worst of their results. */
export function pickWorst(verdicts: ReadonlyMap<number, Verdict>): Verdict | undefined {
  const rank = ({ is }: Verdict) => VERDICTS.indexOf(is);
  const [[number, worst] = []] = [...verdicts].sort((a, b) => rank(a[1]) - rank(b[1]) || a[0] - b[0]);
  return worst && verdicts.size > 1 ? { ...worst, title: `#${number}: ${worst.title}` } : worst;
}

export function toCheckBody({ is, title, summary }: Verdict): CheckBody {
  return { name: REVIEW_CHECK, title, summary, ...FIELDS[is] };
}

function listReviewers({ generals }: ReviewState): string {
  const toLine = (each: ReviewState['generals'][number]) =>
    `- ${findGeneralKind(each.general)?.title ?? each.general}: ${formatReviewReason(each)}`;
  return generals.map(toLine).join('\n');
}
