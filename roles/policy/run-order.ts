import { compareText } from '#protocols/ids.ts';
import type { RunId } from '#protocols/work/run.ts';

/** An active run, as admission sees it (E3). */
export interface OpenRun {
  readonly run: RunId;
  readonly repository: string;
  /** All branches it writes to. */
  readonly branches: readonly string[];
  /** Wall time of the request, milliseconds. */
  readonly requestedAt: number;
  readonly isAdmitted: boolean;
}

/**
 * Sorts older runs first, and runs of equal age by name, so that all nodes that know the same runs agree on the order.
 */
export function compareAge(a: OpenRun, b: OpenRun): number {
  return a.requestedAt - b.requestedAt || compareText(a.run, b.run);
}

/** Sorts runs that hold a branch before those that wait for it, each by age. */
export function compareLockOrder(a: OpenRun, b: OpenRun): number {
  return Number(b.isAdmitted) - Number(a.isAdmitted) || compareAge(a, b);
}

const HEADS_PREFIX = 'refs/heads/';

/**
 * Returns the lock keys of a run's branches; only one run may hold a key at a time. GitHub ignores case in names of
 * repositories, but not of branches.
 */
export function branchLockKeys({ repository, branches }: Pick<OpenRun, 'repository' | 'branches'>): string[] {
  const name = repository.toLowerCase();
  return [
    ...new Set(
      branches.map(
        (branch) => `${name}\n${branch.startsWith(HEADS_PREFIX) ? branch.slice(HEADS_PREFIX.length) : branch}`,
      ),
    ),
  ];
}
