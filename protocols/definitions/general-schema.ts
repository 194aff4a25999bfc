import * as z from 'zod';
import { isObject } from '#lib/json.ts';
import { isCodeTool, ManifestSchema, OUTPUT_KINDS, TOOL_NAMES } from '../manifest.ts';
import { boundedPaths } from '../repositories/repository-settings.ts';
import { AMBIGUOUS_ZONE_MESSAGE, isAmbiguousZone } from '../settings/cron.ts';
import { toMatcherList } from '../settings/matchers.ts';
import { findNearest } from '../settings/nearest.ts';
import { RESTRICTIONS } from '../settings/off.ts';
import { MatchSchema, RouteSchema, ScheduleSchema } from '../settings/route-schema.ts';
import { getDescription } from '../settings/shapes.ts';
import { listOf } from '../settings/type-hints.ts';
import { repositorySelector, slug, tokenCount } from '../settings/values.ts';
import { COMMENT_KINDS, CommandNameSchema } from './command.ts';
import { MAX_DEFINED_BUDGET, MAX_DEFINED_LIST_ITEMS } from './definitions.ts';
import { EVENT_NAMES } from './events.ts';
import { EVENT_HINTS, OUTPUT_HINTS, TOOL_HINTS } from './foreign-names.ts';

const manifest = ManifestSchema.shape;
const manifestBudget = manifest.budget.unwrap().shape;
const match = MatchSchema.unwrap().shape;

const clusterName = slug('cluster');

const MAX_TITLE_CHARS = 80;
export const MAX_PATTERN_CHARS = 200;

export const WHERE_MESSAGE = 'must be any, each-cluster, or a list of cluster names';

/** An enum whose message suggests the value that was probably meant. */
function oneOf<const T extends readonly string[]>(noun: string, values: T, hints: ReadonlyMap<string, string>) {
  const suggest = (input: unknown) => {
    const word = typeof input === 'string' ? input.trim() : '';
    const nearest = findNearest(word, values);
    // Other tools add arguments, as in `Bash(git:*)` and `mcp__server__tool`.
    const hint = hints.get(word.toLowerCase().replace(/(?:\(|__).*/s, ''));
    return hint ?? (nearest === undefined ? `use one of ${values.join(', ')}` : `did you mean ${nearest}?`);
  };
  return z.enum(values, { error: ({ input }) => `is not ${noun}; ${suggest(input)}` });
}

/** An empty list would either match nothing or lift the restriction, and its author may mean either. */
function restriction<T>(list: z.ZodType<T[]>, description: string) {
  const schema = list
    .refine(({ length }) => length > 0, 'is empty: add a value, or delete the key')
    .refine(({ length }) => length <= MAX_DEFINED_LIST_ITEMS, `has more than ${MAX_DEFINED_LIST_ITEMS} items`)
    .optional()
    .describe(description);
  RESTRICTIONS.add(schema);
  return schema;
}

function patterns(list: z.ZodType<string[]>, description: string) {
  const isShort = (pattern: string) => pattern.length <= MAX_PATTERN_CHARS;
  return restriction(
    list.refine((all) => all.every(isShort), `has an item of more than ${MAX_PATTERN_CHARS} characters`),
    description,
  );
}

/** Ignores case. Also splits `a, b` if an item is invalid, so that each gets its own fix. */
function wordsOf<T extends z.ZodType>(item: T) {
  const split = (each: unknown) =>
    typeof each === 'string' ? each.split(',').map((word) => word.trim().toLowerCase()) : [each];
  return z.preprocess((value) => [value].flat().flatMap(split), z.array(item));
}

const EventsSchema = wordsOf(oneOf('an event', EVENT_NAMES, EVENT_HINTS));

function expandWhen(when: unknown): unknown {
  if (!isObject(when)) return when === undefined ? when : { events: when };
  if (when.command !== undefined && when.schedule === undefined) return { events: COMMENT_KINDS, ...when };
  const hasMatchers = when.labels !== undefined && EventsSchema.safeParse(when.events).data?.includes('alert');
  return hasMatchers ? { ...when, labels: toMatcherList(when.labels) } : when;
}

const WhenSchema = z.preprocess(
  expandWhen,
  z.strictObject({
    events: restriction(
      EventsSchema,
      'The [events](docs/generals.md#events) that start the general. `when: issue` is short for `when: { events: issue }`.',
    ),
    paths: restriction(
      boundedPaths,
      'The general runs only if a changed file matches one of these [patterns](docs/reference/repository-settings.md#patterns). Lock files, generated files and vendored files count only if a pattern [names them](docs/reviews.md#review-a-lock-file-or-a-generated-file). Binary files never count.',
    ),
    /** Matchers for alerts, and otherwise patterns, so `checkLabels` has the rest of the checks. */
    labels: restriction(
      match.label.unwrap(),
      'The general runs only for these labels. The patterns may contain `*`, as in a [route](docs/configuration.md#routes). Adding one of the labels to an issue or pull request also starts the general.',
    ),
    repositories: patterns(
      listOf(repositorySelector),
      'The general runs only for these repositories. The patterns may contain `*`.',
    ),
    branches: patterns(
      match.branch.unwrap(),
      'The general runs only for these branches. The patterns may contain `*`, and `.*` is read as in [`reviews.branches`](docs/reference/repository-settings.md#patterns).',
    ),
    command: CommandNameSchema.optional()
      .describe(
        'The name of a [comment command](docs/automations.md#commands-loops-and-limits) that starts the general.',
      )
      .register(RESTRICTIONS),
    schedule: ScheduleSchema.shape.cron
      .optional()
      .describe('A cron expression. The general then runs at these times instead of for events.')
      .register(RESTRICTIONS),
    timeZone: ScheduleSchema.shape.timeZone
      .unwrap()
      .refine((zone) => !isAmbiguousZone(zone), AMBIGUOUS_ZONE_MESSAGE)
      .optional()
      .describe('The time zone of `when.schedule`.'),
  }),
);

const TOOL_GROUPS = ['kube_*', 'prometheus_*'] as const;
/** compat: 0.6.0 rejects a shared file that names `kube_leads`, which the other `kube_` tools imply. */
const DEFINABLE_TOOLS = TOOL_NAMES.filter((tool) => !isCodeTool(tool) && tool !== 'kube_leads');

const toolsSchema = wordsOf(oneOf('a tool', [...DEFINABLE_TOOLS, ...TOOL_GROUPS], TOOL_HINTS)).transform((names) =>
  DEFINABLE_TOOLS.filter((tool) => names.some((name) => name === tool || name === tool.replace(/_.*/, '_*'))),
);

/** A release note also makes a general watch and merge the pull requests of the developer general. */
const DEFINABLE_OUTPUTS = OUTPUT_KINDS.filter((output) => output !== 'release-note');

function budgetLimit(key: keyof typeof MAX_DEFINED_BUDGET) {
  const { minValue } = manifestBudget[key].unwrap();
  const max = MAX_DEFINED_BUDGET[key];
  const limit = z
    .int()
    .max(max, `must be at most ${max}: lower it, or use a directory with a manifest in node.generalsDir`);
  // The minimum of tokens depends on the instructions, so `checkTokenBudget` reports it.
  return (key === 'tokens' ? tokenCount(limit) : limit.min(minValue ?? 1))
    .optional()
    .describe(
      `${getDescription(manifestBudget[key])} The value has an [upper limit](docs/limits.md#markdown-generals).`,
    );
}

/** The card of a node lists them for each general, and has a size limit. */
const specialisationsSchema = listOf(
  z.string().regex(/^[\w .-]{1,24}$/, 'must be a word of at most 24 characters'),
).refine(({ length }) => length <= 3, 'has more than 3 items: remove some');

/** The front matter of a general. Defaults depend on `when`, so they are filled in later. */
export const FrontMatterSchema = z.strictObject({
  when: WhenSchema,
  where: restriction(
    wordsOf(z.string().refine((name) => clusterName.safeParse(name).success, WHERE_MESSAGE)),
    'The clusters in which the general runs: `any`, `each-cluster`, or a list of names. With a list, every listed cluster answers an alert, or a schedule that has no `when.repositories`. For other events, only one of the listed clusters answers.',
  ),
  incidents: RouteSchema.shape.incidents.describe(
    'With `on`, related alerts [share the general’s runs](docs/generals.md#alerts). With `off`, each notification starts the general.',
  ),
  title: z
    .string()
    .trim()
    .min(1)
    .max(MAX_TITLE_CHARS, `is longer than ${MAX_TITLE_CHARS} characters: shorten it`)
    .regex(/^[^\n@<>|`[\]]*$/, 'must be one line without @, <, >, |, `, [ and ], because it appears in comments')
    .optional()
    .describe(getDescription(manifest.title)),
  tools: toolsSchema
    .optional()
    .describe(
      'The [tools](docs/reference/general-files.md#tools) that the general may call. `kube_*` and `prometheus_*` stand for all tools with that prefix.',
    )
    .register(RESTRICTIONS),
  endpoint: manifest.endpoint.describe(
    'The [service](docs/services.md) that answers instead of a model. You cannot combine this key with `tools`.',
  ),
  modelClass: manifest.modelClass,
  budget: z
    .strictObject({
      turns: budgetLimit('turns'),
      tokens: budgetLimit('tokens'),
      seconds: budgetLimit('seconds'),
      perBatch: z.boolean().optional().describe(getDescription(manifestBudget.perBatch)),
    })
    .optional(),
  output: oneOf('an output', DEFINABLE_OUTPUTS, OUTPUT_HINTS)
    .optional()
    .describe(
      'How the answer is published. Every [output type](docs/generals.md#output-types) except `release-note` is allowed.',
    ),
  labels: listOf(manifest.labels.unwrap().element).optional().describe(getDescription(manifest.labels)),
  trust: restriction(match.trust.unwrap(), getDescription(manifest.trust)),
  approval: listOf(manifest.approval.unwrap().element)
    .optional()
    .describe(getDescription(manifest.approval))
    .register(RESTRICTIONS),
  data: z
    .record(z.string(), z.unknown(), 'must be a JSON schema with type: object')
    .optional()
    .describe(getDescription(manifest.data)),
  specialisations: restriction(specialisationsSchema, getDescription(manifest.specialisations)),
  looksAt: restriction(listOf(z.string().trim().min(1).max(200)), getDescription(manifest.looksAt)),
  replicas: manifest.replicas,
  name: z.string().optional().describe('This key has no effect. If you set it, it must match the file’s name.'),
  description: z.string().optional().describe('A note for people who read the file. It has no effect.'),
});
export type FrontMatter = z.infer<typeof FrontMatterSchema>;
