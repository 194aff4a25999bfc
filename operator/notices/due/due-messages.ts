import { getAlertDecision } from '../../../agents/investigate/incidents/queries.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { parseRequestingOrg } from '../../../protocols/orgs/lent-work.ts';
import { takesChatOf } from '../../../roles/policy/definitions/chat.ts';
import { SAME_ACT_RULE } from '../../../roles/policy/same-act.ts';
import { tableKey } from '../../../roles/ports/store/tables.ts';
import type { EventHistory, Task } from '../../../roles/replica/tables/event-history.ts';
import { getRow } from '../../../roles/replica/tables/rows.ts';
import { type DueMessages, getMessageRow, type Message, type MessageScope } from '../message.ts';
import { withDetails } from '../messages/details.ts';
import { buildNotice } from '../messages/event-notice.ts';
import { buildLimitNotice } from '../messages/incident-notice.ts';
import { buildResultNotice } from '../messages/result-notice.ts';
import { buildDeadLetterNotice } from '../messages/waiting-notice.ts';
import { loadAlertThread } from './alert-thread.ts';
import { isInvestigation, listRankings, pickRanking } from './investigations.ts';
import { findNotification } from './notifications.ts';
import { hasResults } from './recent-events.ts';
import { findUnanswered } from './unanswered.ts';
import { listOpenRequests } from './waiting.ts';

/** Returns the messages about an event that are due in a channel. */
export async function listDueMessages(history: EventHistory, scope: MessageScope): Promise<DueMessages> {
  const { event, tasks, distribution } = history;
  if (event === undefined || distribution?.rule === SAME_ACT_RULE) return { messages: [] };
  const announcements = await listAnnouncements(event, history.receivedAt ?? 0, scope);
  if (announcements.waitMs !== undefined) return announcements;
  const context = { event, root: announcements.messages[0], rankings: listRankings(history) };
  const unanswered = findUnanswered(history, scope);
  const messages = [
    ...announcements.messages,
    ...listLimitMessages(context, scope),
    ...tasks.flatMap((task) => listTaskMessages(task, context, scope)),
    ...unanswered.messages,
    ...(scope.channel.waiting ? await listOpenRequests(event, scope) : []),
  ];
  return { ...announcements, ...unanswered, messages };
}

/** The first message is the root of the event's thread. */
async function listAnnouncements(event: MeshEvent, at: number, scope: MessageScope): Promise<DueMessages> {
  const { channel, since, tables } = scope;
  const hasThreads = channel.id !== undefined;
  const notification = hasThreads ? await findNotification(event, scope) : undefined;
  if (notification !== undefined) return loadAlertThread(notification, scope);
  // Replays and retries are not announced.
  const isDerived = hasThreads && event.causationid !== undefined;
  if (!channel.events.includes(event.kind) || isDerived || isFromOtherOrg(event)) return { messages: [] };
  const message = { eventId: event.id, name: channel.name, notice: buildNotice(event) };
  return { messages: at >= since || getMessageRow(message, tables)?.done !== undefined ? [message] : [] };
}

/** The message is named after the thread, or else the incident, so that each gets only one. */
function listLimitMessages({ event, root }: TaskContext, { channel, since, tables }: MessageScope): readonly Message[] {
  const decision = getAlertDecision(event.id, tables);
  if (decision?.limit === undefined || decision.at < since || !channel.results.includes(event.kind)) return [];
  const eventId = root?.eventId ?? decision.incident ?? event.id;
  return [{ eventId, name: `${channel.name} limit`, notice: buildLimitNotice(event, decision.limit), root }];
}

interface TaskContext {
  readonly event: MeshEvent;
  readonly root: Message | undefined;
  readonly rankings: readonly Task[];
}

function listTaskMessages(
  task: Task,
  { event, root, rankings }: TaskContext,
  { channel, since, tables, dashboardUrl }: MessageScope,
): readonly Message[] {
  const { slot, state, done, dead, round } = task;
  // The answer to a general's question goes to that general.
  const isForPeople = event.data.question?.parent === undefined && !isFromOtherOrg(event);
  const isForChat = done?.result.chat !== undefined && takesChatOf(task.general, channel.schedules);
  const wantsResult = (isForChat || hasResults({ eventId: event.id, kind: event.kind }, channel)) && isForPeople;
  const place = { eventId: event.id, ...(wantsResult && root && { root }) };
  if (done !== undefined) {
    const { passed, leftOut, cluster } = done.result;
    if (!wantsResult || done.at < since || passed !== undefined || leftOut !== undefined) return [];
    if (rankings.includes(task)) return [];
    const updatesRoot = isInvestigation(task);
    const ranking = updatesRoot ? pickRanking(rankings, cluster) : undefined;
    const notice = withDetails(buildResultNotice(event, done.result, ranking), event.id, dashboardUrl);
    return [{ ...place, name: `${channel.name} result ${slot}`, notice, updatesRoot }];
  }
  if (state !== 'dead' || dead === undefined || dead.dropped || dead.at < since) return [];
  // Cancelled work is dead for a moment before it is dropped.
  const isCancelled = getRow(tables, 'session_orders', tableKey(event.id, slot))?.newest?.order === 'cancel';
  if (isCancelled || (!wantsResult && !channel.waiting)) return [];
  const name = `${channel.name} dead ${slot} ${round}`;
  const notice = withDetails(buildDeadLetterNotice(event, slot, dead.reason), event.id, dashboardUrl);
  return [{ ...place, name, notice }];
}

/** Content from another org is never posted. */
function isFromOtherOrg({ id }: MeshEvent): boolean {
  return parseRequestingOrg(id) !== undefined;
}
