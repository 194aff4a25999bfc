import { loadIncident } from '../../../agents/investigate/incidents/queries.ts';
import type { EventId } from '../../../protocols/ids.ts';
import { DAY_MS } from '../../../protocols/time.ts';
import { isQuiet } from '../../../roles/policy/alerts.ts';
import type { DueMessages, Message, MessageScope } from '../message.ts';
import { buildAlertNotice } from '../messages/alert-notice.ts';
import { listEndedStarts } from './ends.ts';
import { getDecisionWaitMs } from './incident-wait.ts';
import { isAnnounced, loadSubjectRows } from './notifications.ts';
import type { AlertSummary } from './summaries.ts';
import { findThreadId } from './thread.ts';
import { loadThreadMessages } from './thread-messages.ts';

/** What a notification, or a replay of it, means for a channel. */
export interface AffectedThreads extends DueMessages {
  /** The message that results reply to. */
  readonly root?: Message;
  /** Whether the channel's labels exclude all alerts that the event's tasks are about. */
  readonly isExcluded?: boolean;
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
  return { messages, threads, root, isExcluded: !(await isSelected(summary, own, scope)) };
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

async function isSelected(
  { row, started, resolved }: AlertSummary,
  incident: EventId,
  scope: MessageScope,
): Promise<boolean> {
  if (
    scope.channel.labels === undefined ||
    (row.kind === 'needs_attention' ? started : [...started, ...resolved]).length > 0
  )
    return true;
  for (const decision of await loadIncident(incident, scope.tables)) {
    const isCovered = [decision, ...(decision.generals ?? [])].some(({ coveredBy }) => coveredBy === row.eventId);
    if (isCovered && (await scope.alerts.load(decision.eventId))?.started.length) return true;
  }
  return false;
}
