import type { EventId } from '../../../protocols/ids.ts';
import { getPushHeadState, supersedes } from '../../policy/supersede.ts';
import type { InboxTask } from './inbox.ts';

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
