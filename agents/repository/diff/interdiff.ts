import type { ChangedFile } from '../../../roles/ports/forge/forge.ts';
import { splitHunks } from '../../../roles/text/diff/lines.ts';
import { lacksPatch } from './changed-files.ts';
import type { PagedFile } from './pages.ts';

export interface DiffVersions {
  /** The diff of a pull request as it was reviewed, and as it is now. */
  readonly before: readonly ChangedFile[];
  readonly now: readonly ChangedFile[];
  /** The diff from the reviewed head to the new one; empty if the new head does not descend from it. */
  readonly pushed: readonly ChangedFile[];
}

/**
 * Returns what differs between two versions of a pull request, like `git range-diff`: never what a merge or a rebase
 * brought in from the base branch.
 */
export function interdiff({ before, now, pushed }: DiffVersions): readonly PagedFile[] {
  const [earlier, current, steps] = [indexByPath(before), indexByPath(now), indexByPath(pushed)];
  const changed = now.flatMap((file): PagedFile[] => {
    const step = steps.get(file.path);
    const old = earlier.get(file.path) ?? earlier.get(step?.previousPath ?? '');
    if (lacksPatch(file)) return [file];
    if (old?.path === file.path && patchBody(old) === patchBody(file)) return [];
    return [step !== undefined && isOwnStep(step, old, file) ? step : withNewHunks(file, old)];
  });
  const renamed = new Set([...now, ...pushed].map(({ previousPath }) => previousPath));
  const reverted = before
    .filter(({ path }) => !current.has(path) && !renamed.has(path))
    .map((old): PagedFile => {
      const step = steps.get(old.path);
      const isShown = step !== undefined && isOwnStep(step, old, undefined);
      return {
        ...(isShown ? step : { path: old.path, status: 'other', additions: 0, deletions: 0 }),
        isReverted: true,
      };
    });
  return [...changed, ...reverted];
}

function indexByPath(files: readonly ChangedFile[]): ReadonlyMap<string, ChangedFile> {
  return new Map(files.map((file) => [file.path, file]));
}

/** Whether the pushed patch is exactly what turns the old patch into the new one, so that the base has no part in it. */
function isOwnStep(step: ChangedFile, old: ChangedFile | undefined, now: ChangedFile | undefined): boolean {
  if (lacksPatch(step)) return false;
  const balance = new Map<string, number>();
  const count = (file: ChangedFile | undefined, factor: number) => {
    for (const line of file?.patch?.split('\n') ?? []) {
      const sign = line.startsWith('+') ? 1 : line.startsWith('-') ? -1 : 0;
      balance.set(line.slice(1), (balance.get(line.slice(1)) ?? 0) + sign * factor);
    }
  };
  count(old, 1);
  count(step, 1);
  count(now, -1);
  return balance.values().every((sum) => sum === 0);
}

/** Keeps the hunks that the old patch lacks. If hunks were only removed, the model needs the remaining ones. */
function withNewHunks(file: ChangedFile, old: ChangedFile | undefined): ChangedFile {
  const known = new Set(listHunks(old).map(withoutHeader));
  const hunks = listHunks(file).filter((hunk) => !known.has(withoutHeader(hunk)));
  return hunks.length === 0 ? file : { ...file, patch: hunks.join('\n') };
}

/** The patch without line numbers, which move when the base changes. */
export function patchBody(file: ChangedFile): string {
  return listHunks(file).map(withoutHeader).join('\n');
}

function listHunks(file: ChangedFile | undefined): readonly string[] {
  return file?.patch === undefined ? [] : splitHunks(file.patch);
}

function withoutHeader(hunk: string): string {
  return hunk.slice(hunk.indexOf('\n') + 1);
}
