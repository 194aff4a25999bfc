import { comparePositions } from '../../../protocols/ids.ts';
import { tableKey } from '../../ports/tables.ts';
import { byType, type EntryOf, type Projection, put } from './projection.ts';
import type { Row } from './rows.ts';

/** Reviews that were not whole and are to be tried again (W10). A row goes with its record. */
export const OWED_REVIEWS: Projection = {
  name: 'owed-reviews',
  version: 1,
  tables: ['owed_reviews'],
  // The event of the retry may be forgotten by then, and the review would be asked for again.
  ignoresCopies: true,
  project: byType({
    done: (entry, rows) => {
      const owed = owedIn(entry);
      if (owed === undefined) return [];
      const key = tableKey(owed.eventId, owed.slot);
      const known = rows.get('owed_reviews', key);
      return known === undefined || comparePositions(owed, known) < 0 ? [put('owed_reviews', key, owed)] : [];
    },
  }),
};

export function owedIn({
  position,
  record,
}: Pick<EntryOf<'done'>, 'position' | 'record'>): Row<'owed_reviews'> | undefined {
  const { eventId, slot, at, result } = record;
  const { general, cluster, review, incomplete } = result;
  if (review === undefined || incomplete?.retryAt === undefined) return undefined;
  const { cause, retryAt } = incomplete;
  return { ...position, at, eventId, slot, general, cluster, head: review.head, cause, retryAt };
}
