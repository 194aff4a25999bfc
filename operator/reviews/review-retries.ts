import { requestReviewNow } from '#agents/review/queries/retry-review.ts';
import { loadReviewState, type ReviewStateParts } from '#agents/review/queries/review-state.ts';
import type { DeadLetterChange, ReviewRetryRequest } from '#protocols/api/work.ts';
import { MeshError } from '#protocols/errors.ts';
import type { EventId } from '#protocols/ids.ts';
import type { GeneralReview } from '#protocols/work/review-state.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { resolveKnownSubject } from '#roles/replica/tables/repository-names.ts';
import type { DeadLetters } from '../work/dead-letters.ts';
import { isUnfinished, loadReviewView } from './review-view.ts';

export interface ReviewRetriesParts extends ReviewStateParts {
  readonly letters: Pick<DeadLetters, 'retryIfStopped'>;
  /** Whether the other nodes accept events of this one. */
  readonly mayWriteEvents: boolean;
}

/**
 * "Retry now" for a pull request. Returns the tasks that are repeated.
 * @throws MeshError `not-found` if no review of it waits for a retry or has failed permanently, `not-allowed`
 */
export async function retryPullReview(
  request: ReviewRetryRequest,
  parts: ReviewRetriesParts,
): Promise<DeadLetterChange[]> {
  const subject = resolveKnownSubject(request.subject, parts.tables);
  const isWanted = ({ general }: GeneralReview) => (request.general ?? general) === general;
  const changes = await retryReviews(subject, isWanted, parts);
  if (changes.length > 0) return changes;
  const review = await loadReviewView(subject, parts);
  const what = request.general === undefined ? 'retryable review of' : `retryable review by ${request.general} of`;
  const fix =
    review === undefined
      ? 'Specify an open pull request, such as acme/app#7. Run `mindmesh status` to list the reviews that can be retried.'
      : `Nothing to retry: ${review.why}. ${review.fix ?? 'For a new review, comment `/mindmesh review` on it.'}`;
  throw new MeshError('not-found', { what, id: request.subject }, { fix });
}

/** The same for the reviews that ended with the tasks of one event. Returns undefined if there are none. */
export async function retryEventReviews(
  eventId: EventId,
  slot: string | undefined,
  parts: ReviewRetriesParts,
): Promise<DeadLetterChange | undefined> {
  const subject = getEventRow(eventId, parts.tables)?.subject;
  if (subject === undefined) return undefined;
  const isWanted = (review: GeneralReview) =>
    review.eventId === eventId && (slot === undefined || slot === review.slot);
  const slots = (await retryReviews(subject, isWanted, parts)).flatMap((change) => change.slots);
  return slots.length === 0 ? undefined : { eventId, slots };
}

async function retryReviews(
  subject: string,
  isWanted: (review: GeneralReview) => boolean,
  parts: ReviewRetriesParts,
): Promise<DeadLetterChange[]> {
  const { generals = [] } = (await loadReviewState(subject, parts)) ?? {};
  const changes: DeadLetterChange[] = [];
  const ended = new Set<string>();
  for (const { general, eventId, slot, canRetry } of generals.filter(isUnfinished).filter(isWanted)) {
    // A dead letter is retried as such, so that it leaves the queue.
    const change = eventId && slot && (await parts.letters.retryIfStopped(eventId, slot));
    if (change) changes.push(change);
    else if (canRetry) ended.add(general);
  }
  if (ended.size === 0) return changes;
  if (!parts.mayWriteEvents) {
    const facts = { who: 'a node that only runs generals', action: 'request a review' };
    throw new MeshError('not-allowed', facts, { fix: 'Run this command on an orchestrator (see `mindmesh peers`).' });
  }
  const requested = await requestReviewNow(subject, parts, ({ general }) => ended.has(general));
  return [...changes, ...requested.map(({ of }) => ({ eventId: of.eventId, slots: [of.slot] }))];
}
