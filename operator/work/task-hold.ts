import type { Hold } from '#protocols/work/hold.ts';
import { usesAttempt } from '#roles/policy/failure.ts';
import { findLastFailure, type Task } from '#roles/replica/tables/event-history.ts';

/** Returns why a task makes no progress, if its recorded state would mislead. */
export function findHold(task: Task): Hold | undefined {
  if (task.isPaused) return 'paused';
  const failure = task.state === 'failed' ? findLastFailure(task) : undefined;
  return task.isOffline || (failure !== undefined && !usesAttempt(failure)) ? 'waiting' : undefined;
}
