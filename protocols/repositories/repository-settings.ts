import * as z from 'zod';
import { isObject } from '#lib/json.ts';
import { SEVERITIES } from '../events/event-constants.ts';
import { GENERALS, parseGeneralName } from '../generals.ts';
import { findNearest } from '../settings/nearest.ts';
import { hasEmbeddedExclusion, mapPattern, normalizePattern } from '../settings/pattern.ts';
import { listOf } from '../settings/type-hints.ts';
import { RunBranchSchema } from '../work/run.ts';
import { toBranchGlob } from './branch-pattern.ts';
import { ImageSchema, ServicesSchema } from './test-environment.ts';

/** Read from the default branch of the repository. */
export const REPOSITORY_SETTINGS_FILE = '.mindmesh.yaml';
/** The first one that exists is used. */
export const REPOSITORY_SETTINGS_FILES: readonly string[] = [REPOSITORY_SETTINGS_FILE, '.mindmesh.yml'];

/** Limits the paths that one pattern with braces can expand to, so that no file can overload the mesh. */
const MAX_ALTERNATIVES = 50;

const SEVERAL_PATTERNS_MESSAGE = 'has several patterns: write each on its own line, after a dash';

/** Patterns of names. One that begins with `!` excludes what it matches; an empty list includes everything. */
function patternListSchema(
  syntax: RegExp,
  problem: string,
  normalize: (text: string, excludes: boolean) => string = (text) => text,
  findProblem: (text: string) => string | undefined = () => undefined,
) {
  const pattern = z
    .string()
    .max(200, { error: 'is longer than 200 characters', abort: true })
    .transform((text, ctx) => {
      const normalized = normalizePattern(text);
      const isValid = normalized !== '!' && syntax.test(normalized);
      const message = isValid
        ? hasEmbeddedExclusion(normalized)
          ? SEVERAL_PATTERNS_MESSAGE
          : findProblem(normalized)
        : problem;
      if (message !== undefined) ctx.addIssue({ code: 'custom', message });
      return mapPattern(normalized, (rest) => normalize(rest, rest !== normalized));
    });
  return listOf(pattern);
}

const branches = patternListSchema(
  /^!?\s*[^\s,!~^:\\]+$/,
  'is not a branch like main, or release/* for several',
  normalizeBranch,
  findBranchProblem,
);
const paths = patternListSchema(
  /^!?(?:[^,{}]|\{[^{}]*\})+$/,
  'is not a path like src/** or *.md; write each on its own line',
  normalizeSlashes,
  findPathProblem,
);
const labels = patternListSchema(/^!?\s*[^,\s][^,]*$/, 'is not a label; write each on its own line');
const authors = patternListSchema(/^!?\s*@?[\w*-][\w*.-]*(?:\[bot\])?$/, 'is not a login', (text) =>
  text.replace(/^@/, ''),
);

/** Spellings that disable reviews, proofs or pausing. */
const NEVER = /^(?:off|no|never|false)$/i;
const isNever = (value: unknown) => value === false || (typeof value === 'string' && NEVER.test(value));

export const boundedPaths = paths.refine((all) => all.every((each) => countAlternatives(each) <= MAX_ALTERNATIVES), {
  error: `has braces that expand to more than ${MAX_ALTERNATIVES} paths`,
});

export const MAX_INSTRUCTION_CHARS = 4_000;

/** A plain string applies to all files. */
const InstructionSchema = z.preprocess(
  (value) => (typeof value === 'string' ? { text: value } : value),
  z.strictObject({
    paths: boundedPaths.prefault([]),
    text: z
      .string()
      .trim()
      .min(1, 'must not be empty')
      .max(MAX_INSTRUCTION_CHARS, `is longer than ${MAX_INSTRUCTION_CHARS} characters`),
  }),
);

const SPECIALISTS = GENERALS.filter(({ traits }) => traits.includes('specialist')).map(({ name }) => name);
const NOT_A_SPECIALIST_MESSAGE = `is not a specialist: use ${SPECIALISTS.map((name) => name.replace(/-general$/, '')).join(', ')}`;

/** A plain name applies to all files. */
const SpecialistSchema = z.preprocess(
  (value) => (typeof value === 'string' ? { general: value } : value),
  z.strictObject({
    general: z
      .string()
      .transform(parseGeneralName)
      .refine((name) => SPECIALISTS.includes(name), NOT_A_SPECIALIST_MESSAGE),
    paths: boundedPaths.prefault([]),
  }),
);

/** Ends every message about a file that a sandbox hides. */
export const ALLOW_IN_TESTS_FIX =
  'To let tests and agents read an excluded file, list it in `reviews.allowInTests` next to its exclusion: in `.mindmesh.yaml`, or in the organisation’s defaults.';

const ReviewsSchema = z.strictObject({
  enabled: z.boolean(),
  /** Base branches of pull requests. */
  branches,
  paths: boundedPaths,
  /** Lifts the exclusions in the same place for sandboxes and coding agents. With a `!`, a copied line would allow all else. */
  allowInTests: boundedPaths.refine((all) => !all.some((each) => each.startsWith('!')), {
    error: 'has a pattern with !: list the files to allow, without it',
  }),
  labels,
  /** Logins. */
  authors,
  drafts: z.boolean(),
  /** After the first review, pushes are read only while a serious finding is open. */
  once: z.boolean(),
  /** Findings below this severity are hidden. */
  severity: z.enum(SEVERITIES),
  show: z.enum(['summary', 'lines', 'both']),
  /** Findings of this severity or higher are proved with a test. Absent: only on request. */
  prove: z.preprocess((value) => (isNever(value) ? undefined : value), z.enum(SEVERITIES).optional()),
  /** 0: never. */
  pauseAfterCommits: z.preprocess((value) => (isNever(value) ? 0 : value), z.int().nonnegative()),
  /** Specialists that read a change without a signal. */
  specialists: listOf(SpecialistSchema),
  instructions: listOf(InstructionSchema),
  /** Language of the remarks. It goes into the prompt unfenced, so it must be too short for an instruction. */
  language: z
    .string()
    .trim()
    .regex(/^\p{L}[\p{L}\p{M}\d ()_-]{1,29}$/u, 'is not a language like German or pt-BR')
    .optional(),
});

/** The keys of `reviews` that one file sets. */
export const WrittenReviewsSchema = z.preprocess(
  (value) => (isNever(value) ? { enabled: false } : value),
  ReviewsSchema.partial(),
);
export type WrittenReviews = z.infer<typeof WrittenReviewsSchema>;

export const DEFAULT_REVIEWS: z.infer<typeof ReviewsSchema> = {
  enabled: true,
  branches: [],
  paths: [],
  allowInTests: [],
  labels: [],
  authors: [],
  drafts: true,
  once: false,
  severity: 'low',
  show: 'both',
  pauseAfterCommits: 0,
  specialists: [],
  instructions: [],
};

const INVALID_FOLDER_MESSAGE = 'is not a directory in the repository, like web or services/api';

const SWITCH_VALUE = /^(?:on|off|yes|no|none|never|auto)$/i;
const NOT_A_COMMAND_MESSAGE =
  'is not a command: this key cannot enable or disable tests; omit it to detect them automatically';

export const MAX_SETUP_COMMANDS = 10;
const CommandSchema = z.string().trim().min(1, 'must not be empty').max(2_000, 'is longer than 2000 characters');

/** A command without `folder` applies to the whole repository. */
const TestSchema = z.preprocess(
  (value) => {
    if (typeof value === 'boolean') return { command: value ? 'on' : 'off' };
    return typeof value === 'string' ? { command: value } : value;
  },
  z.strictObject({
    /** Relative to the root of the repository, which is `.`. */
    folder: z
      .string()
      .max(200, INVALID_FOLDER_MESSAGE)
      .refine((text) => !text.split('/').includes('..') && !/^~|\\|\0/.test(text), INVALID_FOLDER_MESSAGE)
      .transform(
        (text) =>
          text
            .split('/')
            .filter((part) => part !== '' && part !== '.')
            .join('/') || '.',
      )
      .default('.'),
    command: CommandSchema.refine((text) => !SWITCH_VALUE.test(text), NOT_A_COMMAND_MESSAGE),
  }),
);

/** Also accepts a mapping like `web: npm test`. A misspelled `comand` is not mistaken for a directory. */
function asTests(value: unknown): unknown {
  if (!isObject(value)) return value;
  const entries = Object.entries(value);
  const isByFolder = entries.every(([name, each]) => {
    return typeof each === 'string' && findNearest(name, ['folder', 'command']) === undefined;
  });
  return isByFolder ? entries.map(([folder, command]) => ({ folder, command })) : value;
}

/** A last word is a directory: `bot` means `bot/`, while `bot-` stays. */
const BranchPrefixSchema = z
  .string()
  .trim()
  .max(100, 'is longer than 100 characters')
  .refine((text) => RunBranchSchema.safeParse(`${text}1`).success, 'is not the start of a branch name, like mindmesh/')
  .transform((text) => text.replace(/[\p{L}\p{N}]$/u, '$&/'));

/** Settings that a repository's maintainers choose for the mesh. */
export const RepositorySettingsSchema = z.strictObject({
  reviews: WrittenReviewsSchema.prefault({}),
  /** In which the tests run, where the sandbox is a Job. Default: the official image of the language. */
  image: ImageSchema.optional(),
  services: ServicesSchema,
  /** Shell commands that run before the tests. */
  setup: listOf(CommandSchema)
    .refine((all) => all.length <= MAX_SETUP_COMMANDS, `has more than ${MAX_SETUP_COMMANDS} commands`)
    .prefault([]),
  tests: z.preprocess(asTests, listOf(TestSchema).prefault([])),
  /** What the developer's drafts start from and target. Default: the default branch. */
  baseBranch: z.string().trim().pipe(RunBranchSchema).optional(),
  /** Replaces `feature/` and `bugfix/` in the branch names of drafts. */
  branchPrefix: BranchPrefixSchema.optional(),
  /** Commits of agents get the trailer `Signed-off-by`. templates/run/branch.sh.hbs reads this key too. */
  signOff: z.boolean().optional(),
});
export type RepositorySettings = z.infer<typeof RepositorySettingsSchema> & { reviews: typeof DEFAULT_REVIEWS };

export const DEFAULT_REPOSITORY_SETTINGS: RepositorySettings = {
  ...RepositorySettingsSchema.parse({}),
  reviews: DEFAULT_REVIEWS,
};

export const EXTENDED_GLOB_MESSAGE =
  'has an extended glob like !(a) or @(a|b), which is not supported: list the paths, or escape the parentheses of a name';

export function hasExtendedGlob(patterns: readonly string[]): boolean {
  return patterns.some((pattern) => /[!@+]\(|[*?]\([^()]*\|/.test(pattern));
}

/** Windows separates directories with a backslash. In `.gitignore` it escapes, as in `\#1`, `a\ b` and `app/\[id\]`. */
function normalizeSlashes(pattern: string): string {
  const hasEscapes = /\/|\\[\])]/.test(pattern);
  return pattern.replaceAll(hasEscapes ? /\\+(?![\\[\]()!#? ])/g : /\\+(?![\\!#? ])/g, '/');
}

function normalizeBranch(pattern: string, excludes: boolean): string {
  return toBranchGlob(pattern.replace(/^refs\/heads\//, '').replace(/^\*$/, '**'), excludes);
}

/** `v1.*`, `c++` and `fix(ui)` are also regular expressions, but are more likely globs. */
function findBranchProblem(pattern: string): string | undefined {
  const isExpression = /[.\])]\+|\||\$$/.test(pattern);
  return isExpression
    ? 'is a regular expression: use a glob like release/**, and list the default branch too'
    : undefined;
}

/** Finds patterns that are valid but would not match what their author intended. */
function findPathProblem(pattern: string): string | undefined {
  if (/\p{Cc}/u.test(pattern)) return 'has a line break, or a \\ in double quotes: separate directories with /';
  // Names may contain spaces, but not after what ends a pattern.
  if (/(?:\/|\*\*|\*\.\w+)[\s;|]/.test(pattern.replaceAll(/\{[^{}]*\}/g, 'x'))) return SEVERAL_PATTERNS_MESSAGE;
  if (/^!?\^|\w\$$|(?:\.\+|(?<!\*)\*)\\\./.test(pattern)) return 'is a regular expression: use a glob like src/**/*.ts';
  if (/^!?[A-Za-z]:[\\/]/.test(pattern))
    return 'starts with a drive letter: use a path relative to the repository root';
  return /(?<!\\)\[[^\]]*$/.test(pattern) ? 'has a [ without its ]: close it, or write \\[' : undefined;
}

function countAlternatives(pattern: string): number {
  const groups = pattern.match(/\{[^{}]*\}/g) ?? [];
  return groups.reduce((product, group) => product * group.split(',').length, 1);
}
