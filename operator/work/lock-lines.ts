import type { LockLine } from '#protocols/api/work.ts';
import { compareText } from '#protocols/ids.ts';
import { branchLockKeys, compareLockOrder } from '#roles/policy/run-order.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadOpenRuns, type OpenRunDetails } from '#roles/replica/queries/open-runs.ts';
import { isInRepository } from '#roles/replica/tables/repository-names.ts';

/** Returns, for each branch that runs write to, its holder and the queue of waiting runs (E3). */
export function buildLockLines(runs: readonly OpenRunDetails[]): LockLine[] {
  const lines = Map.groupBy(
    runs.toSorted(compareLockOrder).flatMap((run) => branchLockKeys(run).map((lock) => ({ run, lock }))),
    ({ lock }) => lock,
  );
  return [...lines]
    .sort(([a], [b]) => compareText(a, b))
    .flatMap(([lock, line]) =>
      toQueueLines(
        lock,
        line.map(({ run }) => run),
      ),
    );
}

/** Returns the locks of all repositories or of one, which may be given by an earlier name. */
export async function loadLocks(repository: string | undefined, tables: Tables): Promise<LockLine[]> {
  const runs = await loadOpenRuns(tables);
  return buildLockLines(runs.filter((run) => repository === undefined || isInRepository(run, repository, tables)));
}

/** Returns branches that two runs hold, formatted for people. */
export function findContestedBranches(lines: readonly LockLine[]): string[] {
  const held = lines
    .filter(({ state }) => state === 'holds')
    .map(({ repository, branch }) => `${branch} of ${repository}`);
  return [...new Set(held.filter((branch, i) => held.indexOf(branch) !== i))];
}

function toQueueLines(lock: string, runs: readonly OpenRunDetails[]): LockLine[] {
  const holders = runs.filter(({ isAdmitted }) => isAdmitted).length;
  return runs.map((known, i) => {
    const { run, eventId, slot, attempt, kind, repository, cluster, branches } = known;
    return {
      repository,
      branch: lock.slice(lock.indexOf('\n') + 1),
      state: known.isAdmitted ? 'holds' : 'waits',
      place: known.isAdmitted ? 0 : i - holders + 1,
      since: known.admittedAt ?? known.requestedAt,
      run,
      attempt,
      kind,
      eventId,
      slot,
      cluster,
      branches: [...branches],
    };
  });
}
