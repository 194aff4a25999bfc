import type { EventId, TaskId } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { withCurrentName } from '#roles/replica/tables/connections.ts';
import { getReviewablePull } from '../overrides/merged.ts';
import type { GeneralProgress } from './general-review.ts';
import { createRetryEvent, type RetriedTask } from './review-retry.ts';
import { loadHeadReview, type ReviewStateParts } from './review-state.ts';

export interface RequestedRetry {
  /** The event of the retry. */
  readonly eventId: EventId;
  readonly general: string;
  /** The task that it repeats. */
  readonly of: TaskId;
}

/**
 * Retries the reviews of a pull request that await a retry or failed permanently. Only orchestrators and
 * aggregators may write the events.
 */
export async function requestReviewNow(
  subject: string,
  parts: ReviewStateParts,
  isWanted: (review: GeneralProgress) => boolean = () => true,
): Promise<RequestedRetry[]> {
  const row = getReviewablePull(subject, parts.tables);
  const generals = row ? (await loadHeadReview(subject, row, parts)).generals : [];
  const requested: RequestedRetry[] = [];
  for (const task of generals.filter(isWanted).flatMap(({ retry }) => retry ?? [])) {
    const eventId = await appendRetry(task, parts);
    const of = { eventId: task.eventId, slot: task.slot };
    if (eventId !== undefined) requested.push({ eventId, general: task.general, of });
  }
  return requested;
}

/** Without the team of its task, a specialist would not leave the change to the code reviewer. */
export async function withTeam(task: RetriedTask, parts: ReviewStateParts): Promise<RetriedTask> {
  const { tasks } = await loadEventHistory(task.eventId, parts);
  return { ...task, team: task.team ?? tasks.find(({ slot }) => slot === task.slot)?.plan.team };
}

/** Returns the id of the retry; undefined if the event of the task has expired. */
export async function appendRetry(task: RetriedTask, parts: ReviewStateParts): Promise<EventId | undefined> {
  const { event } = await loadEventHistory(task.eventId, parts);
  if (event === undefined) return undefined;
  const retry = createRetryEvent(withCurrentName(event, parts.tables), await withTeam(task, parts));
  await parts.journal.append({ type: 'event', at: timestamp(parts.runtime), event: retry });
  return retry.id;
}
