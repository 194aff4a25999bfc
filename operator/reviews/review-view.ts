import { formatOverrideCommand, getHeadOverride } from '#agents/review/overrides/overrides.ts';
import { listReviewStates, loadReviewState, type ReviewStateParts } from '#agents/review/queries/review-state.ts';
import type { ReviewView } from '#protocols/api/review-view.ts';
import {
  awaitsInspection,
  awaitsRepair,
  formatReviewReason,
  type GeneralReview,
  PARTNER_CAUSES,
  REVIEW_CAUSES,
  type ReviewProgress,
  type ReviewState,
} from '#protocols/work/review-state.ts';
import { formatWaitingFiles } from '#protocols/work/waiting-files.ts';

export interface StalledReviews {
  readonly items: readonly ReviewView[];
  /** There are more open pull requests than were read. */
  readonly cut: boolean;
}

/** Omits `lost`: reconciliation either repairs such a review or marks it as failed. */
const WAITING_REASONS: readonly ReviewProgress['reason'][] = [
  'retry',
  'incomplete',
  'failed',
  'unavailable',
  'no-node',
];
const ASK_AGAIN = 'Comment `/mindmesh review` on the pull request.';
const RESUMES = 'If an outage was the cause, the review normally resumes within 12 hours of its end.';
const EQUIP_NODE =
  'Give one node that runs the reviewers both a model and a credential for the forge. The review then starts automatically. If you removed the model on purpose, run `mindmesh peers forget` for each node that had one.';

/** Whether a review has failed permanently, or is pending for any reason other than a queue or files for a maintainer. */
export function isStalled(review: ReviewProgress): boolean {
  const { state, reason } = review;
  if (awaitsInspection(review)) return false;
  return state === 'given-up' || (state === 'pending' && WAITING_REASONS.includes(reason));
}

export function isUnfinished({ state }: ReviewProgress): boolean {
  return state === 'pending' || state === 'given-up';
}

/** Returns undefined unless the subject is a pull request that gets reviews. */
export async function loadReviewView(subject: string, parts: ReviewStateParts): Promise<ReviewView | undefined> {
  const state = await loadReviewState(subject, parts);
  return state && toReviewView(state, isOverridden(state, parts));
}

/** Returns the open pull requests with a stalled reviewer, even if another one is still running, until an override. */
export async function listStalledReviews(parts: ReviewStateParts): Promise<StalledReviews> {
  const { items, cut } = await listReviewStates(parts);
  const stalled = items.filter((state) => state.generals.some(isStalled) && !isOverridden(state, parts));
  return { items: stalled.map((state) => toReviewView(state, false)), cut };
}

function isOverridden(state: ReviewState, { tables }: ReviewStateParts): boolean {
  return getHeadOverride(state.subject, state, tables) !== undefined;
}

function toReviewView(state: ReviewState, hasOverride: boolean): ReviewView {
  const { waiting } = state;
  const fixes = new Set(state.generals.filter(isStalled).map((general) => suggestFix(general, state.subject)));
  if (awaitsInspection(state) && !hasOverride)
    fixes.add(
      waiting
        ? formatWaitingFiles(waiting, (text) => `\`${text}\``)
        : `Check the files that the review names, then comment \`${formatOverrideCommand(state.head)}\`.`,
    );
  return {
    ...state,
    why: formatReviewReason(state),
    ...(fixes.size > 0 && { fix: [...fixes].join(' ') }),
    generals: state.generals.map((general) => ({ ...general, why: formatReviewReason(general) })),
  };
}

/** Returns what an operator can do about a stalled review. */
export function suggestFix(review: GeneralReview, subject: string): string {
  const { state, reason, cause, partner, canRetry } = review;
  if (cause === PARTNER_CAUSES.approval) return `Ask ${partner} to run \`mindmesh approvals approve\`.`;
  if (partner !== undefined && state === 'pending')
    return `The review continues when ${partner} is available, and fails at its deadline. Run \`mindmesh explain ${subject}\` for details.`;
  if (partner !== undefined && cause === REVIEW_CAUSES.cancelled)
    return `If ${partner} has ended the partnership, first remove it from orgs.yaml. ${ASK_AGAIN}`;
  if (cause === REVIEW_CAUSES.unequipped) return EQUIP_NODE;
  if (cause === 'allowance') return `${ASK_AGAIN} To allow more each day, raise model.budgets.outsiders.`;
  if (cause === 'size')
    return `${ASK_AGAIN} If files stay unread, split the pull request, or exclude them with reviews.paths.`;
  if (reason === 'no-node') {
    const start =
      'Start a node that runs the general, or enable the general on the Mesh page of the dashboard (`mindmesh ui`).';
    return state === 'pending' ? start : `${start} ${RESUMES} To retry sooner, comment \`/mindmesh review\`.`;
  }
  // A task that waits for its service may never have started, and then has no error of its own.
  if (reason === 'unavailable' && review.service === 'endpoint')
    return 'The review continues when its service is back. The warning about that service in `mindmesh status` has the error.';
  const explain = `Run \`mindmesh explain ${subject}\` to see the error.`;
  if (reason === 'failed' || reason === 'unavailable') return `The review is retried automatically. ${explain}`;
  const retry = canRetry ? `Retry now with \`mindmesh dlq retry ${subject}\`.` : ASK_AGAIN;
  return [FIXES_BY_CAUSE.get(cause), mayResume(review) && RESUMES, retry].filter(Boolean).join(' ');
}

/** A task that waits for a service until its deadline is a dead letter too. */
export function mayResume(review: GeneralReview): boolean {
  const { reason, by, cause } = review;
  return awaitsRepair(review) || (reason === 'dead' && by === undefined && cause !== PARTNER_CAUSES.rejected);
}

/** Whether `suggestFix` recommends a manual retry. */
export function suggestsRetry({ reason, cause, canRetry }: GeneralReview): boolean {
  if (cause === 'allowance' || cause === 'size') return false;
  return canRetry === true && reason !== 'no-node' && reason !== 'failed' && reason !== 'unavailable';
}

/** Causes that a retry alone does not fix. */
const FIXES_BY_CAUSE: ReadonlyMap<string | undefined, string> = new Map([
  [
    PARTNER_CAUSES.rejected,
    'Run `mindmesh dlq ls` to see the reason. After a denial by a person, comment `/mindmesh review`. Otherwise ask the partner to accept the task.',
  ],
  ['no-model', 'Configure a model (see docs/models.md).'],
  ['budget', 'Raise model.budgets, or wait until the budget resets.'],
  ['budget-size', 'Raise model.budgets, or lower model.maxTokens.'],
]);
