import { errorMessage, MeshError } from '#protocols/errors.ts';
import {
  type ParsedRepositorySettings,
  readRepositorySettings,
  unreadableSettings,
  withReviewDefaults,
} from '#protocols/repositories/read-repository-settings.ts';
import {
  DEFAULT_REPOSITORY_SETTINGS,
  REPOSITORY_SETTINGS_FILES,
  type RepositorySettings,
} from '#protocols/repositories/repository-settings.ts';
import type { ReviewDefaults } from '#protocols/repositories/review-defaults.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { ForgeFile } from '#roles/ports/forge/forge.ts';
import { type ShareRead, UNSHARED } from '#roles/ports/forge/share-read.ts';
import type { SealedForge } from '../gate/forge-methods.ts';
import { bypassGate } from '../gate/gate-forge.ts';
import type { ChangedPath } from '../gate/list-paths.ts';
import { followLinks } from './follow-links.ts';

const COMMIT_ID = /^[0-9a-f]{40}$/;

/** Where the settings file is read; `branch` is the default branch. */
export interface SettingsSource {
  readonly repository: string;
  /** Default branch of the repository, if the event names it. */
  readonly branch?: string;
  readonly forge?: SealedForge;
  /** Absent: each call reads the file. */
  readonly share?: ShareRead;
  readonly signal: AbortSignal;
}

/** Adds the organisation's defaults, which the settings of reviews depend on. */
export interface ReviewSettingsSource extends SettingsSource {
  readonly reviewDefaults: ReviewDefaults;
}

/** Returns the settings that only the repository sets, with defaults for all that are omitted or cannot be read. */
export async function loadRepositorySettings(source: SettingsSource): Promise<Omit<RepositorySettings, 'reviews'>> {
  return (await loadOwnSettings(source)).settings;
}

/**
 * Returns the settings over the organisation's defaults, with the problems of their file.
 * Denied access to the file is one of them.
 * @throws MeshError while the forge is unavailable, or the reason of an aborted signal
 */
export async function loadSettingsWithProblems(source: ReviewSettingsSource): Promise<ParsedRepositorySettings> {
  return withReviewDefaults(await loadOwnSettings(source), source.reviewDefaults());
}

async function loadOwnSettings({
  repository,
  branch = 'HEAD',
  forge,
  share,
  signal,
}: SettingsSource): Promise<ParsedRepositorySettings> {
  if (forge === undefined || repository === '') return { settings: DEFAULT_REPOSITORY_SETTINGS, problems: [] };
  try {
    const file = await fetchSettingsFile({ repository, forge, share, signal }, branch);
    return file?.read ?? { settings: DEFAULT_REPOSITORY_SETTINGS, problems: [] };
  } catch (error) {
    signal.throwIfAborted();
    if (isUnavailable(error)) throw error;
    return unreadableSettings(`could not be read: ${errorMessage(error)}`);
  }
}

/** @throws MeshError `exclusions-unknown` */
export function requireReviewedPaths(read: ParsedRepositorySettings, repository: string): readonly string[] {
  if (read.lacksExclusions !== true) return read.settings.reviews.paths;
  throw new MeshError('exclusions-unknown', { repository, problem: read.problems.join('; ') });
}

export interface SettingsFile {
  readonly path: string;
  /** The file that has the text, which differs from `path` if that is a symbolic link. */
  readonly target?: string;
  readonly read: ParsedRepositorySettings;
}

export interface SettingsFileSource extends Pick<SettingsSource, 'repository' | 'share' | 'signal'> {
  readonly forge: SealedForge;
}

/** Reads the file of a commit or branch; undefined if there is none. */
export function fetchSettingsFile(source: SettingsFileSource, ref: string): Promise<SettingsFile | undefined> {
  const { repository, forge, share = UNSHARED, signal } = source;
  const run = (signal: AbortSignal) =>
    readSettingsFile((path) => bypassGate(forge).file({ repository, path, ref }, signal));
  return share({ key: `settings ${repository} ${ref}`, of: COMMIT_ID.test(ref) ? 'commit' : 'branches', run }, signal);
}

export async function readSettingsFile(
  read: (path: string) => Promise<ForgeFile | undefined>,
): Promise<SettingsFile | undefined> {
  for (const path of REPOSITORY_SETTINGS_FILES) {
    const found = await followLinks(path, read);
    if ('problem' in found) {
      if (found.problem === 'missing') continue;
      const problems = [`${path} is a symbolic link that does not point to a file in the repository`];
      return { path, read: { settings: DEFAULT_REPOSITORY_SETTINGS, problems } };
    }
    const { file } = found;
    const problem = 'is not UTF-8 text, or is larger than a megabyte';
    return {
      path,
      target: found.path,
      read: file.cut ? unreadableSettings(problem, path) : readRepositorySettings(file.text, path),
    };
  }
  return undefined;
}

export function changesSettings({ path, target }: SettingsFile, files: readonly ChangedPath[]): boolean {
  return files.some((file) => file.path === path || file.path === target);
}
