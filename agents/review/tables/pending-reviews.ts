import { comparePositions } from '#protocols/ids.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { byType, type EntryOf, type Projection, put, remove } from '#roles/replica/tables/projection.ts';
import type { Row } from '#roles/replica/tables/rows.ts';

/** Incomplete reviews that are to be retried (W10). A row is deleted with its record. */
export const PENDING_REVIEWS: Projection = {
  name: 'owed-reviews',
  version: 1,
  tables: ['owed_reviews'],
  // The event of the retry may have expired by then, and the review would be requested again.
  ignoresCopies: true,
  expireWithRecord: (record, position) =>
    record.type === 'done' && toPendingReview({ position, record })
      ? [remove('owed_reviews', tableKey(record.eventId, record.slot))]
      : [],
  project: byType({
    done: (entry, rows) => {
      const pending = toPendingReview(entry);
      if (pending === undefined) return [];
      const key = tableKey(pending.eventId, pending.slot);
      const known = rows.get('owed_reviews', key);
      return known === undefined || comparePositions(pending, known) < 0 ? [put('owed_reviews', key, pending)] : [];
    },
  }),
};

export function toPendingReview({
  position,
  record,
}: Pick<EntryOf<'done'>, 'position' | 'record'>): Row<'owed_reviews'> | undefined {
  const { eventId, slot, at, result } = record;
  const { general, cluster, review, incomplete } = result;
  if (review === undefined || incomplete?.retryAt === undefined) return undefined;
  const { cause, retryAt } = incomplete;
  return { ...position, at, eventId, slot, general, cluster, head: review.head, cause, retryAt };
}
