import { plural } from '#lib/plural.ts';
import { MeshError } from '#protocols/errors.ts';
import type { FileTree } from '#roles/ports/code/workspace.ts';
import type { SealedForge } from '../context/gate/forge-methods.ts';
import { bypassGate } from '../context/gate/gate-forge.ts';
import { listAllPaths } from '../context/gate/list-paths.ts';
import type { ReviewSettingsSource } from '../context/settings/repository-settings.ts';
import { unlessRefused } from '../context/task/unless-refused.ts';
import { loadExclusions } from '../repository/testing/hidden-files.ts';

/** Each costs a request to the forge. */
export const MAX_MARK_READS = 200;

/**
 * Refuses a coding agent for a repository in which a sandbox would hide a file. The agent holds a credential for the
 * whole repository, so it cannot be kept from one.
 * @param branches those that the agent works with, besides the default branch; they need not exist
 * @throws MeshError `run-refused`, `exclusions-unknown`, or while the forge is unavailable
 */
export async function requireNothingHidden(source: ReviewSettingsSource, branches: readonly string[]): Promise<void> {
  const { repository, branch = 'HEAD', forge, signal } = source;
  const exclusions = await loadExclusions(source);
  if (exclusions === undefined) return;
  const refuse = (problem: string) => new MeshError('run-refused', { repository, problem });
  const refs = [branch];
  for (const each of new Set(branches))
    if (each !== branch && (await unlessRefused(forge?.tip({ repository, branch: each }, signal), signal)))
      refs.push(each);
  for (const ref of refs) {
    const tree = forge && (await listTree({ repository, ref }, forge, signal));
    if (tree === undefined)
      throw refuse(
        'the forge does not list all its files, so that setting must repeat each excluded pattern of `reviews.paths`',
      );
    const hidden = await exclusions.selectHidden(tree);
    if (hidden.length > 0)
      throw refuse(`\`reviews.paths\` excludes ${plural(hidden.length, 'file')}, such as ${hidden[0]}`);
  }
}

async function listTree(
  at: { readonly repository: string; readonly ref: string },
  forge: SealedForge,
  signal: AbortSignal,
): Promise<FileTree | undefined> {
  const listing = await unlessRefused(listAllPaths(at, forge, signal), signal);
  if (listing?.cut !== false) return undefined;
  const read = async (paths: readonly string[]) => {
    const texts = new Map<string, string>();
    for (const path of paths.slice(0, MAX_MARK_READS)) {
      const file = await unlessRefused(bypassGate(forge).file({ ...at, path }, signal), signal);
      if (file !== undefined) texts.set(path, file.text);
    }
    return texts;
  };
  return { paths: listing.items, read };
}
