import * as z from 'zod';
import { SEVERITIES } from './event-words.ts';
import { nearest } from './settings/nearest.ts';
import { hidesExclusion, mapPattern, tidyPattern } from './settings/pattern.ts';
import { listOf } from './settings/takes.ts';
import { isRecord } from './settings/tree.ts';

/** Read from the default branch of the repository. */
export const REPOSITORY_SETTINGS_FILE = '.mindmesh.yaml';
/** The first that exists counts; `.yml` is common too. */
export const REPOSITORY_SETTINGS_FILES: readonly string[] = [REPOSITORY_SETTINGS_FILE, '.mindmesh.yml'];

/** Limits the paths that one pattern with braces can expand to, so that no file can overload the mesh. */
const MOST_ALTERNATIVES = 50;

const SEVERAL = 'has several patterns: write each on its own line, after a dash';

/** Patterns of names. One that begins with `!` excludes what it matches; an empty list includes everything. */
function patternsOf(
  form: RegExp,
  problem: string,
  tidy: (text: string) => string = (text) => text,
  faultOf: (text: string) => string | undefined = () => undefined,
) {
  const pattern = z
    .string()
    .max(200, { error: 'is longer than 200 characters', abort: true })
    .transform((text, ctx) => {
      const read = tidyPattern(text);
      const isValid = read !== '!' && form.test(read);
      const message = isValid ? (hidesExclusion(read) ? SEVERAL : faultOf(read)) : problem;
      if (message !== undefined) ctx.addIssue({ code: 'custom', message });
      return mapPattern(read, tidy);
    });
  return listOf(pattern).prefault([]);
}

const branches = patternsOf(/^!?\s*[^\s,!~^:\\]+$/, 'is not a branch like main, or release/* for several', (text) =>
  // Other tools take regular expressions, so `.*` is read as a wildcard: no part of a branch name begins with a point.
  text
    .replace(/^refs\/heads\//, '')
    .replace(/^\*$/, '**')
    .replaceAll(/(^|\/)\.\*/g, '$1**'),
);
const paths = patternsOf(
  /^!?(?:[^,{}]|\{[^{}]*\})+$/,
  'is not a path like src/** or *.md; write each on its own line',
  withSlashes,
  faultOfPath,
);
const labels = patternsOf(/^!?\s*[^,\s][^,]*$/, 'is not a label; write each on its own line');
const authors = patternsOf(/^!?\s*@?[\w*-]+(?:\[bot\])?$/, 'is not a GitHub login', (text) => text.replace(/^@/, ''));

/** Ways to write that reviews never pause, or that there are none. */
const NEVER = /^(?:off|no|never|false)$/i;
const isNever = (value: unknown) => value === false || (typeof value === 'string' && NEVER.test(value));

const ReviewsSchema = z.strictObject({
  enabled: z.boolean().default(true),
  /** Base branches of pull requests. */
  branches,
  paths: paths.refine((all) => all.every((each) => alternativesIn(each) <= MOST_ALTERNATIVES), {
    error: `has braces that expand to more than ${MOST_ALTERNATIVES} paths`,
  }),
  labels,
  /** Logins. */
  authors,
  drafts: z.boolean().default(true),
  /** Findings below this severity are hidden. */
  severity: z.enum(SEVERITIES).default('low'),
  show: z.enum(['summary', 'lines', 'both']).default('both'),
  /** 0: never. */
  pauseAfterCommits: z.preprocess((value) => (isNever(value) ? 0 : value), z.int().nonnegative().default(0)),
});

const FOLDER = 'is not a folder of the repository, like web or services/api';

const SWITCH = /^(?:on|off|yes|no|none|never|auto)$/i;
const NO_SWITCH = 'is not a command: tests cannot be switched on or off; without this key they are detected';

/** A command without a folder is for the whole repository. */
const TestSchema = z.preprocess(
  (value) => {
    if (typeof value === 'boolean') return { command: value ? 'on' : 'off' };
    return typeof value === 'string' ? { command: value } : value;
  },
  z.strictObject({
    /** Relative to the root of the repository, which is `.`. */
    folder: z
      .string()
      .max(200, FOLDER)
      .refine((text) => !text.split('/').includes('..') && !/^~|\\|\0/.test(text), FOLDER)
      .transform(
        (text) =>
          text
            .split('/')
            .filter((part) => part !== '' && part !== '.')
            .join('/') || '.',
      )
      .default('.'),
    command: z
      .string()
      .trim()
      .min(1, 'must not be empty')
      .max(2_000, 'is longer than 2000 characters')
      .refine((text) => !SWITCH.test(text), NO_SWITCH),
  }),
);

/** Also accepts a mapping like `web: npm test`. A misspelled `comand` is not taken for a folder. */
function asTests(value: unknown): unknown {
  if (!isRecord(value)) return value;
  const entries = Object.entries(value);
  const isByFolder = entries.every(([name, each]) => {
    return typeof each === 'string' && nearest(name, ['folder', 'command']) === undefined;
  });
  return isByFolder ? entries.map(([folder, command]) => ({ folder, command })) : value;
}

/** Settings that the people of a repository choose for the mesh. */
export const RepositorySettingsSchema = z.strictObject({
  reviews: z.preprocess((value) => (isNever(value) ? { enabled: false } : value), ReviewsSchema.prefault({})),
  tests: z.preprocess(asTests, listOf(TestSchema).prefault([])),
});
export type RepositorySettings = z.infer<typeof RepositorySettingsSchema>;

export const DEFAULT_REPOSITORY_SETTINGS: RepositorySettings = RepositorySettingsSchema.parse({});

/** Windows separates folders with a backslash. In `.gitignore` it escapes, as in `\#1`, `a\ b` and `app/\[id\]`. */
function withSlashes(pattern: string): string {
  const hasEscapes = /\/|\\[\])]/.test(pattern);
  return pattern.replaceAll(hasEscapes ? /\\+(?![\\[\]()!#? ])/g : /\\+(?![\\!#? ])/g, '/');
}

/** Finds what is valid as a pattern, but would match no file that its author had in mind. */
function faultOfPath(pattern: string): string | undefined {
  if (/\p{Cc}/u.test(pattern)) return 'has a line break, or a \\ in double quotes: separate folders with /';
  // Names may have spaces, but not behind what ends a pattern.
  if (/(?:\/|\*\*|\*\.\w+)[\s;|]/.test(pattern.replaceAll(/\{[^{}]*\}/g, 'x'))) return SEVERAL;
  if (/^!?\^|\w\$$|(?:\.\+|(?<!\*)\*)\\\./.test(pattern))
    return 'is a regular expression: write a pattern like src/**/*.ts';
  if (/^!?[A-Za-z]:[\\/]/.test(pattern)) return 'begins with a drive: write the path from the root of the repository';
  return /(?<!\\)\[[^\]]*$/.test(pattern) ? 'has a [ without its ]: close it, or write \\[' : undefined;
}

function alternativesIn(pattern: string): number {
  const groups = pattern.match(/\{[^{}]*\}/g) ?? [];
  return groups.reduce((product, group) => product * group.split(',').length, 1);
}
