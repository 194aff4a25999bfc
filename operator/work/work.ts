import type { Handlers } from '#protocols/api/endpoint.ts';
import type { WORK_ENDPOINTS } from '#protocols/api/work.ts';
import { hasCode } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { mapPage, paginate, sortAfter } from '../paging.ts';
import type { Queries } from '../queries.ts';
import { retryEventReviews, retryPullReview } from '../reviews/review-retries.ts';
import { listStalledReviews } from '../reviews/review-view.ts';
import { DeadLetters } from './dead-letters.ts';
import { loadLocks } from './lock-lines.ts';
import type { RoutingService } from './routing.ts';
import { listTasksAndReviews } from './task-list.ts';

export interface WorkParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
  readonly queries: Queries;
  readonly routing: RoutingService;
}

/** Handlers for open tasks, dead letters, unfinished reviews, locks and replays. */
export function createWorkApi({ queries, routing, ...logs }: WorkParts): Handlers<typeof WORK_ENDPOINTS> {
  const letters = new DeadLetters({ ...logs, findEvent: (id) => queries.findEvent(id) });
  const retries = { ...logs, letters, mayWriteEvents: routing.mayWriteEvents };
  const { describeWait, findOfflineHolder } = queries;
  return {
    async tasks(filter) {
      const parts = { ...logs, describeWait, findOfflineHolder, describeQueue: await queries.loadQueues() };
      return mapPage(await listTasksAndReviews(filter, parts), queries.withNodeName);
    },
    deadLetters: (filter) => letters.list(filter),
    locks: ({ repository }) => loadLocks(repository, logs.tables),
    retry: ({ id, slot, ...decision }) =>
      letters.retry(id, slot, decision).catch(async (error: unknown) => {
        const eventId = hasCode(error, 'not-found') ? await queries.findEvent(id) : undefined;
        const reviews = eventId && (await retryEventReviews(eventId, slot, retries));
        if (reviews === undefined) throw error;
        return reviews;
      }),
    drop: ({ id, slot, ...decision }) => letters.drop(id, slot, decision),
    retryAll: (selection) => letters.applyToAll('retry', selection),
    dropAll: (selection) => letters.applyToAll('drop', selection),
    stalledReviews: (query) =>
      paginate('reviews', query, async (after) => {
        const { items } = await listStalledReviews(logs);
        return sortAfter(
          items.map((review) => [review.subject, review] as const),
          after,
        );
      }),
    retryReview: (request) => retryPullReview(request, retries),
    replay: (request) => routing.replay(request),
  };
}
