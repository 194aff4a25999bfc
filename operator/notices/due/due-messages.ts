import { isShownInCampaign } from '#agents/automate/campaigns/lookup.ts';
import { isInvestigation } from '#agents/investigate/diagnosis.ts';
import { loadNotification } from '#agents/investigate/incidents/notifications.ts';
import { getAlertDecision } from '#agents/investigate/incidents/queries.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import { parseRequestingOrg } from '#protocols/orgs/lent-work.ts';
import type { AlertPlan } from '#protocols/records/alert-decision.ts';
import type { Result } from '#protocols/work/result.ts';
import { isRequestedInvestigation } from '#protocols/work/thread-command.ts';
import { isInTask, listStartedAlerts } from '#roles/policy/alerts.ts';
import { takesChatOf } from '#roles/policy/definitions/chat.ts';
import { SAME_ACT_RULE } from '#roles/policy/same-act.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import type { EventHistory, Task } from '#roles/replica/tables/event-history.ts';
import { isEnded } from '#roles/replica/tables/event-history.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { AffectedThreads } from '../alerts/affected-threads.ts';
import { findAffectedThreads, listTaskAlerts } from '../alerts/affected-threads.ts';
import { findInterim, findLateTime, listRankings } from '../alerts/investigations.ts';
import { findNotification } from '../alerts/notifications.ts';
import { listShownAlerts } from '../alerts/shown-alerts.ts';
import { type DueMessages, getMessageRow, LOOKBACK_MS, type Message, type MessageScope } from '../message.ts';
import { buildLimitNotice } from '../messages/alert-notice.ts';
import { withDetails } from '../messages/details.ts';
import { buildNotice } from '../messages/event-notice.ts';
import { buildResultNotice } from '../messages/result-notice.ts';
import { buildDeadLetterNotice } from '../messages/waiting-notice.ts';
import { listAnswers } from './answers.ts';
import { listRefusedRequest, listRevertEnds, offerCommands } from './commands.ts';
import { hasResults } from './recent-events.ts';
import { findUnanswered } from './unanswered.ts';
import { listAskedApprovals, listOpenRequests, listThreadApprovals } from './waiting.ts';

/** Returns the messages about an event that are due in a channel. */
export async function listDueMessages(history: EventHistory, scope: MessageScope): Promise<DueMessages> {
  const { event, tasks, distribution } = history;
  if (event === undefined || distribution?.rule === SAME_ACT_RULE) return { messages: [] };
  const { thread } = event.data.question ?? {};
  // Neither a thread nor a table shows the requests that a manifest's `approval` makes.
  if (thread !== undefined || (await isShownInCampaign(history, scope))) {
    const answers = thread === undefined ? { messages: [] } : listAnswers(history, thread, scope);
    const approvals = scope.channel.waiting ? await listAskedApprovals(event, scope) : [];
    const replies = thread === undefined ? [] : await listThreadApprovals(event.id, thread, scope);
    return { ...answers, messages: [...answers.messages, ...replies, ...approvals] };
  }
  const announcements = await listAnnouncements(event, history, scope);
  if (announcements.waitMs !== undefined) return announcements;
  const { root, notificationId } = announcements;
  const context = { event, root, notificationId, rankings: listRankings(history) };
  const unanswered = findUnanswered(history, scope);
  const messages = [
    ...announcements.messages,
    ...(isRequestedInvestigation(event.id)
      ? listRefusedRequest(event, root, scope)
      : await listLimitMessages(context, scope)),
    ...(await listRevertEnds(history, scope)),
    ...(await Array.fromAsync(tasks, (task) => listTaskMessages(task, context, scope))).flat(),
    ...unanswered.messages,
    ...(scope.channel.waiting ? await listOpenRequests(event, tasks, scope) : []),
  ];
  const times = [findLateTime(history), ...tasks.map((task) => findInterim(event.id, task, scope)?.dueAt)];
  const [nextDueMs] = times
    .map((at = 0) => at - scope.now)
    .filter((ms) => ms > 0)
    .sort((a, b) => a - b);
  return { ...announcements, ...(nextDueMs && { nextDueMs }), ...unanswered, messages };
}

async function listAnnouncements(
  event: MeshEvent,
  { receivedAt = 0, tasks }: EventHistory,
  scope: MessageScope,
): Promise<AffectedThreads> {
  const { channel, since, tables } = scope;
  const hasThreads = channel.id !== undefined;
  const notification = hasThreads ? await findNotification(event, scope) : undefined;
  if (notification !== undefined)
    return findAffectedThreads(
      notification.id,
      tasks.some((task) => isEnded(task) || findInterim(event.id, task, scope) !== undefined) ||
        listLimitedPlans(event, scope).length > 0,
      scope,
    );
  // Replays and retries are not announced.
  const isDerived = hasThreads && event.causationid !== undefined;
  if (!channel.events.includes(event.kind) || isDerived || isFromOtherOrg(event)) return { messages: [] };
  const message = { eventId: event.id, name: channel.name, notice: buildNotice(event) };
  const isShown = receivedAt >= since || getMessageRow(message, tables)?.done !== undefined;
  return isShown ? { messages: [message], root: message } : { messages: [] };
}

/** A message is named after the thread, or else the incident, so that each gets only one for a general. */
async function listLimitMessages({ event, root }: TaskContext, scope: MessageScope): Promise<readonly Message[]> {
  const eventId = root?.eventId ?? getAlertDecision(event.id, scope.tables)?.incident ?? event.id;
  const started = listShownAlerts((await loadNotification(event.id, scope))?.started ?? [], scope.channel);
  return listLimitedPlans(event, scope).flatMap((plan) => {
    const name = `${scope.channel.name} limit${plan.general ? ` ${plan.general}` : ''}`;
    const alert = started.find((each) => isInTask(each, event.id, plan, event.id));
    return alert ? [{ eventId, name, notice: buildLimitNotice(alert, event.id, plan), root }] : [];
  });
}

function listLimitedPlans(
  { id, kind }: MeshEvent,
  { channel, since, tables }: MessageScope,
): readonly (AlertPlan & { general?: string })[] {
  const decision = getAlertDecision(id, tables);
  if (decision === undefined || decision.at < since || !channel.results.includes(kind)) return [];
  return [decision, ...(decision.generals ?? [])].filter(({ limit }) => limit !== undefined);
}

interface TaskContext {
  readonly event: MeshEvent;
  readonly root: Message | undefined;
  readonly rankings: readonly Task[];
  /** Set if the event is a notification about alerts, or replays one. */
  readonly notificationId: EventId | undefined;
}

async function listTaskMessages(task: Task, context: TaskContext, scope: MessageScope): Promise<readonly Message[]> {
  const { event, root, rankings, notificationId } = context;
  const { channel, tables, dashboardUrl } = scope;
  // An alert that is announced late brings its answers along.
  const since = scope.since - (notificationId && root ? LOOKBACK_MS : 0);
  const alerts = notificationId && (await listTaskAlerts(notificationId, task.general, scope));
  if (channel.labels !== undefined && alerts?.length === 0) return [];
  const { slot, state, done, dead, round } = task;
  // The answer to a general's question goes to that general.
  const isForPeople = event.data.question?.parent === undefined && !isFromOtherOrg(event);
  const isForChat = done?.result.chat !== undefined && takesChatOf(task.general, channel.schedules);
  const wantsResult = (isForChat || hasResults({ eventId: event.id, kind: event.kind }, channel)) && isForPeople;
  const place = { eventId: event.id, ...(wantsResult && root && { root }) };
  const report = async (result: Result, at: number, kind: string): Promise<Message[]> => {
    const { passed, leftOut } = result;
    if (!wantsResult || at < since || passed !== undefined || leftOut !== undefined) return [];
    if (rankings.includes(task)) return [];
    // Otherwise a reply would seem to be about the first alert of its thread.
    const isClear = root?.eventId === event.id && listStartedAlerts(event).length === 1;
    const notice = buildResultNotice(event, result, isClear ? undefined : alerts);
    const message = { ...place, name: `${channel.name} ${kind} ${slot}` };
    const hasFooter = root && notificationId && done && isInvestigation(task) && !getMessageRow(message, tables)?.done;
    const footer = hasFooter ? await offerCommands(root.eventId, scope) : [];
    return [{ ...message, notice: withDetails(notice, event.id, dashboardUrl, footer) }];
  };
  if (done !== undefined) return report(done.result, done.at, 'result');
  const interim = findInterim(event.id, task, scope);
  if (state !== 'dead')
    return interim && interim.dueAt <= scope.now ? report(interim.result, interim.dueAt, 'leads') : [];
  if (dead === undefined || dead.dropped || dead.at < since) return [];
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
