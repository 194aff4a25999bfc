import { copyFile, stat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import type { Checkout, CheckoutCall } from './checkout.ts';
import { findSkippedPaths, type SkippedPaths } from './skipped-paths.ts';

/** The same files always give the same commit. */
const COMMIT_ENV = Object.fromEntries(
  ['AUTHOR', 'COMMITTER'].flatMap((who) => [
    [`GIT_${who}_NAME`, 'mindmesh'],
    [`GIT_${who}_EMAIL`, 'mindmesh@localhost'],
    [`GIT_${who}_DATE`, '2000-01-01T00:00:00Z'],
  ]),
);

const SUBMODULE_MODE = '160000';

export interface Snapshot {
  readonly sha: string;
  readonly skipped?: SkippedPaths;
  /** Submodules with changes that the commit does not contain. */
  readonly submodules: readonly string[];
}

/** Commits the index, which must have no unmerged paths, to the scratch repository. */
export async function commitIndex(checkout: Checkout, parent: string): Promise<Snapshot> {
  const call = await copyIndex(checkout);
  return { sha: await commitCopy(checkout, call, parent), submodules: [] };
}

/**
 * Commits the working tree to the scratch repository.
 * @param privateDir its untracked files are skipped
 */
export async function commitWorkingTree(checkout: Checkout, parent: string, privateDir?: string): Promise<Snapshot> {
  const call = await copyIndex(checkout);
  const { paths: modified, submodules } = await listDifferences(checkout, ['diff-files'], call);
  const skipped = await findSkippedPaths(checkout, call, modified, privateDir);
  const excluded = Object.values(skipped).flatMap((paths) => paths.map((path: string) => `:(exclude,literal)${path}`));
  const isSparse = (await checkout.query(['config', '--bool', 'core.sparseCheckout'])) === 'true';
  const paths = [...(isSparse ? ['--sparse'] : []), '--pathspec-from-file=-', '--pathspec-file-nul'];
  await checkout.run(['add', '--all', ...paths], { ...call, input: ['.', ...excluded].join('\0') });
  return { sha: await commitCopy(checkout, call, parent), skipped, submodules };
}

/** Returns the paths that one of git's `diff-*` commands lists, and the submodules among them. */
export async function listDifferences(
  checkout: Checkout,
  [command, ...operands]: readonly [string, ...string[]],
  call?: CheckoutCall,
): Promise<{ readonly paths: readonly string[]; readonly submodules: readonly string[] }> {
  const raw = await checkout.run([command, '-r', '-z', '--raw', '--ignore-submodules=none', ...operands], call);
  const rows = [...raw.matchAll(/:\d+ (\d+) [^\0]+\0([^\0]+)\0/g)].map(([, mode, path = '']) => ({ mode, path }));
  const submodules = rows.filter(({ mode }) => mode === SUBMODULE_MODE);
  return { paths: [...new Set(rows.map(({ path }) => path))], submodules: submodules.map(({ path }) => path) };
}

/** Returns a commit without files, as the parent of a first commit. */
export async function commitEmptyTree(checkout: Checkout): Promise<string> {
  return commitTree(checkout, (await checkout.run(['mktree'])).trim(), []);
}

export async function commitTree(checkout: Checkout, tree: string, parents: readonly string[]): Promise<string> {
  const options = ['--no-gpg-sign', '-m', 'Uncommitted changes', ...parents.flatMap((parent) => ['-p', parent])];
  return (await checkout.run(['commit-tree', ...options, tree], { env: COMMIT_ENV })).trim();
}

/** Returns the options with which git uses the copy. Even `write-tree` writes to the index. */
async function copyIndex(checkout: Checkout): Promise<CheckoutCall> {
  const copy = join(checkout.scratch.home, 'index');
  const index = await stat(checkout.indexFile).catch(() => undefined);
  if (index !== undefined) {
    await copyFile(checkout.indexFile, copy);
    // Git compares the content of files that are as new as the index, so a newer copy would hide their changes.
    await utimes(copy, index.atime, Math.floor(index.mtimeMs / 1_000));
  }
  return { env: { GIT_INDEX_FILE: copy } };
}

async function commitCopy(checkout: Checkout, call: CheckoutCall, parent: string): Promise<string> {
  return commitTree(checkout, (await checkout.run(['write-tree'], call)).trim(), [parent]);
}
