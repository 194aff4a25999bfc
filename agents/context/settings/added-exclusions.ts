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
  const atBase = change.base ? await fetchSettingsFile({ ...source, forge }, change.base) : undefined;
  const atHead = await fetchChangedSettings(change, { ...source, forge });
  return [...new Set([atBase, atHead].flatMap(listExclusions))].filter((pattern) => !known.includes(pattern));
}

function listExclusions(file: SettingsFile | undefined): readonly string[] {
  // A mistake may hide any pattern.
  if (file?.read.lacksExclusions) return ['!**'];
  return file?.read.settings.reviews.paths.filter((pattern) => pattern.startsWith('!')) ?? [];
}

/** Returns the settings at the head, if the change may have edited them. */
async function fetchChangedSettings(
  { number, head, base }: ChangeAtHead,
  { repository, forge: gated, share, signal }: SettingsSource & Required<Pick<SettingsSource, 'forge'>>,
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
