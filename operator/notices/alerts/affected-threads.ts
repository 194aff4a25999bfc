import { listEndedStarts } from '#agents/investigate/incidents/ends.ts';
import { loadNotification, type Notification } from '#agents/investigate/incidents/notifications.ts';
import { getAlertDecision, loadDecisions } from '#agents/investigate/incidents/queries.ts';
import type { EventId } from '#protocols/ids.ts';
import { DAY_MS } from '#protocols/time.ts';
import { getPlan, isInTask, isQuiet } from '#roles/policy/alerts.ts';
import type { DueMessages, Message, MessageScope } from '../message.ts';
import { buildAlertNotice } from '../messages/alert-notice.ts';
import { getDecisionWaitMs } from './incident-wait.ts';
import { isAnnounced } from './notifications.ts';
import { listShownAlerts, type ShownAlert } from './shown-alerts.ts';
import { findThreadId } from './thread.ts';
import { loadThreadMessages } from './thread-messages.ts';

/** What a notification, or a replay of it, means for a channel. */
export interface AffectedThreads extends DueMessages {
  /** The message that results reply to. */
  readonly root?: Message;
  readonly notificationId?: EventId;
}

/** @param needsRoot whether there may be results to post */
export async function findAffectedThreads(
  eventId: EventId,
  needsRoot: boolean,
  scope: MessageScope,
): Promise<AffectedThreads> {
  const notification = await loadNotification(eventId, scope);
  if (notification === undefined) return { messages: [] };
  const { row, started } = notification;
  const isNews = isAnnounced(row, scope) && listShownAlerts(started, scope.channel).length > 0;
  // Before the incident is read, because the decision may arrive in between.
  const waitMs = isNews ? await getDecisionWaitMs(notification, scope) : undefined;
  if (waitMs !== undefined) return { messages: [], waitMs };
  const ended = await listEndedStarts(notification, scope);
  const own = await findThreadId(row, scope);
  const threads = [...new Set([own, ...(await Array.fromAsync(ended, (each) => findThreadId(each.row, scope)))])];
  const messages = listLateEnds(notification, ended, scope);
  if (!needsRoot) return { messages, threads };
  const { announcements } = await loadThreadMessages(own, scope);
  const root = announcements.find((each) => each.eventId === eventId && each.root === undefined) ?? announcements[0];
  return { messages, threads, root, notificationId: eventId };
}

/** An alert that has outlasted the retention has no thread any more, so its end is a message of its own. */
function listLateEnds(
  { row, resolved }: Notification,
  starts: readonly Notification[],
  { channel, since }: MessageScope,
): Message[] {
  const known = starts.flatMap(({ started }) => started);
  const alerts = listShownAlerts(resolved, channel)
    .filter(({ severity, startsAt = '' }) => !isQuiet(severity) && row.at - Date.parse(startsAt) > DAY_MS)
    .filter(({ identity }) => !known.some((each) => each.id === undefined || each.identity === identity))
    .map((alert) => ({ ...alert, end: { state: 'resolved' } as const }));
  if (alerts.length === 0 || row.at < since || !channel.events.includes('needs_attention')) return [];
  return [{ eventId: row.eventId, name: `${channel.name} end`, notice: buildAlertNotice('firing', { alerts }) }];
}

/** Returns the alerts of a general's task that the channel shows. */
export async function listTaskAlerts(eventId: EventId, general: string, scope: MessageScope): Promise<ShownAlert[]> {
  const { tables, channel } = scope;
  const incident = getAlertDecision(eventId, tables)?.incident;
  const others = incident === undefined ? [] : await loadDecisions(incident, tables);
  const lists = await Array.fromAsync(new Set([eventId, ...others.map((each) => each.eventId)]), async (id) => {
    const { started = [], resolved = [], row } = (await loadNotification(id, scope)) ?? {};
    const plan = getPlan(getAlertDecision(id, tables), { general });
    const changed = row?.kind === 'needs_attention' ? started : [...started, ...resolved];
    return changed.filter((alert) => isInTask(alert, id, plan, eventId));
  });
  return listShownAlerts(lists.flat(), channel);
}
