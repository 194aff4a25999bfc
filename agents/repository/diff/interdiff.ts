import { formatMode, hasUnknownMode, isPointer } from '#protocols/repositories/file-mode.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import type { GatedFile } from '../../context/gate/gate-changes.ts';
import { findSkipReason, lacksPatch } from './changed-files.ts';
import { isIdentical, listHunks, toPlacement } from './hunk-places.ts';
import type { PagedFile } from './pages.ts';

export interface DiffVersions {
  /** The diff of a pull request as it was reviewed, and as it is now. */
  readonly before: readonly ChangedFile[];
  readonly now: readonly ChangedFile[];
  /** The diff from the reviewed head to the new one; empty if the new head does not descend from it. */
  readonly pushed: readonly ChangedFile[];
}

/** Returns for each hunk of `now[i]` whether `before[i]` has it in the same place. */
export type ComparePlaces = (versions: Omit<DiffVersions, 'pushed'>) => Promise<readonly (readonly boolean[])[]>;

/**
 * Returns what differs between two versions of a pull request, like `git range-diff`: never what a merge or a rebase
 * brought in from the base branch.
 */
export async function interdiff(
  { before, now, pushed }: DiffVersions,
  comparePlaces: ComparePlaces,
): Promise<readonly PagedFile[]> {
  const [earlier, current, steps] = [indexByPath(before), indexByPath(now), indexByPath(pushed)];
  const candidates = now.flatMap((file) => {
    const step = steps.get(file.path);
    const old = earlier.get(file.path) ?? earlier.get(step?.previousPath ?? '');
    const isAlike =
      old !== undefined && !lacksPatch(file) && !hasUnknownMode(file) && describeEdit(old) === describeEdit(file);
    if (isAlike && (!hasPlaces(file) || isIdentical(toPlacement(old), toPlacement(file)))) return [];
    const isOwn = step !== undefined && !lacksPatch(file) && !file.isMarked && isOwnStep(step, old, file);
    return [{ file, old, isAlike, own: isOwn ? step : undefined }];
  });
  // Comparing places costs requests, so it is done only where it decides what is read.
  const pairs = candidates.flatMap(({ file, old, isAlike, own }) =>
    old && hasPlaces(file) && (isAlike || (own === undefined && sharesHunk(old, file))) ? [{ file, old }] : [],
  );
  const versions = { before: pairs.map(({ old }) => old), now: pairs.map(({ file }) => file) };
  const matches = pairs.length === 0 ? [] : await comparePlaces(versions);
  const changed = candidates.flatMap(({ file, old, isAlike, own }): PagedFile[] => {
    const isKnown = matches[versions.now.indexOf(file)];
    return isAlike && isKnown?.every(Boolean) ? [] : [own ?? withNewParts(file, old, isKnown)];
  });
  const renamed = new Set(
    [...now, ...pushed].flatMap(({ path, status, previousPath }) =>
      status === 'renamed' && current.has(path) ? [previousPath] : [],
    ),
  );
  const reverted = before
    .filter(({ path }) => !current.has(path) && !renamed.has(path))
    .map((old): PagedFile => {
      const step = steps.get(old.path);
      const isShown = step !== undefined && isOwnStep(step, old, undefined);
      return {
        ...(isShown ? step : { path: old.path, status: 'other', additions: 0, deletions: 0 }),
        ...(old.isNamed && { isNamed: true }),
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
  const [oldBaseMode, newBaseMode] = [(old ?? step).previousMode, now ? now.previousMode : step.mode];
  if (lacksPatch(step) || oldBaseMode !== newBaseMode) return false;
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

/** Keeps the hunks that are new or have moved. If there are none, the model needs the remaining ones. */
function withNewParts(file: ChangedFile, old: ChangedFile | undefined, isKnown: readonly boolean[] = []): PagedFile {
  const hunks = listHunks(file).filter((_, i) => !isKnown[i]);
  const isComparable = (each: ChangedFile) => each.status !== 'removed' && !hasUnknownMode(each);
  const hasNewMode = old !== undefined && old.mode !== file.mode && [old, file].every(isComparable);
  return {
    ...file,
    ...(hunks.length > 0 && isKnown.includes(true) && { patch: hunks.join('\n') }),
    ...(hasNewMode && { reviewedMode: formatMode(old.mode) }),
  };
}

/** What a change does to a file, without what the base may change: line numbers, and an untouched executable bit. */
export function describeEdit(file: GatedFile): string {
  const { path, previousPath, status, mode, previousMode, isBinary, keysDigest = [] } = file;
  const modes = mode === previousMode && mode !== 'unknown' && !isPointer(mode) ? [] : [previousMode, mode];
  // A new value of a key leaves a masked patch as it was, and the fixed rules must check it.
  const digests = digestHunks(file).concat(keysDigest);
  return JSON.stringify([path, previousPath, status, modes, isBinary, lacksPatch(file), digests]);
}

/** Whether a reviewer reads hunks of this file that could also be elsewhere in it. */
export function hasPlaces(file: ChangedFile): boolean {
  const { status, patch, mode, previousMode } = file;
  const isWhole = status === 'added' || status === 'removed' || isPointer(mode) || isPointer(previousMode);
  return patch !== undefined && !isWhole && findSkipReason(file) === undefined;
}

function sharesHunk(old: ChangedFile, now: ChangedFile): boolean {
  return !new Set(digestHunks(old)).isDisjointFrom(new Set(digestHunks(now)));
}

function digestHunks(file: ChangedFile): string[] {
  return toPlacement(file).hunks.map(({ digest }) => digest);
}
