import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sumBy } from '#lib/sum.ts';
import { MeshError } from '#protocols/errors.ts';
import { type FileMode, isPointer, parseGitMode } from '#protocols/repositories/file-mode.ts';
import type { Git, GitCredential } from './git.ts';
import type { WorkspaceBounds } from './workspace-bounds.ts';

export interface CloneSource {
  readonly repository: string;
  readonly url: string;
  /** `refs/heads/…`, or `HEAD` for the default branch. */
  readonly ref: string;
  readonly credential: GitCredential | undefined;
}

export const SHALLOW_FETCH = ['--quiet', '--depth=1', '--no-tags', '--no-recurse-submodules'];
const BASE_REF = 'refs/mindmesh/base';
/** `MODE TYPE HASH SIZE TAB PATH NUL`. The size of a submodule is `-`. */
const TREE_ENTRY = /(?<=^|\0)(\d+) \w+ (\w+) +(?:(\d+)|-)\t([^\0]+)/g;

/**
 * Checks out the current files of a branch, without history, into a repository created by `git init`. After an earlier
 * checkout, only changes are fetched. Returns the commit.
 * @throws MeshError `git-failed`, `workspace-full`
 */
export async function checkOut(
  source: CloneSource,
  git: Git,
  bounds: WorkspaceBounds,
  signal: AbortSignal,
): Promise<string> {
  const { repository, url, ref, credential } = source;
  await git.run(['fetch', ...SHALLOW_FETCH, url, `+${ref}:${BASE_REF}`], { credential, signal });
  const sha = (await git.run(['rev-parse', `${BASE_REF}^{commit}`], { signal })).trim();
  await listWithinBounds(repository, { git, sha }, bounds);
  await git.run(['read-tree', '--reset', '-u', sha], { signal });
  return sha;
}

/**
 * Creates a repository that borrows the objects of a local one, and checks out a commit.
 * @throws MeshError `git-failed`, `workspace-full`
 */
export async function checkOutLocally(
  { repository, objectsDir, sha }: { readonly repository: string; readonly objectsDir: string; readonly sha: string },
  { git, gitDir }: { readonly git: Git; readonly gitDir: string },
  bounds: WorkspaceBounds,
  signal: AbortSignal,
): Promise<void> {
  await git.run(['init', '--quiet', `--object-format=${sha.length === 64 ? 'sha256' : 'sha1'}`], { signal });
  await writeFile(join(gitDir, 'objects/info/alternates'), `${objectsDir}\n`);
  await listWithinBounds(repository, { git, sha }, bounds);
  await git.run(['read-tree', '--reset', '-u', sha], { signal });
}

/**
 * Returns the files of a commit, with links and submodules.
 * @throws MeshError `workspace-full` if a commit has too many files or bytes
 */
export async function listWithinBounds(
  repository: string,
  { git, sha }: { readonly git: Git; readonly sha: string },
  { files, treeBytes }: WorkspaceBounds,
): Promise<readonly TreeFile[]> {
  const entries = await listEntries(sha, git, []);
  const bytes = sumBy(entries, (entry) => entry.bytes);
  if (entries.length <= files && bytes <= treeBytes) return entries;
  const problem = `${entries.length} files with ${bytes} bytes (the limits are ${files} files and ${treeBytes} bytes)`;
  throw new MeshError(
    'workspace-full',
    { repository, problem },
    { fix: 'Make the change manually: the repository is too large, and these limits are not configurable.' },
  );
}

export interface TreeFile {
  readonly path: string;
  readonly hash: string;
  readonly bytes: number;
  readonly executable: boolean;
  readonly mode?: FileMode;
}

/** Returns the files of a commit, or those at or below `paths`, without links and submodules. */
export async function listCommitFiles(
  sha: string,
  git: Git,
  paths: readonly string[] = [],
): Promise<readonly TreeFile[]> {
  return (await listEntries(sha, git, paths)).filter(({ mode }) => !isPointer(mode));
}

async function listEntries(sha: string, git: Git, paths: readonly string[]): Promise<readonly TreeFile[]> {
  const output = await git.run(['ls-tree', '-r', '-l', '-z', sha, '--', ...paths]);
  return Array.from(output.matchAll(TREE_ENTRY), ([, mode = '', hash = '', bytes = 0, path = '']) => ({
    path,
    hash,
    bytes: Number(bytes),
    executable: mode === '100755',
    mode: parseGitMode(mode),
  }));
}
