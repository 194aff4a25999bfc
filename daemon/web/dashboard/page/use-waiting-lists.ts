import type { ReviewView } from '#protocols/api/review-view.ts';
import { type QueryState, SCANNING, useQuery } from './use-query.ts';

const LIMIT = 200;
/** A review can fail permanently without a live message. */
const REFRESH_MS = 60_000;

/** Returns the lists of items that need a person, keyed by the singular name of an item. */
export function useWaitingLists() {
  return {
    approval: useQuery('approvals', { limit: LIMIT }),
    'open question': useQuery('conversations', { limit: LIMIT, status: 'needs_clarification' }),
    'dead letter': useQuery('deadLetters', { limit: LIMIT }),
    'unfinished review': useStalledReviews(),
  };
}

export function useStalledReviews(): QueryState<readonly ReviewView[]> {
  return useQuery('stalledReviews', { limit: LIMIT }, { ...SCANNING, everyMs: REFRESH_MS });
}
