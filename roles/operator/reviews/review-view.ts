import type { ReviewView } from '../../../protocols/api/review-view.ts';
import {
  formatReviewReason,
  type GeneralReview,
  type ReviewProgress,
  type ReviewState,
} from '../../../protocols/work/review-state.ts';
import { listReviewStates, loadReviewState, type ReviewStateParts } from '../../replica/queries/review-state.ts';

export interface StalledReviews {
  readonly items: readonly ReviewView[];
  /** There are more open pull requests than were read. */
  readonly cut: boolean;
}

/** Reconciliation repairs `lost` by itself, or it is given up. */
const WAITING_REASONS: readonly ReviewProgress['reason'][] = ['retry', 'failed', 'unavailable', 'no-node'];
const ASK_AGAIN = 'Comment `/mindmesh review` on the pull request.';

/** Whether a review was given up, or waits for anything but its turn. */
export function isStalled({ state, reason }: ReviewProgress): boolean {
  return state === 'given-up' || (state === 'pending' && WAITING_REASONS.includes(reason));
}

export function isUnfinished({ state }: ReviewProgress): boolean {
  return state === 'pending' || state === 'given-up';
}

/** Returns undefined unless the subject is an open pull request. */
export async function loadReviewView(subject: string, parts: ReviewStateParts): Promise<ReviewView | undefined> {
  const state = await loadReviewState(subject, parts);
  return state && toReviewView(state);
}

/** Returns the open pull requests with a stalled reviewer, even if another one is still at work. */
export async function listStalledReviews(parts: ReviewStateParts): Promise<StalledReviews> {
  const { items, cut } = await listReviewStates(parts);
  return { items: items.filter(({ generals }) => generals.some(isStalled)).map(toReviewView), cut };
}

function toReviewView(state: ReviewState): ReviewView {
  const fixes = new Set(state.generals.filter(isStalled).map((general) => suggestFix(general, state.subject)));
  return {
    ...state,
    why: formatReviewReason(state),
    ...(fixes.size > 0 && { fix: [...fixes].join(' ') }),
    generals: state.generals.map((general) => ({ ...general, why: formatReviewReason(general) })),
  };
}

/** Returns what an operator can do about a stalled review. */
export function suggestFix({ state, reason, cause, canRetry }: GeneralReview, subject: string): string {
  if (reason === 'no-node') {
    const start = 'Start a node that offers the general, or make it active: `mindmesh generals` lists them.';
    return state === 'pending' ? start : `${start} ${ASK_AGAIN}`;
  }
  const explain = `\`mindmesh explain ${subject}\` shows the error.`;
  if (reason === 'failed' || reason === 'unavailable') return `It is retried automatically. ${explain}`;
  const retry = canRetry ? `Retry now with \`mindmesh dlq retry ${subject}\`.` : ASK_AGAIN;
  const before = REMEDIES.get(cause);
  return before === undefined ? retry : `${before} ${retry}`;
}

/** Causes that a retry alone does not remove. */
const REMEDIES: ReadonlyMap<string | undefined, string> = new Map([
  ['no-model', 'Configure a model: docs/models.md.'],
  ['budget', 'Raise model.budgets, or wait until the budget resets.'],
  ['size', 'Split the pull request, or use a model with a larger context.'],
]);
