import { MeshError, messageOf } from '../../../protocols/errors.ts';
import { type ReadSettings, readRepositorySettings, unreadable } from '../../../protocols/read-repository-settings.ts';
import {
  DEFAULT_REPOSITORY_SETTINGS,
  REPOSITORY_SETTINGS_FILES,
  type RepositorySettings,
} from '../../../protocols/repository-settings.ts';
import { isAway } from '../../policy/failure.ts';
import type { Forge } from '../../ports/forge.ts';

/** Where the settings file is read; `branch` is the default branch. */
export interface SettingsSite {
  readonly repository: string;
  /** Default branch of the repository, if the event names it. */
  readonly branch?: string;
  readonly forge?: Forge | undefined;
  readonly signal: AbortSignal;
}

/** Returns a repository's settings; defaults for everything that its file leaves out or that cannot be read. */
export async function repositorySettings(site: SettingsSite): Promise<RepositorySettings> {
  return (await readSettingsAt(site)).settings;
}

/**
 * Returns the settings with the problems of their file. A forge that refuses the file is one of them.
 * @throws MeshError while the forge is unavailable, or the reason of an aborted signal
 */
export async function readSettingsAt({ repository, branch, forge, signal }: SettingsSite): Promise<ReadSettings> {
  if (forge === undefined || repository === '') return { settings: DEFAULT_REPOSITORY_SETTINGS, problems: [] };
  try {
    const there = await settingsFileAt({ repository, forge, signal }, branch ?? 'HEAD');
    return there?.read ?? { settings: DEFAULT_REPOSITORY_SETTINGS, problems: [] };
  } catch (error) {
    signal.throwIfAborted();
    if (isAway(error)) throw error;
    return unreadable(`could not be read: ${messageOf(error)}`);
  }
}

/** @throws MeshError `exclusions-unknown` */
export function reviewedPathsIn(read: ReadSettings, repository: string): readonly string[] {
  if (read.lacksExclusions !== true) return read.settings.reviews.paths;
  throw new MeshError('exclusions-unknown', { repository, problem: read.problems.join('; ') });
}

export interface SettingsFile {
  readonly path: string;
  readonly read: ReadSettings;
}

/** Reads the file of a commit or branch; undefined if there is none. */
export async function settingsFileAt(
  { repository, forge, signal }: { repository: string; forge: Forge; signal: AbortSignal },
  ref: string,
): Promise<SettingsFile | undefined> {
  for (const path of REPOSITORY_SETTINGS_FILES) {
    const file = await forge.file({ repository, path, ref }, signal);
    if (file === undefined) continue;
    const problem = 'is no text in UTF-8, or larger than a megabyte';
    return { path, read: file.cut ? unreadable(problem, path) : readRepositorySettings(file.text, path) };
  }
  return undefined;
}
