import { omitUndefined } from '#lib/omit-undefined.ts';
import { isPointer } from '#protocols/repositories/file-mode.ts';
import type { ChangedFile, CompareQuery, Listing } from '#roles/ports/forge/forge.ts';
import type { Tree } from '#roles/ports/forge/trees.ts';
import { ifDiffAvailable } from './api-diffs.ts';
import type { GitHubTrees } from './trees.ts';

// GitHub's lists of changed files have no modes, so they are looked up in the trees of both commits.

/** True for a file without counted lines, of which perhaps only the name or mode changed. */
export function mayBeUnchanged({ isOmitted, status, additions, deletions }: ChangedFile): boolean {
  return isOmitted === true && additions + deletions === 0 && status !== 'added' && status !== 'removed';
}

/**
 * Adds modes, and clears `isOmitted` on files whose content is the same in both commits.
 * @param query `base` is the commit that the patches start from, if that is known
 */
export async function addModes(
  trees: GitHubTrees,
  { repository, base, head, needsModes }: Omit<CompareQuery, 'base'> & { readonly base: string | undefined },
  { items, cut }: Listing<ChangedFile>,
  signal: AbortSignal,
): Promise<Listing<ChangedFile>> {
  const isWanted = (file: ChangedFile) => needsModes || mayBeUnchanged(file);
  const read = (ref: string | undefined, missing: ChangedFile['status']) =>
    ref !== undefined && items.some((file) => isWanted(file) && file.status !== missing)
      ? ifDiffAvailable(trees.read(repository, ref, signal))
      : undefined;
  const [before, after] = await Promise.all([read(base, 'added'), read(head, 'removed')]);
  return { items: items.map((file) => (isWanted(file) ? lookUp(file, before, after) : file)), cut };
}

function lookUp(file: ChangedFile, before: Tree | undefined, after: Tree | undefined): ChangedFile {
  const find = (tree: Tree | undefined, path: string) =>
    tree?.entries.get(path) ?? ({ hash: undefined, mode: 'unknown' } as const);
  const old = file.status === 'added' ? undefined : find(before, file.previousPath ?? file.path);
  const now = file.status === 'removed' ? undefined : find(after, file.path);
  const described = withModes(file, { mode: now?.mode, previousMode: old?.mode });
  const { isOmitted: _isOmitted, isBinary, ...bare } = described;
  const isSame = now?.hash !== undefined && now.hash === old?.hash && isPointer(now.mode) === isPointer(old.mode);
  if (isSame && (mayBeUnchanged(file) || (isBinary && now.mode !== old.mode))) return bare;
  return isBinary && isPointer(now?.mode) ? { ...bare, isOmitted: true } : described;
}

export function withModes(
  { mode: _mode, previousMode: _previousMode, ...file }: ChangedFile,
  { mode, previousMode }: Pick<ChangedFile, 'mode' | 'previousMode'>,
): ChangedFile {
  return { ...file, ...omitUndefined({ mode, previousMode }) };
}
