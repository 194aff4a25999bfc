import {
  DEFAULT_REPOSITORY_SETTINGS,
  REPOSITORY_SETTINGS_FILE,
  type RepositorySettings,
  RepositorySettingsSchema,
} from './repository-settings.ts';
import { parseSettings, problemsOf, type SettingsDocument } from './settings/document.ts';
import { nearest } from './settings/nearest.ts';
import { formatProblem } from './settings/problem.ts';
import { quotePatterns } from './settings/quote-patterns.ts';
import { keysBelow } from './settings/shapes.ts';
import { isRecord } from './settings/tree.ts';
import { withoutFaults } from './settings/without-faults.ts';

export interface ReadSettings {
  /** With defaults instead of invalid values. */
  readonly settings: RepositorySettings;
  /** Each with its line and what is valid there, but without values from the file. */
  readonly problems: readonly string[];
  /** Set if what could not be read may exclude files. Then no file may go to a model. */
  readonly lacksExclusions?: true;
}

/** More than anybody writes. The text may come from a stranger's pull request. */
const MOST_CHARACTERS = 16_000;

/** @param file its name in problems */
export function readRepositorySettings(text: string, file = REPOSITORY_SETTINGS_FILE): ReadSettings {
  if (text.length > MOST_CHARACTERS) return unreadable(`is longer than ${MOST_CHARACTERS} characters`, file);
  const document = parseSettings(quotePatterns(text, LISTS), file, RepositorySettingsSchema);
  const problems = problemsOf(document, RepositorySettingsSchema);
  const isLacking =
    problems.some(({ key }) => key === undefined || ABOUT_PATHS.test(key)) || hasStrayExclusion(document);
  return {
    settings: withoutFaults(RepositorySettingsSchema, document.value),
    problems: problems.map(formatProblem),
    ...(isLacking && MAY_EXCLUDE.test(text) && { lacksExclusions: true }),
  };
}

/** Returns the defaults for a file that is unusable as a whole. @param problem continues the file's name */
export function unreadable(problem: string, file = REPOSITORY_SETTINGS_FILE): ReadSettings {
  return { settings: DEFAULT_REPOSITORY_SETTINGS, problems: [`${file} ${problem}`], lacksExclusions: true };
}

/** A file without any of these excludes nothing, however broken it is. */
const MAY_EXCLUDE = /[!！]|ignore|exclu/i;

const LISTS = ['branches', 'paths', 'labels', 'authors'];

/** Keys whose mistakes may cost an exclusion: `reviews` itself, a merge into it, `paths`, and what other tools call it. */
const ABOUT_PATHS = /^(?:reviews|(?:reviews\.)?<<.*)$|^(?!tests).*(?:\bpaths?\b|ignore|exclu)/i;

/** Whether an unknown key has an exclusion below it, unless the key is a misspelling of one that is not about files. */
function hasStrayExclusion({ value }: SettingsDocument): boolean {
  const { reviews, tests: _, ...others } = value;
  const known = keysBelow('', RepositorySettingsSchema).map(({ key }) => key.replace('reviews.', ''));
  return [...Object.entries(others), ...Object.entries(isRecord(reviews) ? reviews : {})].some(([name, below]) => {
    const isAboutOthers = (nearest(name, known) ?? 'paths') !== 'paths';
    return name !== 'paths' && !isAboutOthers && /"!|"[\w-]*(?:ignore|exclu)[\w-]*":/i.test(JSON.stringify(below));
  });
}
