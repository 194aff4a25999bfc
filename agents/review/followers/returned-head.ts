import type { EventId } from '#protocols/ids.ts';
import { isNewHead } from '#roles/policy/forges/forges.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { loadDecidedEvents } from '#roles/replica/queries/subject-events.ts';
import type { EventHistory, Task } from '#roles/replica/tables/event-history.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { pickNewestHead } from '../tables/reviews.ts';

export interface ReturnedHead {
  /** The push that brought the head back. */
  readonly eventId: EventId;
  readonly head: string;
  /** Reviews of the dropped commits that made or settled remarks. */
  readonly outdated: readonly Task[];
}

/**
 * Finds a pull request that has returned to an already reviewed head, as after a force push that drops the last commit.
 * That head is not reviewed again automatically (W10), and its first review does not know the remarks made since.
 */
export async function findReturnedHead(subject: string, parts: EventHistoryParts): Promise<ReturnedHead | undefined> {
  const asks = Object.entries(getRow(parts.tables, 'reviews', subject) ?? {}).sort(
    ([, a], [, b]) => a.number - b.number,
  );
  if (new Set(asks.map(([, { head }]) => head)).size < 2) return undefined;
  const newest = pickNewestHead(getRow(parts.tables, 'pull_heads', subject)) ?? (await findLastPush(subject, parts));
  const first = asks.findIndex(([, { head }]) => head === newest?.head);
  const later = asks.slice(first + 1).filter(([, { head }]) => head !== newest?.head);
  if (newest === undefined || first < 0 || later.length === 0) return undefined;
  const load = (id: string) => loadEventHistory(id as EventId, parts);
  const reviewedAt = eventTime(await load(asks[first]?.[0] ?? ''));
  // A webhook that was merely late is older than the head.
  const dropped = (await Promise.all(later.map(([id]) => load(id)))).filter(
    (history) => eventTime(history) >= reviewedAt,
  );
  const outdated = dropped.flatMap(({ tasks }) => tasks).filter((task) => hasRemarked(task, newest.head));
  return { eventId: newest.eventId, head: newest.head, outdated };
}

/** The order of pushes within one second is unknown, so their order of arrival is used. */
async function findLastPush(subject: string, parts: EventHistoryParts) {
  const lines = await loadDecidedEvents(subject, parts.tables);
  const last = lines.find(isNewHead);
  const head = last && (await loadEventHistory(last.eventId, parts)).event?.data.pullRequest?.head.sha;
  return last && head !== undefined ? { eventId: last.eventId, head } : undefined;
}

function eventTime({ event }: EventHistory): number {
  return event === undefined ? 0 : Date.parse(event.time);
}

function hasRemarked({ done }: Task, head: string): boolean {
  const { review, answer } = done?.result ?? {};
  const count = (answer?.findings.length ?? 0) + ((review?.settled ?? answer?.settled)?.length ?? 0);
  return review !== undefined && review.head !== head && count > 0;
}
