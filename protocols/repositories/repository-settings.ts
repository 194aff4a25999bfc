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
    paths: boundedPaths.prefault([]).describe('The instruction applies only to changes of these files.'),
    text: z
      .string()
      .trim()
      .min(1, 'must not be empty')
      .max(MAX_INSTRUCTION_CHARS, `is longer than ${MAX_INSTRUCTION_CHARS} characters`)
      .describe('The instruction. An entry that is a plain string counts as its `text`.'),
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
      .refine((name) => SPECIALISTS.includes(name), NOT_A_SPECIALIST_MESSAGE)
      .describe(
        'The specialist: `security`, `architecture`, `quality-assurance` or `deployment`. An entry that is a plain name counts as its `general`.',
      ),
    paths: boundedPaths.prefault([]).describe('The specialist joins only for changes of these files.'),
  }),
);

/** Ends every message about a file that a sandbox hides. */
export const ALLOW_IN_TESTS_FIX =
  'To let tests and agents read an excluded file, list it in `reviews.allowInTests` next to its exclusion: in `.mindmesh.yaml`, or in the organisation’s defaults.';

const ReviewsSchema = z.strictObject({
  enabled: z
    .boolean()
    .describe('With `false`, mindmesh reviews a pull request only when somebody comments `/mindmesh review`.'),
  branches: branches.describe('Only pull requests into these branches are reviewed.'),
  paths: boundedPaths.describe(
    'Only these files are reviewed. A pull request that changes none of them gets no review.',
  ),
  /** With a `!`, a line copied from `paths` would allow all other files. */
  allowInTests: boundedPaths
    .refine((all) => !all.some((each) => each.startsWith('!')), {
      error: 'has a pattern with !: list the files to allow, without it',
    })
    .describe(
      'Excluded files that [tests, commands and coding agents may read](docs/what-a-model-sees.md#tests-and-coding-agents). A list in `.mindmesh.yaml` lifts only the exclusions of that file, and a list in the organisation’s defaults lifts only those of the defaults. Patterns cannot start with `!`.',
    ),
  labels: labels.describe(
    'Selects the pull requests to review by their labels. For example, `"!wip"` skips those with the label `wip`.',
  ),
  authors: authors.describe(
    'Selects the pull requests to review by the login of their author. You can write a bot’s login with or without `[bot]`. Whoever pushes to the pull request counts as an author too.',
  ),
  drafts: z.boolean().describe('With `false`, draft pull requests are not reviewed.'),
  once: z
    .boolean()
    .describe(
      'With `true`, a pull request is [reviewed once](docs/reviews.md#review-once), and later pushes are reviewed only while a `high` or `critical` finding is open. Drafts are then skipped too.',
    ),
  severity: z
    .enum(SEVERITIES)
    .describe(
      'Findings below this severity are not shown. The values are `info`, `low`, `medium`, `high` and `critical`.',
    ),
  show: z
    .enum(['summary', 'lines', 'both'])
    .describe(
      'With `both`, mindmesh posts a summary and comments on the lines. With `summary`, it posts only the summary. With `lines`, it comments on the lines, and adds a summary only if the review is incomplete or a reviewer advises against shipping the change.',
    ),
  prove: z
    .preprocess((value) => (isNever(value) ? undefined : value), z.enum(SEVERITIES).optional())
    .describe('mindmesh tries to [prove findings with a test](docs/proof.md) if they have at least this severity.'),
  pauseAfterCommits: z
    .preprocess((value) => (isNever(value) ? 0 : value), z.int().nonnegative())
    .describe(
      'If a pull request has more commits than this, further pushes are not reviewed automatically. The check `mindmesh` then stays pending until somebody comments `/mindmesh review`.',
    ),
  specialists: listOf(SpecialistSchema).describe(
    'The [specialist reviewers](docs/reviews.md#choose-the-reviewers) that join every review.',
  ),
  instructions: listOf(InstructionSchema).describe('Your own instructions for the reviewers.'),
  /** The value goes into the prompt unfenced, so it must be too short for an instruction. */
  language: z
    .string()
    .trim()
    .regex(/^\p{L}[\p{L}\p{M}\d ()_-]{1,29}$/u, 'is not a language like German or pt-BR')
    .optional()
    .describe(
      'The language in which findings and summaries are written, such as `German` or `pt-BR`. Headings stay in English.',
    ),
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
      .default('.')
      .describe('The directory in which the command runs. `.` is the root of the repository.'),
    command: CommandSchema.refine((text) => !SWITCH_VALUE.test(text), NOT_A_COMMAND_MESSAGE).describe(
      'The shell command that runs the tests.',
    ),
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
  image: ImageSchema.optional().describe(
    'The [image](docs/developer-tests.md#use-your-own-image) in which tests run in Kubernetes.',
  ),
  services: ServicesSchema.describe(
    '[Servers that the tests need](docs/developer-tests.md#start-a-service-for-tests), such as a database. They run beside the tests in Kubernetes.',
  ),
  setup: listOf(CommandSchema)
    .refine((all) => all.length <= MAX_SETUP_COMMANDS, `has more than ${MAX_SETUP_COMMANDS} commands`)
    .prefault([])
    .describe('[Shell commands](docs/developer-tests.md#set-the-test-commands) that run before the tests.'),
  tests: z
    .preprocess(asTests, listOf(TestSchema).prefault([]))
    .describe(
      'A list of test commands. You can also map directories to commands, as in `web: npm test`, or give a single command for the whole repository.',
    ),
  baseBranch: z
    .string()
    .trim()
    .pipe(RunBranchSchema)
    .optional()
    .describe(
      'The target branch of the [developer](docs/developer.md)’s pull requests. The [product owner](docs/developer.md#the-product-owner) reads the code of this branch too. If you name a branch other than the default branch, the product owner loses the tool `search_code`, and GitHub does not close the issue after the merge.',
    ),
  branchPrefix: BranchPrefixSchema.optional().describe(
    'The prefix of the names of the branches that the developer creates. [Coding agents](docs/runs.md) ignore this key.',
  ),
  /** templates/run/branch.sh.hbs reads this key too. */
  signOff: z
    .boolean()
    .optional()
    .describe('With `true`, agents [add `Signed-off-by`](docs/developer.md#give-it-guidelines) to their commits.'),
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
