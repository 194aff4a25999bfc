import { lstat, readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { fetchSettingsFile } from '#agents/context/settings/repository-settings.ts';
import type { ParsedRepositorySettings } from '#protocols/repositories/read-repository-settings.ts';
import { DEFAULT_REPOSITORY_SETTINGS } from '#protocols/repositories/repository-settings.ts';
import type { ForgeFile } from '#roles/ports/forge/forge.ts';
import { decodeFile, toLinkFile, UNREADABLE_FILE } from '../../../adapters/forges/shared/file-content.ts';
import type { Checkout } from './checkout.ts';
import { MAX_FILE_BYTES, readCommitFile } from './checkout-forge.ts';

/** Reads `.mindmesh.yaml` of a commit, or without one, of the working tree. */
export async function readSettings(
  checkout: Checkout,
  sha: string | undefined,
  signal: AbortSignal,
): Promise<ParsedRepositorySettings> {
  const file = ({ path }: { readonly path: string }) =>
    sha === undefined ? readWorkingFile(join(checkout.root, path)) : readCommitFile(checkout, sha, path);
  const found = await fetchSettingsFile({ repository: '', forge: { file }, signal }, sha ?? '');
  return found?.read ?? { settings: DEFAULT_REPOSITORY_SETTINGS, problems: [] };
}

/** A change must not exclude itself from its review, but its author may expect that. */
export async function describeIgnoredPaths(
  checkout: Checkout,
  base: { readonly ref: string; readonly sha: string },
  signal: AbortSignal,
): Promise<string | undefined> {
  const { paths } = (await readSettings(checkout, undefined, signal)).settings.reviews;
  if (paths.length === 0) return undefined;
  const applied = (await readSettings(checkout, base.sha, signal)).settings.reviews.paths;
  const ignored = paths.filter((pattern) => !applied.includes(pattern));
  if (ignored.length === 0) return undefined;
  // The base may be a past commit or a remote branch. A branch that starts there gives the same diff.
  const fix =
    base.ref === 'HEAD'
      ? 'commit the patterns first'
      : `commit the patterns to a branch that starts at ${base.ref}, and pass that branch to --base`;
  return `Warning: reviews.paths is read from ${base.ref}, so these patterns of your .mindmesh.yaml do not apply yet: ${ignored.join(', ')}. To keep files from the model, ${fix}.`;
}

async function readWorkingFile(path: string): Promise<ForgeFile | undefined> {
  const stats = await lstat(path).catch(() => undefined);
  if (stats?.isSymbolicLink()) return toLinkFile(await readlink(path));
  if (!stats?.isFile()) return undefined;
  return stats.size > MAX_FILE_BYTES ? UNREADABLE_FILE : readFile(path).then(decodeFile, () => UNREADABLE_FILE);
}
