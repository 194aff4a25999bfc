import type { GitObjects, TreeEntry } from './git-objects.ts';
import { MANUAL_FIX, mergeRevert, type RevertResult } from './merge-revert.ts';

/**
 * Returns the changes that revert `before..commit` on top of `parent`: each file as it was in `before`. If a later commit
 * touched one of them, git merges the revert in a clone.
 */
export async function buildRevertEntries(
  git: GitObjects,
  { commit, parent, ...range }: { readonly commit: string; readonly before?: string; readonly parent: string },
): Promise<RevertResult> {
  // compat: 0.5.0 stored reverts without `before`.
  const before = range.before ?? (await git.commit(commit)).parents[0]?.sha;
  if (before === undefined) return { problem: `${commit} is the root commit`, fix: MANUAL_FIX };
  // Sequentially: a clone cannot run two fetches at once.
  const filesBefore = await readCommitFiles(git, before);
  const filesAfter = await readCommitFiles(git, commit);
  const filesNow = await readCommitFiles(git, parent);
  if (filesBefore === undefined || filesAfter === undefined || filesNow === undefined) {
    return { problem: 'the repository has too many files for the forge to list', fix: MANUAL_FIX };
  }
  const laterFiles = [...filesNow.values()].filter(({ path }) => !filesAfter.has(path) && !filesBefore.has(path));
  const laterDirectories = new Set(laterFiles.flatMap(({ path }) => listDirectories(path)));
  const isLaterFile = (path: string) => filesNow.has(path) && !filesAfter.has(path);
  const paths = [...new Set([...filesBefore.keys(), ...filesAfter.keys()])].filter(
    (path) => !isSameEntry(filesBefore.get(path), filesAfter.get(path)),
  );
  // A restored file would silently replace a later directory, or its directory a later file.
  const isTouched = paths.some(
    (path) =>
      !isSameEntry(filesAfter.get(path), filesNow.get(path)) ||
      laterDirectories.has(path) ||
      listDirectories(path).some(isLaterFile),
  );
  if (!isTouched) return toResult(paths.flatMap((path) => filesBefore.get(path) ?? toDeletion(filesAfter.get(path))));
  const stored = new Set([...filesBefore.values(), ...filesNow.values()].map(({ sha }) => sha));
  const merged = await git.withClone((clone) => mergeRevert(clone, { before, commit, parent }, stored));
  return 'problem' in merged ? merged : toResult(merged.entries);
}

function toDeletion(entry: TreeEntry | undefined): readonly TreeEntry[] {
  return entry === undefined ? [] : [{ ...entry, sha: null }];
}

function toResult(changes: readonly TreeEntry[]): RevertResult {
  // Deletions come first, because a restored file may take the place of a directory.
  const entries = changes.toSorted((a, b) => Number(b.sha === null) - Number(a.sha === null));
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
