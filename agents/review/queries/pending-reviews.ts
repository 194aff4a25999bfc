import { EventIdSchema } from '#protocols/ids.ts';
import { awaitsInspection } from '#protocols/work/review-state.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isEnded } from '#roles/replica/tables/event-history.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { pickNewestHead } from '../tables/reviews.ts';
import { loadHeadReview, type ReviewStateParts } from './review-state.ts';

/** Whether a review of a head is in progress. Ignores generals that no node offers. */
export async function isReviewPending(subject: string, head: string, parts: ReviewStateParts): Promise<boolean> {
  const { tables } = parts;
  const newest = pickNewestHead(getRow(tables, 'pull_heads', subject));
  const requests = Object.entries(getRow(tables, 'reviews', subject) ?? {}).filter(([, each]) => each.head === head);
  const ids = [...(newest?.head === head ? [newest.eventId] : []), ...requests.map(([id]) => EventIdSchema.parse(id))];
  for (const id of new Set(ids)) {
    if (getRow(tables, 'open', id) === undefined) continue;
    const { distribution, tasks } = await loadEventHistory(id, parts);
    if (distribution === undefined) return true;
    if (tasks.some((task) => distribution.review?.generals.includes(task.general) && !isEnded(task))) return true;
  }
  return awaitsSpecialist(subject, head, parts);
}

async function awaitsSpecialist(subject: string, head: string, parts: ReviewStateParts): Promise<boolean> {
  const pull = getRow(parts.tables, 'pulls', subject);
  if (pull === undefined) return false;
  const { requests, generals } = await loadHeadReview(subject, { ...pull, head }, parts);
  return generals.some(
    (each) =>
      each.state === 'pending' && !awaitsInspection(each) && requests.some(({ general }) => general === each.general),
  );
}
