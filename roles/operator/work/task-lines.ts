import type { DeadLetter, TaskLine } from '../../../protocols/api/work.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import { lastFailureOf, putOffUntil, type Story, type Task } from '../../replica/tables/event-history.ts';

/** Returns one line for each slot of an event, then one for each general that no node offers. */
export function taskLines(story: Story): TaskLine[] {
  const { event, distribution, receivedAt = 0 } = story;
  if (event === undefined || distribution === undefined) return [];
  const about = { eventId: story.eventId, kind: event.kind, subject: event.subject };
  const tasks = story.tasks.map((task) => taskLine(task, about, distribution.at));
  const waiting = distribution.waiting.map(({ general, cluster, reason, priority }) => ({
    ...about,
    slot: cluster === undefined ? general : `${general}@${cluster}`,
    general,
    state: 'waiting',
    attempts: 0,
    since: receivedAt,
    ...(priority !== undefined && { priority }),
    note: reason,
  }));
  return [...tasks, ...waiting];
}

/** True if there is work left. */
export function isOpenLine({ state }: TaskLine): boolean {
  return state !== 'done' && state !== 'superseded' && state !== 'dead';
}

type About = Pick<TaskLine, 'eventId' | 'kind' | 'subject'>;

function taskLine(task: Task, about: About, decidedAt: number): TaskLine {
  const { slot, general, state, plan, attempts } = task;
  const node = nodeOf(task);
  const note = noteOf(task);
  return {
    ...about,
    slot,
    general,
    state,
    attempts: attempts.length,
    since: sinceOf(task) ?? decidedAt,
    ...(plan.priority !== undefined && { priority: plan.priority }),
    ...(node !== undefined && { node }),
    ...(note !== undefined && { note }),
  };
}

/** Returns the node that has the task, or had it last. */
function nodeOf({ done, attempts, accepted }: Task): PeerId | undefined {
  return done?.by ?? attempts.at(-1)?.by ?? accepted?.by;
}

function sinceOf(task: Task): number | undefined {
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

function noteOf(task: Task): string | undefined {
  const { dead, superseded, done, attempts, handedBack } = task;
  if (done !== undefined) return undefined;
  if (superseded !== undefined) return `by ${superseded.by}`;
  if (dead !== undefined) return dead.reason;
  const failed = attempts.at(-1)?.failed;
  const restsUntil = putOffUntil(task);
  const rest = restsUntil === undefined ? '' : `postponed until ${new Date(restsUntil).toISOString()}: `;
  if (failed !== undefined) return `${rest}${failed.code}: ${failed.message}`;
  return handedBack.length === 0 ? undefined : 'handed back before it began';
}

/** Returns undefined for a slot that was not given up. */
export function deadLetterOf({ eventId, event }: Story, task: Task): DeadLetter | undefined {
  const { slot, general, dead, attempts, round } = task;
  if (task.state !== 'dead' || dead === undefined || event === undefined) return undefined;
  const { kind, subject, repository } = event;
  const fix = fixOf(task);
  const letter = { eventId, slot, general, kind, subject, repository, ...dead, attempts: attempts.length, round };
  return { ...letter, ...(fix !== undefined && { fix }) };
}

/** Returns what a person can do about the last failure of an unfinished task. */
export function fixOf(task: Task): string | undefined {
  return task.state === 'failed' || task.state === 'dead' ? lastFailureOf(task)?.fix : undefined;
}

/** Returns the dead slots of an event, or only the given one. */
export function deadTasks(story: Story, slot?: string): Task[] {
  return story.tasks.filter((task) => task.state === 'dead' && (slot === undefined || task.slot === slot));
}
