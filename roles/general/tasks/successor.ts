import type { EventId } from '#protocols/ids.ts';
import type { Result } from '#protocols/work/result.ts';
import { getPushHeadState, supersedes } from '../../policy/supersede.ts';
import type { InboxTask } from './inbox.ts';

/** A capability's own rule for accepted tasks that another event makes redundant. */
export interface RedundancyRule {
  start(): Promise<void>;
  /** Whether `findSuccessor` decides about this task, instead of `findSupersedingEvent`. */
  appliesTo(task: InboxTask): boolean;
  /** False if the task can start without `findSuccessor`. */
  mayBeRedundant(task: InboxTask): boolean;
  findSuccessor(task: InboxTask, inbox: readonly InboxTask[]): EventId | Promise<EventId | undefined>;
  onDone(task: InboxTask | undefined, result: Result): void;
}

/** Returns the newest event among tasks of the same slot and subject that makes this task obsolete (W2). */
export function findSupersedingEvent(
  { slot, subject, number, event }: InboxTask,
  inbox: readonly InboxTask[],
): EventId | undefined {
  const state = getPushHeadState(event);
  if (state === undefined) return undefined;
  let newest: InboxTask | undefined;
  for (const task of inbox) {
    if (task.slot !== slot || task.subject !== subject || task.number <= (newest?.number ?? number)) continue;
    const newer = getPushHeadState(task.event);
    if (newer !== undefined && supersedes(newer, state)) newest = task;
  }
  return newest?.eventId;
}
