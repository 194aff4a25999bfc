import { lstat, readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { readSettingsFile } from '#agents/context/settings/repository-settings.ts';
import type { ParsedRepositorySettings } from '#protocols/repositories/read-repository-settings.ts';
import { DEFAULT_REPOSITORY_SETTINGS } from '#protocols/repositories/repository-settings.ts';
import type { ReviewLayer } from '#protocols/repositories/review-defaults.ts';
import type { CommitRange, ForgeFile } from '#roles/ports/forge/forge.ts';
import { decodeFile, toLinkFile, UNREADABLE_FILE } from '../../../adapters/forges/shared/file-content.ts';
import { toExclusionLayers } from '../exclusions.ts';
import type { Checkout } from './checkout.ts';
import { MAX_FILE_BYTES, readCommitFile } from './checkout-forge.ts';

/** Reads `.mindmesh.yaml` of a commit, or without one, of the working tree. */
export async function readSettings(checkout: Checkout, sha: string | undefined): Promise<ParsedRepositorySettings> {
  const file = (path: string) =>
    sha === undefined ? readWorkingFile(join(checkout.root, path)) : readCommitFile(checkout, sha, path);
  const found = await readSettingsFile(file);
  return found?.read ?? { settings: DEFAULT_REPOSITORY_SETTINGS, problems: [] };
}

/**
 * Returns the exclusions of the working tree and of the remote's default branch that the base does not have. Those that
 * the change itself adds are omitted: they withhold files too, but make the review partial.
 * @throws MeshError `exclusions-unknown`
 */
export async function loadLocalExclusions(
  checkout: Checkout,
  { baseTip, base, head }: CommitRange & { readonly baseTip: string },
): Promise<ReviewLayer[]> {
  const read = (sha?: string) => readSettings(checkout, sha);
  const [applied, working] = await Promise.all([read(baseTip), read()]);
  // The review reports that itself, and reads nothing.
  if (applied.lacksExclusions) return [];
  const listPaths = async (sha: string) => (await read(sha)).settings.reviews.paths;
  const known = applied.settings.reviews.paths;
  const [before, after] =
    working.settings.reviews.paths.length === 0 ? [[], []] : [await listPaths(base), await listPaths(head)];
  const remote = await checkout.findCommit('refs/remotes/origin/HEAD');
  const ofRemote = remote === undefined || remote === baseTip ? undefined : await read(remote);
  return [
    ...(ofRemote ? toExclusionLayers(ofRemote, 'origin/HEAD', known) : []),
    ...toExclusionLayers(working, 'the working tree', [...known, ...after.filter((each) => !before.includes(each))]),
  ];
}

async function readWorkingFile(path: string): Promise<ForgeFile | undefined> {
  const stats = await lstat(path).catch(() => undefined);
  if (stats?.isSymbolicLink()) return toLinkFile(await readlink(path));
  if (!stats?.isFile()) return undefined;
  return stats.size > MAX_FILE_BYTES ? UNREADABLE_FILE : readFile(path).then(decodeFile, () => UNREADABLE_FILE);
}
