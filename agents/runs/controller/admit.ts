import type { RunId } from '#protocols/work/run.ts';
import { branchLockKeys, compareLockOrder, type OpenRun } from '#roles/policy/run-order.ts';

/**
 * - holds: the run was admitted and has not ended
 * - admit: all its branches are free, and no older run needs one of them
 * - wait: lists the run directly ahead of it on each of its branches
 */
export type RunAdmission =
  | { readonly run: RunId; readonly decision: 'holds' | 'admit' }
  | { readonly run: RunId; readonly decision: 'wait'; readonly behind: readonly RunId[] };

/**
 * Decides which runs may write (E3). A run takes all its branches at once or none, so no two runs can wait for each
 * other. No run passes an older one on any branch, so each waits for a finite number of runs. If two nodes admitted two
 * runs for one branch during a partition, both hold it and no other run gets it; the expected old sha of their pushes
 * lets only one of them through.
 * @param runs those that have not ended, in any order: the result is always in queue order
 */
export function admit(runs: readonly OpenRun[]): RunAdmission[] {
  /** Branch → last run in its queue so far. */
  const lastInQueue = new Map<string, RunId>();
  return sortByTurn(runs).map((open) => {
    const { run, isAdmitted } = open;
    const behind = joinQueues(lastInQueue, branchLockKeys(open), run);
    if (isAdmitted) return { run, decision: 'holds' };
    return behind.length === 0 ? { run, decision: 'admit' } : { run, decision: 'wait', behind };
  });
}

/** Adds the run to the queues of all its branches. Returns the runs right before it. */
function joinQueues(lastInQueue: Map<string, RunId>, locks: readonly string[], run: RunId): RunId[] {
  const behind: RunId[] = [];
  for (const lock of locks) {
    const last = lastInQueue.get(lock);
    if (last !== undefined && !behind.includes(last)) behind.push(last);
    lastInQueue.set(lock, run);
  }
  return behind;
}

/** Sorts runs by turn. A run that is listed twice counts at its first turn. */
function sortByTurn(runs: readonly OpenRun[]): OpenRun[] {
  const seen = new Set<RunId>();
  return runs.toSorted(compareLockOrder).filter(({ run }) => !seen.has(run) && seen.add(run));
}
