import type { DeadLetter, TaskLine } from '#protocols/api/work.ts';
import { describePostponement } from '#protocols/display/alert-text.ts';
import { formatOfflineNote } from '#protocols/display/offline-text.ts';
import type { ErrorCode } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { getPlan } from '#roles/policy/alerts.ts';
import {
  type EventHistory,
  findLastFailure,
  findLastNode,
  getRetryTime,
  type Task,
} from '#roles/replica/tables/event-history.ts';
import type { DescribeQueue } from './queued-tasks.ts';
import { findHold } from './task-hold.ts';

/** Returns one line for each slot of an event, then one for each general that no node offers. */
export function buildTaskLines(
  history: EventHistory,
  describeWait?: (task: Task, event: MeshEvent) => string | undefined,
  findOfflineHolder?: (task: Task) => TaskLine['offline'],
  describeQueue?: DescribeQueue,
): TaskLine[] {
  const { event, distribution, receivedAt = 0 } = history;
  if (event === undefined || distribution === undefined) return [];
  const eventFields = { eventId: history.eventId, kind: event.kind, subject: event.subject };
  const tasks = history.tasks.map((task) => {
    const startsAt = task.state === 'offered' ? getPlan(distribution.alert, task)?.startsAt : undefined;
    const wait = describeWait?.(task, event) ?? (startsAt === undefined ? undefined : describePostponement(startsAt));
    const line = toTaskLine(task, eventFields, distribution.at, wait ?? describeQueue?.(task, event.subject));
    const offline = findOfflineHolder?.(task);
    const hold = findHold(task);
    return {
      ...line,
      ...(hold && { hold }),
      ...(offline && { offline, note: line.note ?? formatOfflineNote(offline) }),
    };
  });
  const waiting = distribution.waiting.map(({ general, cluster, reason, priority }) => ({
    ...eventFields,
    slot: cluster === undefined ? general : `${general}@${cluster}`,
    general,
    state: 'waiting',
    attempts: 0,
    since: receivedAt,
    priority,
    note: reason,
  }));
  return [...tasks, ...waiting];
}

/** True if there is work left. */
export function isOpenLine({ state }: TaskLine): boolean {
  return state !== 'done' && state !== 'superseded' && state !== 'dead' && state !== 'given-up';
}

type EventFields = Pick<TaskLine, 'eventId' | 'kind' | 'subject'>;

function toTaskLine(task: Task, eventFields: EventFields, decidedAt: number, wait?: string): TaskLine {
  const { slot, general, state, plan, attempts } = task;
  const node = findLastNode(task);
  const note = wait ?? formatNote(task);
  const nextAttemptAt = getRetryTime(task);
  return {
    ...eventFields,
    slot,
    general,
    state,
    attempts: attempts.length,
    since: findStateTime(task) ?? decidedAt,
    priority: plan.priority,
    node,
    note,
    nextAttemptAt,
  };
}

function findStateTime(task: Task): number | undefined {
  const { state, done, dead, superseded, attempts, accepted, retried } = task;
  const last = attempts.at(-1);
  switch (state) {
    case 'done':
      return done?.at;
    case 'dead':
      return dead?.at;
    case 'superseded':
      return superseded?.at;
    case 'failed':
      return last?.failed?.at;
    case 'running':
      return last?.startedAt;
    case 'accepted':
      return accepted?.at;
    case 'offered':
      return retried?.at;
  }
}

function formatNote(task: Task): string | undefined {
  const { dead, superseded, done, attempts, handedBack } = task;
  if (done !== undefined) return undefined;
  if (superseded !== undefined) return `by ${superseded.by}`;
  if (dead !== undefined) return dead.reason;
  const failed = attempts.at(-1)?.failed;
  const postponedUntil = getRetryTime(task);
  const prefix = postponedUntil === undefined ? '' : `postponed until ${new Date(postponedUntil).toISOString()}: `;
  if (failed !== undefined) return `${prefix}${failed.code}: ${failed.message}`;
  return handedBack.length === 0 ? undefined : 'handed back before it started';
}

/** Returns undefined for a slot that is not dead-lettered. */
export function toDeadLetter({ eventId, event }: EventHistory, task: Task): Omit<DeadLetter, 'cause'> | undefined {
  const { slot, general, dead, attempts, round } = task;
  if (task.state !== 'dead' || dead === undefined || event === undefined) return undefined;
  const { kind, subject, repository } = event;
  const fix = findFix(task);
  const letter = { eventId, slot, general, kind, subject, repository, ...dead, attempts: attempts.length, round };
  return { ...letter, fix, ...(isRetryFutile(task) && { isFinal: true }) };
}

/** Failures that belong to the task itself, so that no fix helps a retry. */
const IRREVERSIBLE_CODES: ReadonlySet<string> = new Set<ErrorCode>(['org-denied', 'org-text-deleted']);

export function isRetryFutile(task: Task): boolean {
  return task.state === 'dead' && IRREVERSIBLE_CODES.has(findLastFailure(task)?.code ?? '');
}

/** Returns what a person can do about the last failure of an unfinished task. */
export function findFix(task: Task): string | undefined {
  return task.state === 'failed' || task.state === 'dead' ? findLastFailure(task)?.fix : undefined;
}

/** Returns the dead slots of an event, or only the given one. */
export function listDeadTasks(history: EventHistory, slot?: string): Task[] {
  return history.tasks.filter((task) => task.state === 'dead' && (slot === undefined || task.slot === slot));
}
