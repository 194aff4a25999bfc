import { hasOpenInvestigation, isInvestigation, pickDiagnosis } from '#agents/investigate/diagnosis.ts';
import { getInterimResult } from '#agents/investigate/interim-result.ts';
import { describeLimit, REPETITION } from '#protocols/display/alert-text.ts';
import type { EventId } from '#protocols/ids.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { Result } from '#protocols/work/result.ts';
import { isFiringAlert, isInvestigated, ranksAlerts } from '#roles/policy/alerts.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { EventHistory, Task } from '#roles/replica/tables/event-history.ts';
import type { MessageScope } from '../message.ts';
import type { InvestigationState } from '../messages/alert-notice.ts';
import { findNotification } from './notifications.ts';
import type { ThreadMember } from './thread.ts';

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

function getLeadsResult(eventId: EventId, task: Task, scope: MessageScope): Result | undefined {
  const interim = findInterim(eventId, task, scope);
  const result = interim && interim.dueAt <= scope.now ? interim.result : task.done?.result;
  return result?.isFromLeads ? result : undefined;
}

function findDiagnosis(
  { eventId, tasks }: EventHistory,
  cluster: string | undefined,
  scope: MessageScope,
): Result | undefined {
  return pickDiagnosis(tasks, cluster, (task) => getLeadsResult(eventId, task, scope));
}

/** Finds out what became of the alerts of a thread. Many of them share an investigation, which is read once. */
export class Investigations {
  readonly #scope: MessageScope;
  readonly #histories = new Map<EventId, Promise<EventHistory>>();

  constructor(scope: MessageScope) {
    this.#scope = scope;
  }

  /** Undefined if the channel gets no results, or if there is nothing to say yet. */
  async find(
    { row, decision, replays, alerts }: ThreadMember,
    cluster?: string,
  ): Promise<InvestigationState | undefined> {
    const { eventId } = row;
    if (!this.#scope.channel.results.includes(row.kind)) return undefined;
    for (const replay of replays.toReversed()) {
      const history = await this.load(replay.eventId);
      const result = findDiagnosis(history, cluster, this.#scope);
      // Leads must not displace a model's diagnosis of the original.
      if (result === undefined || result.isFromLeads) continue;
      const original = history.event && (await findNotification(history.event, this.#scope));
      if (original?.id === eventId) return { result };
    }
    const skip = (reason: string) => ({ skipped: { reason, eventId } });
    if (decision?.limit !== undefined) return skip(describeLimit(decision.limit));
    const { askers = [], commands = [] } = this.#scope.channel;
    const hasCommand = askers.length > 0 && commands.includes('investigate');
    if (decision?.reason === 'repeated') return { skipped: { reason: REPETITION, eventId, hasCommand } };
    const history = await this.load(decision?.coveredBy ?? eventId);
    const result = findDiagnosis(history, cluster, this.#scope);
    if (result !== undefined) {
      // Several alerts of one notification may not all fit into the prompt either.
      const isWhole = history.eventId === eventId && (alerts.length === 1 || result.examined === undefined);
      if (isWhole || result.examined?.includes(eventId)) return { result };
      return result.examined && skip('the investigation of the incident could not include every alert');
    }
    return explainMissing(history, eventId, this.#scope.now);
  }

  load(eventId: EventId): Promise<EventHistory> {
    const history = this.#histories.getOrInsertComputed(eventId, () => loadEventHistory(eventId, this.#scope));
    return history;
  }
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
