import type { LockLine } from '../../../protocols/api/work.ts';
import { compareText } from '../../../protocols/ids.ts';
import { branchLocks, compareTurn } from '../../policy/run-order.ts';
import type { Tables } from '../../ports/tables.ts';
import { type KnownRun, loadOpenRuns } from '../../replica/queries/open-runs.ts';
import { isOfRepository } from '../../replica/tables/repository-names.ts';

/** Returns, for each branch that runs write to, its holder and the line of waiting runs (E3). */
export function lockLines(
  runs: readonly KnownRun[],
  { repository }: { readonly repository?: string } = {},
): LockLine[] {
  const wanted = runs
    .filter((run) => repository === undefined || run.repository.toLowerCase() === repository.toLowerCase())
    .sort(compareTurn);
  const lines = Map.groupBy(
    wanted.flatMap((run) => branchLocks(run).map((lock) => ({ run, lock }))),
    ({ lock }) => lock,
  );
  return [...lines]
    .sort(([a], [b]) => compareText(a, b))
    .flatMap(([lock, line]) =>
      lineOf(
        lock,
        line.map(({ run }) => run),
      ),
    );
}

/** Returns the locks of all repositories or of one, which may be given by an earlier name. */
export async function loadLocks(repository: string | undefined, tables: Tables): Promise<LockLine[]> {
  const runs = await loadOpenRuns(tables);
  return lockLines(runs.filter((run) => repository === undefined || isOfRepository(run, repository, tables)));
}

/** Returns branches that two runs hold, formatted for people. */
export function contestedBranches(lines: readonly LockLine[]): string[] {
  const held = lines
    .filter(({ state }) => state === 'holds')
    .map(({ repository, branch }) => `${branch} of ${repository}`);
  return [...new Set(held.filter((branch, i) => held.indexOf(branch) !== i))];
}

function lineOf(lock: string, runs: readonly KnownRun[]): LockLine[] {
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
