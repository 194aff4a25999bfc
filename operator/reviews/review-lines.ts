import { listReviewStates, type ReviewStateParts } from '#agents/review/queries/review-state.ts';
import type { TaskLine } from '#protocols/api/work.ts';
import {
  formatReviewReason,
  type GeneralReview,
  REVIEW_CAUSES,
  type ReviewState,
} from '#protocols/work/review-state.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { KeyedItem } from '../paging.ts';
import { suggestFix } from './review-view.ts';

/** Sorts after the keys of open events, which start with a digit. */
const KEY_PREFIX = 'reviews';

/** Returns a line for each unfinished review that has no open task. */
export async function listReviewLines(parts: ReviewStateParts): Promise<KeyedItem<TaskLine>[]> {
  return (await listReviewStates(parts)).items.flatMap((review) =>
    review.generals.filter(lacksTask).flatMap((general) => {
      const line = toTaskLine(general, review, parts.tables);
      return line === undefined ? [] : [[tableKey(KEY_PREFIX, review.subject, general.general), line] as const];
    }),
  );
}

function lacksTask({ state, reason, cause }: GeneralReview): boolean {
  return state === 'given-up' || reason === 'retry' || reason === 'lost' || cause === REVIEW_CAUSES.unequipped;
}

function toTaskLine(review: GeneralReview, { subject }: ReviewState, tables: Tables): TaskLine | undefined {
  const { general, state, since, attempts, nextAttemptAt, slot = general } = review;
  const eventId = review.eventId ?? getRow(tables, 'pulls', subject)?.eventId;
  if (eventId === undefined) return undefined;
  return {
    eventId,
    // The state of a pull request outlives its events.
    kind: getEventRow(eventId, tables)?.kind ?? 'other',
    subject,
    slot,
    general,
    state,
    attempts,
    since,
    note: formatReviewReason(review),
    nextAttemptAt,
    fix: suggestFix(review, subject),
  };
}
