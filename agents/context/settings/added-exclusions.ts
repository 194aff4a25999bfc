import { ignoreError } from '#lib/ignore-error.ts';
import { REPOSITORY_SETTINGS_FILES } from '#protocols/repositories/repository-settings.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { bypassGate } from '../gate/gate-forge.ts';
import { changesSettings, fetchSettingsFile, type SettingsFile, type SettingsSource } from './repository-settings.ts';

/** A pull request or a push. */
export interface ChangeAtHead {
  /** Absent for a push. */
  readonly number?: number;
  readonly head: string;
  readonly base?: string;
}

type SourceWithForge = SettingsSource & Required<Pick<SettingsSource, 'forge'>>;

/**
 * Returns the exclusions that the change adds or that its base commit has, unless they are known. They keep files from
 * models, because their authors expect that, and the forge may still serve an older state of the default branch. They
 * excuse no file from the check.
 * @param known `reviews.paths` of the default branch and the organisation
 * @throws MeshError of the forge
 */
export async function loadAddedExclusions(
  change: ChangeAtHead,
  known: readonly string[],
  source: SettingsSource,
): Promise<readonly string[]> {
  const { forge } = source;
  if (forge === undefined) return [];
  const listUnknown = (file: SettingsFile | undefined) => listExclusions(file).filter((each) => !known.includes(each));
  const withForge = { ...source, forge };
  const loadAt = async (commit: string) => listUnknown(await fetchSettingsFile(withForge, commit));
  const atBase = change.base ? await loadAt(change.base) : [];
  // A later commit has either removed these patterns on purpose, or still has them.
  const later = change.base && atBase.length > 0 ? await findLaterTip(change.base, withForge) : undefined;
  const atHead = listUnknown(await fetchChangedSettings(change, withForge));
  return [...new Set([...(later === undefined ? atBase : await loadAt(later)), ...atHead])];
}

/** Returns the tip of the default branch, if it is known to contain a commit. */
async function findLaterTip(commit: string, source: SourceWithForge): Promise<string | undefined> {
  const { repository, branch, forge, signal } = source;
  if (branch === undefined) return undefined;
  const find = async () => {
    const tip = await forge.tip({ repository, branch }, signal);
    if (tip === undefined || tip === commit) return undefined;
    const { commits } = await bypassGate(forge).compare({ repository, base: tip, head: commit }, signal);
    return commits.items.length === 0 ? tip : undefined;
  };
  return ignoreError(find(), (error) => !signal.aborted && !isUnavailable(error));
}

function listExclusions(file: SettingsFile | undefined): readonly string[] {
  // A mistake may hide any pattern.
  if (file?.read.lacksExclusions) return ['!**'];
  return file?.read.settings.reviews.paths.filter((pattern) => pattern.startsWith('!')) ?? [];
}

/** Returns the settings at the head, if the change may have edited them. */
async function fetchChangedSettings(
  { number, head, base }: ChangeAtHead,
  { repository, forge: gated, share, signal }: SourceWithForge,
): Promise<SettingsFile | undefined> {
  const forge = bypassGate(gated);
  // The adapters cache a diff by its commits, so this costs a review no request.
  const commits = base ? { base, head } : undefined;
  const listing = number === undefined ? undefined : forge.changedFiles({ repository, number, commits }, signal);
  // Without the list, the file at the head decides.
  const changed = listing && (await ignoreError(listing, (error) => !signal.aborted && !isUnavailable(error)));
  const files = changed?.cut === false ? changed.items : undefined;
  if (files?.some(mayAddExclusion) === false) return undefined;
  const file = await fetchSettingsFile({ repository, forge, share, signal }, head);
  // A branch that does not touch the settings may only be older than the removal of a pattern.
  return file && (files === undefined || changesSettings(file, files)) ? file : undefined;
}

/** The settings may be a link to another YAML file. */
function mayAddExclusion({ path, patch = '' }: ChangedFile): boolean {
  return REPOSITORY_SETTINGS_FILES.includes(path) || (/\.ya?ml$/.test(path) && /^\+.*!/m.test(patch));
}
