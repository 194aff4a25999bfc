import { hasOpenInvestigation, isInvestigation } from '#agents/investigate/diagnosis.ts';
import type { DiagnosedAlert, Diagnosis } from '#agents/investigate/incidents/diagnoses.ts';
import type { Incident } from '#agents/investigate/incidents/incident.ts';
import type { Notification } from '#agents/investigate/incidents/notifications.ts';
import { getAlertDecision } from '#agents/investigate/incidents/queries.ts';
import { getInterimResult } from '#agents/investigate/interim-result.ts';
import { describeLimit, REPETITION } from '#protocols/display/alert-text.ts';
import type { EventId } from '#protocols/ids.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { Result } from '#protocols/work/result.ts';
import { selectsAlert } from '#roles/policy/alert-selection.ts';
import { isFiringAlert, isInvestigated, ranksAlerts } from '#roles/policy/alerts.ts';
import type { EventHistory, Task } from '#roles/replica/tables/event-history.ts';
import type { MessageScope } from '../message.ts';
import type { InvestigationState } from '../messages/alert-notice.ts';

/** compat: 0.5.0 ranks an alert that another general investigates. Returns those tasks, which get no message. */
export function listRankings({ event, tasks }: EventHistory): readonly Task[] {
  return event !== undefined && isFiringAlert(event) && isInvestigated(tasks) ? tasks.filter(ranksAlerts) : [];
}

/** A model that answers within this time spares the channel a second message. */
const INTERIM_DELAY_MS = MINUTE_MS;

/** Returns the leads of a task without a result, and the wall-clock time from which the channel shows them. */
export function findInterim(
  eventId: EventId,
  task: Task,
  { tables }: MessageScope,
): { readonly result: Result; readonly dueAt: number } | undefined {
  const interim = isInvestigation(task) ? getInterimResult(eventId, task, tables) : undefined;
  const hasFailed = task.attempts.some(({ failed }) => failed !== undefined);
  return interim && { result: interim.result, dueAt: interim.at + (hasFailed ? 0 : INTERIM_DELAY_MS) };
}

/** Says what became of an alert; undefined if the channel gets no results, or if there is nothing to say yet. */
export function describeInvestigation(
  { notification, diagnosis }: DiagnosedAlert,
  { investigations }: Incident,
  { channel, tables, now }: MessageScope,
): InvestigationState | undefined {
  const { eventId, kind } = notification.row;
  if (!channel.results.includes(kind)) return undefined;
  const decision = getAlertDecision(eventId, tables);
  const history = investigations.find((each) => each.eventId === (decision?.coveredBy ?? eventId));
  // Several alerts of one notification may not all fit into the prompt either.
  const isOmitted =
    (history?.eventId !== eventId || notification.started.length > 1) &&
    history?.tasks.some(({ done }) => done?.result.examined?.includes(eventId) === false);
  if (diagnosis !== undefined && !(isOmitted && diagnosis.investigation === history))
    return { result: diagnosis.result };
  const skip = (reason: string) => ({ skipped: { reason, eventId } });
  if (decision?.limit !== undefined) return skip(describeLimit(decision.limit));
  const { askers = [], commands = [] } = channel;
  const hasCommand = askers.length > 0 && commands.includes('investigate');
  if (decision?.reason === 'repeated') return { skipped: { reason: REPETITION, eventId, hasCommand } };
  if (isOmitted) return skip('the investigation of the incident could not include every alert');
  return history && explainMissing(history, eventId, now);
}

/** Whether a diagnosis has also examined other alerts than those that the channel shows of these notifications. */
export function isShared(
  { investigation, result }: Diagnosis,
  notifications: readonly Notification[],
  { channel }: MessageScope,
): boolean {
  const whole = notifications.filter(({ started }) => started.every((alert) => selectsAlert(channel.labels, alert)));
  const ids = new Set<string>(whole.map(({ row }) => row.eventId));
  return [investigation.notificationId, ...(result.examined ?? [])].some((id) => !ids.has(id));
}

/** After this time the channel says that an investigation has no answer, for example while the model is down. */
const LATE_ANSWER_MS = 5 * MINUTE_MS;

/** Returns the wall-clock time at which the investigation of an alert is late; undefined if none is open. */
export function findLateTime(history: EventHistory): number | undefined {
  const { event, distribution, receivedAt = 0 } = history;
  return hasOpenInvestigation(history) && event && isFiringAlert(event)
    ? (distribution?.alert?.startsAt ?? receivedAt) + LATE_ANSWER_MS
    : undefined;
}

function explainMissing(history: EventHistory, eventId: EventId, now: number): InvestigationState | undefined {
  const lateAt = findLateTime(history);
  if (lateAt === undefined) {
    const task = history.tasks.find(isInvestigation);
    return task && { skipped: { reason: task.done?.result.passed ? REPETITION : 'no model answered', eventId } };
  }
  if (now >= lateAt)
    return { pending: `there is no answer so far. For the cause, run \`mindmesh explain ${history.eventId}\`` };
  const { startsAt = 0, receivedAt = 0 } = history.distribution?.alert ?? {};
  const time = new Date(startsAt).toISOString().slice(11, 16);
  return startsAt - receivedAt > MINUTE_MS
    ? { pending: `scheduled for ${time} UTC, to include further alerts` }
    : undefined;
}
