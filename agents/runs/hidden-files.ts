import { plural } from '#lib/plural.ts';
import { MeshError } from '#protocols/errors.ts';
import { readRepositorySettings } from '#protocols/repositories/read-repository-settings.ts';
import { decodeText } from '#protocols/settings/text.ts';
import type { CloneCheck, CloneNeeds } from '#protocols/work/clone-check.ts';
import type { FileTree } from '#roles/ports/code/workspace.ts';
import type { SealedForge } from '../context/gate/forge-methods.ts';
import { bypassGate } from '../context/gate/gate-forge.ts';
import { listAllPaths } from '../context/gate/list-paths.ts';
import { type ReviewSettingsSource, requireReviewedPaths } from '../context/settings/repository-settings.ts';
import { unlessRefused } from '../context/task/unless-refused.ts';
import { loadExclusions, toExclusions } from '../repository/testing/hidden-files.ts';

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
  const refs = [branch];
  for (const each of new Set(branches))
    if (each !== branch && (await unlessRefused(forge?.tip({ repository, branch: each }, signal), signal)))
      refs.push(each);
  for (const ref of refs) {
    const tree = forge && (await listTree({ repository, ref }, forge, signal));
    if (tree === undefined) {
      const problem =
        'the forge does not list all its files, so that setting must repeat each excluded pattern of `reviews.paths`';
      throw new MeshError('run-refused', { repository, problem });
    }
    refuseHidden(repository, await exclusions.selectHidden(tree));
  }
}

/**
 * Applies the same rule to the clone of a job, whose credential may see a repository that the node's does not. The
 * exclusions of the organisation were checked when the run was requested.
 * @throws MeshError `run-refused`, `exclusions-unknown`
 */
export async function checkClone({ repository, settings, paths, files }: CloneCheck): Promise<CloneNeeds> {
  const decode = (content: string) => decodeText(Buffer.from(content, 'base64'));
  const read = readRepositorySettings(decode(settings.content), settings.path);
  requireReviewedPaths(read, repository);
  const exclusions = toExclusions(read.layers ?? []);
  if (exclusions === undefined) return {};
  if (paths === undefined) return { needs: 'paths' };
  const sent = new Map(files.map(({ path, content }) => [path, content]));
  const needs: string[] = [];
  const readSent = async (wanted: readonly string[]) => {
    const texts = new Map<string, string>();
    for (const path of wanted.slice(0, MAX_MARK_READS)) {
      const content = sent.get(path);
      if (content === undefined) needs.push(path);
      else texts.set(path, decode(content));
    }
    return texts;
  };
  const hidden = await exclusions.selectHidden({ paths, read: readSent });
  if (needs.length > 0) return { needs };
  refuseHidden(repository, hidden);
  return {};
}

function refuseHidden(repository: string, hidden: readonly string[]): void {
  if (hidden.length === 0) return;
  const problem = `\`reviews.paths\` excludes ${plural(hidden.length, 'file')}, such as ${hidden[0]}`;
  throw new MeshError('run-refused', { repository, problem });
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
