import { isObject } from '#lib/json.ts';
import { collectProblems, parseSettings, type SettingsDocument } from '../settings/document.ts';
import { findNearest } from '../settings/nearest.ts';
import { parseLeniently } from '../settings/parse-leniently.ts';
import { formatProblem, type Problem } from '../settings/problem.ts';
import { findChildLines, quotePatterns } from '../settings/quote-patterns.ts';
import { listSchemaKeys } from '../settings/shapes.ts';
import { normalizeNewlines } from '../settings/text.ts';
import {
  DEFAULT_REPOSITORY_SETTINGS,
  EXTENDED_GLOB_MESSAGE,
  hasExtendedGlob,
  REPOSITORY_SETTINGS_FILE,
  type RepositorySettings,
  RepositorySettingsSchema,
  type WrittenReviews,
} from './repository-settings.ts';
import { mergeReviewLayers, type ReviewLayer } from './review-defaults.ts';

export interface ParsedRepositorySettings {
  /** Invalid values are replaced by defaults. */
  readonly settings: RepositorySettings;
  /** What `settings.reviews` was merged from. Absent: nothing sets a key of it. */
  readonly layers?: readonly ReviewLayer[];
  /** Each with its line and what is valid there, but without values from the file. */
  readonly problems: readonly string[];
  /** Set if the unreadable part may exclude files. Then no file may be sent to a model. */
  readonly lacksExclusions?: true;
  /** Set if there are problems, and none of them can change how tests run. */
  readonly hasIntactTests?: true;
}

/** Far above any real file. The text may come from an untrusted pull request. */
export const MAX_CHARS = 16_000;

/** @param file name to use in problems */
export function readRepositorySettings(text: string, file = REPOSITORY_SETTINGS_FILE): ParsedRepositorySettings {
  if (text.length > MAX_CHARS) return unreadableSettings(`is longer than ${MAX_CHARS} characters`, file);
  const document = parseSettings(quotePatterns(text, PATTERN_LIST_KEYS), file, RepositorySettingsSchema);
  const problems = [...collectProblems(document, RepositorySettingsSchema), ...findJoinedCommands(text, document)];
  const mayLackExclusions =
    problems.some(({ key }) => key === undefined || PATH_RELATED_KEY.test(key)) || hasStrayExclusion(document);
  const written = parseLeniently(RepositorySettingsSchema, document.value);
  const layers = [{ source: file, values: withoutPartialSelections(written.reviews, problems) }];
  const settings = { ...written, reviews: mergeReviewLayers(layers) };
  problems.push(...findExtendedGlobs(settings, document));
  return {
    settings,
    layers,
    problems: problems.map(formatProblem),
    ...(mayLackExclusions && EXCLUSION_HINT.test(text) && { lacksExclusions: true }),
    ...(problems.length > 0 &&
      problems.every(({ key = '' }) => UNRELATED_TO_TESTS.test(key)) && { hasIntactTests: true }),
  };
}

/** Keeps only the exclusions of a list with a mistake: its other patterns would skip what the invalid one selects (W12). */
function withoutPartialSelections(reviews: WrittenReviews, problems: readonly Problem[]): WrittenReviews {
  const broken = (['branches', 'paths', 'labels', 'authors'] as const)
    .filter((name) => problems.some(({ key }) => key?.split('[')[0] === `reviews.${name}`))
    .map((name) => [name, reviews[name]?.filter((pattern) => pattern.startsWith('!')) ?? []]);
  return { ...reviews, ...Object.fromEntries(broken) };
}

/** Puts the organisation's defaults below what a repository sets. */
export function withReviewDefaults(
  read: ParsedRepositorySettings,
  defaults: readonly ReviewLayer[] = [],
): ParsedRepositorySettings {
  if (defaults.length === 0) return read;
  const layers = [...defaults, ...(read.layers ?? [])];
  return { ...read, layers, settings: { ...read.settings, reviews: mergeReviewLayers(layers) } };
}

/** Returns the defaults for a file that is entirely unusable. @param problem text that follows the file's name */
export function unreadableSettings(problem: string, file = REPOSITORY_SETTINGS_FILE): ParsedRepositorySettings {
  return { settings: DEFAULT_REPOSITORY_SETTINGS, problems: [`${file} ${problem}`], lacksExclusions: true };
}

const JOINED_MESSAGE = 'has several lines, which YAML joins into one command: start each command with a dash';
/** Between two lines of one command. */
const CONTINUATION = /(?:&&|[|;\\])\n|\n(?:&&|[|;-])/;

/** Finds lists of commands without dashes. The value is kept, because it may be a single command after all. */
function findJoinedCommands(text: string, { file, value, lineOf }: SettingsDocument): Problem[] {
  const lines = normalizeNewlines(text).split('\n');
  return ['setup', 'tests'].flatMap((key) => {
    const line = lineOf([key]);
    if (typeof value[key] !== 'string' || !/:\s*(?:#.*)?$/.test(lines[line - 1] ?? '')) return [];
    const below = findChildLines(lines, line - 1, 0).map((index) => lines[index] ?? '');
    const isAligned = new Set(below.map((each) => each.search(/\S/))).size === 1;
    const joined = below.map((each) => each.trim()).join('\n');
    const isList = below.length > 1 && isAligned && !/^["'|>]/.test(joined) && !CONTINUATION.test(joined);
    return isList ? [{ source: { from: 'file', file, line }, key, text: JOINED_MESSAGE } as const] : [];
  });
}

/** The pattern is kept and stops no review, because it may name a directory like `(shop)` after all. */
function findExtendedGlobs({ reviews }: RepositorySettings, { file, lineOf }: SettingsDocument): Problem[] {
  if (!hasExtendedGlob(reviews.paths)) return [];
  const source = { from: 'file', file, line: lineOf(['reviews', 'paths']) } as const;
  return [{ source, key: 'reviews.paths', text: EXTENDED_GLOB_MESSAGE }];
}

/** A file without any of these excludes nothing, however broken it is. */
const EXCLUSION_HINT = /[!！]|ignore|exclu/i;

/** A key of the tests below `reviews` is indented wrongly. */
const UNRELATED_TO_TESTS = /^(?:signOff|baseBranch|branchPrefix|reviews\.(?!test|setup|image|service|allowInTests))/i;

const PATTERN_LIST_KEYS = ['branches', 'paths', 'allowInTests', 'labels', 'authors'];

/**
 * Keys where a mistake may drop an exclusion: `reviews` itself, a merge into it, `paths`, and other tools' names for
 * it. The paths of an instruction or a specialist exclude nothing.
 */
const PATH_RELATED_KEY =
  /^(?:reviews|(?:reviews\.)?<<.*)$|^(?!tests|services|reviews\.(?:instructions|specialists)\b).*(?:\bpaths?\b|ignore|exclu)/i;

/** Whether an unknown key has an exclusion below it, unless the key is a misspelling of one that is not about files. */
function hasStrayExclusion({ value }: SettingsDocument): boolean {
  const { reviews, tests: _tests, services: _services, ...others } = value;
  const known = listSchemaKeys('', RepositorySettingsSchema).map(({ key }) => key.replace('reviews.', ''));
  return [...Object.entries(others), ...Object.entries(isObject(reviews) ? reviews : {})].some(([name, child]) => {
    const isOtherKey = (findNearest(name, known) ?? 'paths') !== 'paths';
    return name !== 'paths' && !isOtherKey && /"!|"[\w-]*(?:ignore|exclu)[\w-]*":/i.test(JSON.stringify(child));
  });
}
