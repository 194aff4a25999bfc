import type { GitObjects, TreeEntry } from './git-objects.ts';

export type RevertResult =
  | { readonly entries: readonly TreeEntry[] }
  /** The commit cannot be reverted file by file. */
  | { readonly problem: string; readonly fix: string };

/**
 * Returns the changes that revert a commit on top of `parent`: each file as it was in the commit's first parent. A file
 * that has changed again since is not overwritten; a person has to merge it.
 */
export async function buildRevertEntries(git: GitObjects, commit: string, parent: string): Promise<RevertResult> {
  const fix = `Revert the commit ${commit} manually.`;
  const [before] = (await git.commit(commit)).parents;
  if (before === undefined) return { problem: `${commit} is the root commit`, fix };
  // Sequentially: a clone cannot run two fetches at once.
  const filesBefore = await readCommitFiles(git, before.sha);
  const filesAfter = await readCommitFiles(git, commit);
  const filesNow = await readCommitFiles(git, parent);
  if (filesBefore === undefined || filesAfter === undefined || filesNow === undefined) {
    return { problem: 'the repository has too many files for the forge to list', fix };
  }
  const entries: TreeEntry[] = [];
  for (const path of new Set([...filesBefore.keys(), ...filesAfter.keys()])) {
    const [original, changed, current] = [filesBefore.get(path), filesAfter.get(path), filesNow.get(path)];
    if (isSameEntry(original, changed) || isSameEntry(original, current)) continue;
    if (!isSameEntry(changed, current)) return { problem: `${path} was modified by a later commit`, fix };
    // At least one of them exists, or they would be the same.
    const { mode, type } = original ?? changed ?? { mode: '100644', type: 'blob' };
    entries.push({ path, mode, type, sha: original?.sha ?? null });
  }
  return entries.length > 0
    ? { entries }
    : { problem: 'the changes of the commit are already reverted', fix: 'No action is needed.' };
}

async function readCommitFiles(git: GitObjects, sha: string) {
  return git.files((await git.commit(sha)).tree.sha);
}

function isSameEntry(a: TreeEntry | undefined, b: TreeEntry | undefined): boolean {
  return a?.sha === b?.sha && a?.mode === b?.mode;
}
