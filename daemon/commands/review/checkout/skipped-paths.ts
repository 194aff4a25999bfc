import { accessSync, constants, lstatSync } from 'node:fs';
import { join, sep } from 'node:path';
import { findPackageDirectory } from '#roles/text/diff/rank.ts';
import { isKeyFile } from '#roles/text/secrets/key-files.ts';
import { isResultFile } from '../reuse/result-directory.ts';
import type { Checkout, CheckoutCall } from './checkout.ts';

/** Larger untracked files are usually data that is not ignored yet. Copying them would delay the review. */
export const MAX_UNTRACKED_BYTES = 8 * 2 ** 20;
/** A node without a configuration keeps its keys there. */
const DEFAULT_DATA_DIR = /(^|\/)\.mindmesh\//;

/** Captures a virtualenv or a conda environment, which may have any name. */
const ENVIRONMENT_MARKER = /^(.+\/)(?:pyvenv\.cfg|conda-meta\/history)$/;
/** Git reports such a directory only in a warning. */
const UNREADABLE_DIRECTORY = /^warning: could not open directory '(.+)': /gm;

/** Paths of the working tree that a review omits, by reason. Directories end with a slash. */
export interface SkippedPaths {
  readonly packages: readonly string[];
  readonly unreadable: readonly string[];
  /** Large files, nested repositories, the data of a node, and saved reviews. */
  readonly data: readonly string[];
  readonly secrets: readonly string[];
}

/**
 * Tracked files are skipped only if they are unreadable.
 * @param modified tracked files that may differ from the index
 * @param privateDir its untracked files are skipped
 */
export async function findSkippedPaths(
  checkout: Checkout,
  call: CheckoutCall,
  modified: readonly string[],
  privateDir: string | undefined,
): Promise<SkippedPaths> {
  const { stdout, stderr } = await checkout.runForOutcome(['ls-files', '-z', '--others', '--exclude-standard'], call);
  let untracked = stdout.toString().split('\0').slice(0, -1);
  const take = (isSkipped: (path: string) => boolean) => {
    const { taken = [], kept = [] } = Object.groupBy(untracked, (path) => (isSkipped(path) ? 'taken' : 'kept'));
    untracked = kept;
    return taken;
  };
  const packages = await findPackageDirectories(checkout, call, untracked);
  take((path) => packages.some((directory) => path.startsWith(directory)));
  const toFile = (path: string) => join(checkout.root, path);
  const isUnreadable = (path: string) => isDenied(toFile(path));
  const directories = [...stderr.matchAll(UNREADABLE_DIRECTORY)].map(([, path = '']) => path);
  const unreadable = [...modified.filter(isUnreadable), ...take(isUnreadable), ...directories];
  const isLarge = (path: string) =>
    (lstatSync(toFile(path), { throwIfNoEntry: false })?.size ?? 0) > MAX_UNTRACKED_BYTES;
  const isPrivate = (path: string) =>
    DEFAULT_DATA_DIR.test(path) || (privateDir !== undefined && toFile(path).startsWith(`${privateDir}${sep}`));
  const data = take((path) => path.endsWith('/') || isPrivate(path) || isResultFile(path) || isLarge(path));
  return { packages, unreadable, data, secrets: take(isKeyFile) };
}

/** Returns the outermost directories of installed packages. One that has tracked files may also hold new sources. */
async function findPackageDirectories(
  checkout: Checkout,
  call: CheckoutCall,
  untracked: readonly string[],
): Promise<string[]> {
  const found = new Set(
    untracked.flatMap((path) => ENVIRONMENT_MARKER.exec(path)?.[1] ?? findPackageDirectory(path) ?? []),
  );
  if (found.size === 0) return [];
  const tracked = `\0${await checkout.run(['ls-files', '-z'], call)}`;
  const directories = [...found].filter((directory) => !tracked.includes(`\0${directory}`));
  return directories.filter((inner) => !directories.some((outer) => outer !== inner && inner.startsWith(outer)));
}

function isDenied(file: string): boolean {
  try {
    // Git stores a link without following it.
    if (!lstatSync(file).isSymbolicLink()) accessSync(file, constants.R_OK);
    return false;
  } catch (error) {
    return error instanceof Error && 'code' in error && (error.code === 'EACCES' || error.code === 'EPERM');
  }
}
