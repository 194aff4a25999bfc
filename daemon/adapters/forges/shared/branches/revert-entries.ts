import type { GitObjects, TreeEntry } from './git-objects.ts';

export type RevertResult =
  | { readonly entries: readonly TreeEntry[] }
  /** The commit cannot be reverted file by file. */
  | { readonly problem: string; readonly fix: string };

/**
 * Returns the changes that revert `before..commit` on top of `parent`: each file as it was in `before`. A file that has
 * changed again since is not overwritten; a person has to merge it.
 */
export async function buildRevertEntries(
  git: GitObjects,
  { commit, parent, ...range }: { readonly commit: string; readonly before?: string; readonly parent: string },
): Promise<RevertResult> {
  const fix = 'Revert it manually.';
  // compat: 0.5.0 stored reverts without `before`.
  const before = range.before ?? (await git.commit(commit)).parents[0]?.sha;
  if (before === undefined) return { problem: `${commit} is the root commit`, fix };
  // Sequentially: a clone cannot run two fetches at once.
  const filesBefore = await readCommitFiles(git, before);
  const filesAfter = await readCommitFiles(git, commit);
  const filesNow = await readCommitFiles(git, parent);
  if (filesBefore === undefined || filesAfter === undefined || filesNow === undefined) {
    return { problem: 'the repository has too many files for the forge to list', fix };
  }
  const laterFiles = [...filesNow.values()].filter(({ path }) => !filesAfter.has(path) && !filesBefore.has(path));
  const laterContents = new Set(laterFiles.map(({ sha }) => sha));
  const laterDirectories = new Set(laterFiles.flatMap(({ path }) => listDirectories(path)));
  const isLaterFile = (path: string) => filesNow.has(path) && !filesAfter.has(path);
  const entries: TreeEntry[] = [];
  for (const path of new Set([...filesBefore.keys(), ...filesAfter.keys()])) {
    const [original, changed, current] = [filesBefore.get(path), filesAfter.get(path), filesNow.get(path)];
    if (isSameEntry(original, changed)) continue;
    if (current === undefined && changed !== undefined && laterContents.has(changed.sha))
      return { problem: `${path} was moved by a later commit`, fix };
    if (isSameEntry(original, current)) continue;
    // Git would silently replace a directory with the restored file, or a file with its directory.
    if (laterDirectories.has(path) || listDirectories(path).some(isLaterFile))
      return { problem: `a later commit put other files in the place of ${path}`, fix };
    if (!isSameEntry(changed, current)) return { problem: `${path} was modified by a later commit`, fix };
    // At least one of them exists, or they would be the same.
    const { mode, type } = original ?? changed ?? { mode: '100644', type: 'blob' };
    entries.push({ path, mode, type, sha: original?.sha ?? null });
  }
  // Deletions come first, because a restored file may take the place of a directory.
  entries.sort((a, b) => Number(b.sha === null) - Number(a.sha === null));
  return entries.length > 0 ? { entries } : { problem: 'it is already reverted', fix: 'No action is needed.' };
}

/** Returns `a` and `a/b` for `a/b/c`. */
function listDirectories(path: string): readonly string[] {
  return [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index));
}

async function readCommitFiles(git: GitObjects, sha: string) {
  return git.files((await git.commit(sha)).tree.sha);
}

function isSameEntry(a: TreeEntry | undefined, b: TreeEntry | undefined): boolean {
  return a?.sha === b?.sha && a?.mode === b?.mode;
}
