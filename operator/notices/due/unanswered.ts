import { MINUTE_MS } from '#protocols/time.ts';
import { parseCronRoute } from '#protocols/work/cron.ts';
import { type EventHistory, isEnded } from '#roles/replica/tables/event-history.ts';
import type { DueMessages, MessageScope } from '../message.ts';
import { buildUnansweredNotice } from '../messages/waiting-notice.ts';
import { hasResults } from './recent-events.ts';

/** A task waits for its cluster for days, and readers would take the silence for good news. */
export const SCHEDULE_ANSWER_TIMEOUT_MS = 15 * MINUTE_MS;

/** Returns the message that names the generals and clusters that have not answered a schedule in time. */
export function findUnanswered(
  { event, distribution, tasks, receivedAt = 0, settled }: EventHistory,
  { channel, since, now }: MessageScope,
): DueMessages {
  if (event === undefined || distribution === undefined || settled !== undefined) return { messages: [] };
  if (parseCronRoute(event.id) === undefined || !hasResults({ eventId: event.id, kind: event.kind }, channel))
    return { messages: [] };
  const missing = [...tasks.filter((task) => !isEnded(task)), ...distribution.waiting].map(({ general, cluster }) =>
    cluster === undefined ? general : `${general} in cluster ${cluster}`,
  );
  const dueAt = receivedAt + SCHEDULE_ANSWER_TIMEOUT_MS;
  if (missing.length === 0 || dueAt < since) return { messages: [] };
  if (now < dueAt) return { messages: [], nextDueMs: dueAt - now };
  const notice = buildUnansweredNotice(event, missing, SCHEDULE_ANSWER_TIMEOUT_MS / MINUTE_MS);
  return { messages: [{ eventId: event.id, name: `${channel.name} unanswered`, notice }] };
}
