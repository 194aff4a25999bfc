import type { ParsedRepositorySettings } from '#protocols/repositories/read-repository-settings.ts';
import { REPOSITORY_SETTINGS_FILES } from '#protocols/repositories/repository-settings.ts';
import type { ChangedPath } from '../../context/gate/list-paths.ts';
import {
  changesSettings,
  fetchSettingsFile,
  type SettingsFileSource,
} from '../../context/settings/repository-settings.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';

interface HeadSource extends SettingsFileSource {
  readonly head: string;
  /** Of the default branch. */
  loadSettings(): Promise<ParsedRepositorySettings>;
  /** Undefined if the forge does not list them all. */
  loadFiles(): Promise<readonly ChangedPath[] | undefined>;
}

/** Returns the name of the settings file if a pull request adds a mistake to it. One that only leaves a mistake passes. */
export async function findBrokenSettings(source: HeadSource): Promise<string | undefined> {
  const file = await unlessRefused(
    fetchSettingsFile(source, source.head).then((found) => found ?? null),
    source.signal,
  );
  // What cannot be read now would stop the reviews after the merge.
  if (file === undefined)
    return (await source.loadFiles())?.find(
      ({ path, status }) => status !== 'removed' && REPOSITORY_SETTINGS_FILES.includes(path),
    )?.path;
  if (file === null || file.read.problems.length === 0) return undefined;
  const before = await source.loadSettings();
  const known = new Set(before.problems.map(omitPosition));
  const stopsReviews = file.read.lacksExclusions && !before.lacksExclusions;
  if (!stopsReviews && file.read.problems.every((problem) => known.has(omitPosition(problem)))) return undefined;
  // An old branch may have a mistake that was fixed since.
  const files = await source.loadFiles();
  return files === undefined || changesSettings(file, files) ? file.path : undefined;
}

function omitPosition(problem: string): string {
  return problem.replaceAll(/\d+/g, '');
}
