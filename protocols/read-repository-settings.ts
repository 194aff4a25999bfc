import { isObject } from './json.ts';
import {
  DEFAULT_REPOSITORY_SETTINGS,
  REPOSITORY_SETTINGS_FILE,
  type RepositorySettings,
  RepositorySettingsSchema,
} from './repository-settings.ts';
import { collectProblems, parseSettings, type SettingsDocument } from './settings/document.ts';
import { findNearest } from './settings/nearest.ts';
import { parseLeniently } from './settings/parse-leniently.ts';
import { formatProblem } from './settings/problem.ts';
import { quotePatterns } from './settings/quote-patterns.ts';
import { listSchemaKeys } from './settings/shapes.ts';

export interface ParsedRepositorySettings {
  /** Invalid values are replaced by defaults. */
  readonly settings: RepositorySettings;
  /** Each with its line and what is valid there, but without values from the file. */
  readonly problems: readonly string[];
  /** Set if the unreadable part may exclude files. Then no file may be sent to a model. */
  readonly lacksExclusions?: true;
}

/** Far above any real file. The text may come from a stranger's pull request. */
const MAX_CHARS = 16_000;

/** @param file name to use in problems */
export function readRepositorySettings(text: string, file = REPOSITORY_SETTINGS_FILE): ParsedRepositorySettings {
  if (text.length > MAX_CHARS) return unreadableSettings(`is longer than ${MAX_CHARS} characters`, file);
  const document = parseSettings(quotePatterns(text, PATTERN_LIST_KEYS), file, RepositorySettingsSchema);
  const problems = collectProblems(document, RepositorySettingsSchema);
  const mayLackExclusions =
    problems.some(({ key }) => key === undefined || PATH_RELATED_KEY.test(key)) || hasStrayExclusion(document);
  return {
    settings: parseLeniently(RepositorySettingsSchema, document.value),
    problems: problems.map(formatProblem),
    ...(mayLackExclusions && EXCLUSION_HINT.test(text) && { lacksExclusions: true }),
  };
}

/** Returns the defaults for a file that is entirely unusable. @param problem text that follows the file's name */
export function unreadableSettings(problem: string, file = REPOSITORY_SETTINGS_FILE): ParsedRepositorySettings {
  return { settings: DEFAULT_REPOSITORY_SETTINGS, problems: [`${file} ${problem}`], lacksExclusions: true };
}

/** A file without any of these excludes nothing, however broken it is. */
const EXCLUSION_HINT = /[!！]|ignore|exclu/i;

const PATTERN_LIST_KEYS = ['branches', 'paths', 'labels', 'authors'];

/**
 * Keys where a mistake may drop an exclusion: `reviews` itself, a merge into it, `paths`, and other tools' names for
 * it. The paths of an instruction exclude nothing.
 */
const PATH_RELATED_KEY =
  /^(?:reviews|(?:reviews\.)?<<.*)$|^(?!tests|reviews\.instructions\b).*(?:\bpaths?\b|ignore|exclu)/i;

/** Whether an unknown key has an exclusion below it, unless the key is a misspelling of one that is not about files. */
function hasStrayExclusion({ value }: SettingsDocument): boolean {
  const { reviews, tests: _, ...others } = value;
  const known = listSchemaKeys('', RepositorySettingsSchema).map(({ key }) => key.replace('reviews.', ''));
  return [...Object.entries(others), ...Object.entries(isObject(reviews) ? reviews : {})].some(([name, child]) => {
    const isOtherKey = (findNearest(name, known) ?? 'paths') !== 'paths';
    return name !== 'paths' && !isOtherKey && /"!|"[\w-]*(?:ignore|exclu)[\w-]*":/i.test(JSON.stringify(child));
  });
}
