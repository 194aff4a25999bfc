import type { EventId } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import { isResumedReview } from '#roles/policy/review.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isPendingDeadLetter } from '#roles/replica/tables/ends.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { loadHeadReview, type ReviewStateParts } from '../queries/review-state.ts';

/** Drops the dead letters whose work a resumed review has done, so that they need no operator. */
export async function dropReplacedDeadLetters(id: EventId, parts: ReviewStateParts): Promise<void> {
  const { journal, tables, runtime } = parts;
  if ((await tables.range('dead', { limit: 1 })).length === 0) return;
  const { event } = await loadEventHistory(id, parts);
  const pull = event && isResumedReview(event) && getRow(tables, 'pulls', event.subject);
  if (!event || !pull) return;
  const { generals, events } = await loadHeadReview(event.subject, pull, parts);
  const done = new Set(generals.flatMap(({ general, state }) => (state === 'reviewed' ? [general] : [])));
  for (const { eventId, slot, general } of events.flatMap(({ ends }) => ends)) {
    const row = getRow(tables, 'dead', tableKey(eventId, slot));
    if (!done.has(general) || row?.letter === undefined || !isPendingDeadLetter(row)) continue;
    const { round } = row.letter;
    await journal.append({ type: 'dropped', at: timestamp(runtime), eventId, slot, round });
  }
}
