import { getAlertDecision, loadIncident } from '#agents/investigate/incidents/queries.ts';
import type { EventId } from '#protocols/ids.ts';
import { DAY_MS } from '#protocols/time.ts';
import { getPlan, isInTask, isQuiet } from '#roles/policy/alerts.ts';
import type { DueMessages, Message, MessageScope } from '../message.ts';
import { buildAlertNotice } from '../messages/alert-notice.ts';
import { listEndedStarts } from './ends.ts';
import { getDecisionWaitMs } from './incident-wait.ts';
import { isAnnounced, loadSubjectRows } from './notifications.ts';
import type { AlertSummary, ShownAlert } from './summaries.ts';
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
  const summary = await scope.alerts.load(eventId);
  if (summary === undefined) return { messages: [] };
  const { row, started } = summary;
  // Before the incident is read, because the decision may arrive in between.
  const waitMs = started.length > 0 && isAnnounced(row, scope) ? await getDecisionWaitMs(summary, scope) : undefined;
  if (waitMs !== undefined) return { messages: [], waitMs };
  const group = (await loadSubjectRows([row.subject], scope)).get(row.subject) ?? [];
  const ended = await listEndedStarts(summary, group, scope);
  const own = findThreadId(row, group, scope);
  const threads = [...new Set([own, ...ended.map((each) => findThreadId(each.row, group, scope))])];
  const messages = listLateEnds(summary, ended, scope);
  if (!needsRoot) return { messages, threads };
  const { announcements } = await loadThreadMessages(own, scope);
  const root = announcements.find((each) => each.eventId === eventId && each.root === undefined) ?? announcements[0];
  return { messages, threads, root, notificationId: eventId };
}

/** An alert that has outlasted the retention has no thread any more, so its end is a message of its own. */
function listLateEnds(
  { row, resolved }: AlertSummary,
  starts: readonly AlertSummary[],
  { channel, since }: MessageScope,
): Message[] {
  const known = starts.flatMap(({ started }) => started);
  const alerts = resolved
    .filter(({ severity, startsAt = '' }) => !isQuiet(severity) && row.at - Date.parse(startsAt) > DAY_MS)
    .filter(({ identity }) => !known.some((each) => each.id === undefined || each.identity === identity))
    .map((alert) => ({ ...alert, end: { state: 'resolved' } as const }));
  if (alerts.length === 0 || row.at < since || !channel.events.includes('needs_attention')) return [];
  return [{ eventId: row.eventId, name: `${channel.name} end`, notice: buildAlertNotice('firing', { alerts }) }];
}

/** Returns the alerts of a general's task that the channel shows. */
export async function listTaskAlerts(
  eventId: EventId,
  general: string,
  { tables, alerts }: MessageScope,
): Promise<ShownAlert[]> {
  const incident = getAlertDecision(eventId, tables)?.incident;
  const others = incident === undefined ? [] : await loadIncident(incident, tables);
  const lists = await Array.fromAsync(new Set([eventId, ...others.map((each) => each.eventId)]), async (id) => {
    const { started = [], resolved = [], row } = (await alerts.load(id)) ?? {};
    const plan = getPlan(getAlertDecision(id, tables), { general });
    const changed = row?.kind === 'needs_attention' ? started : [...started, ...resolved];
    return changed.filter((alert) => isInTask(alert, id, plan, eventId));
  });
  return lists.flat();
}
