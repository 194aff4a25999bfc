import type { EventId } from '../../../protocols/ids.ts';
import { isNewHead } from '../../policy/forges/forges.ts';
import { loadStory, type StoryParts } from '../../replica/queries/event-histories.ts';
import { decidedEventsOf } from '../../replica/queries/subject-events.ts';
import type { Story, Task } from '../../replica/tables/event-history.ts';
import { newestHead } from '../../replica/tables/reviews.ts';
import { getRow } from '../../replica/tables/rows.ts';

export interface ReturnedHead {
  /** The push that brought the head back. */
  readonly eventId: EventId;
  readonly head: string;
  /** Reviews of the dropped commits that made or settled remarks. */
  readonly outdated: readonly Task[];
}

/**
 * Finds a pull request that is back at a head which was reviewed before, as after a forced push that drops the last
 * commit. That head gets no second review by itself (W10), and its first knows nothing of the remarks since.
 */
export async function returnedHeadOf(subject: string, parts: StoryParts): Promise<ReturnedHead | undefined> {
  const asks = Object.entries(getRow(parts.tables, 'reviews', subject) ?? {}).sort(
    ([, a], [, b]) => a.number - b.number,
  );
  if (new Set(asks.map(([, { head }]) => head)).size < 2) return undefined;
  const newest = newestHead(getRow(parts.tables, 'pull_heads', subject)) ?? (await lastPushOf(subject, parts));
  const first = asks.findIndex(([, { head }]) => head === newest?.head);
  const later = asks.slice(first + 1).filter(([, { head }]) => head !== newest?.head);
  if (newest === undefined || first < 0 || later.length === 0) return undefined;
  const load = (id: string) => loadStory(id as EventId, parts);
  const reviewedAt = timeOf(await load(asks[first]?.[0] ?? ''));
  // A webhook that was merely late is older than the head.
  const dropped = (await Promise.all(later.map(([id]) => load(id)))).filter((story) => timeOf(story) >= reviewedAt);
  const outdated = dropped.flatMap(({ tasks }) => tasks).filter((task) => hasRemarked(task, newest.head));
  return { eventId: newest.eventId, head: newest.head, outdated };
}

/** Pushes there and back within one second do not tell their order, so that of their arrival counts. */
async function lastPushOf(subject: string, parts: StoryParts) {
  const lines = await decidedEventsOf(subject, parts.tables);
  const last = lines.find(isNewHead);
  const head = last && (await loadStory(last.eventId, parts)).event?.data.pullRequest?.head.sha;
  return last && head !== undefined ? { eventId: last.eventId, head } : undefined;
}

function timeOf({ event }: Story): number {
  return event === undefined ? 0 : Date.parse(event.time);
}

function hasRemarked({ done }: Task, head: string): boolean {
  const { review, answer } = done?.result ?? {};
  const count = (answer?.findings.length ?? 0) + (answer?.settled?.length ?? 0);
  return review !== undefined && review.head !== head && count > 0;
}
