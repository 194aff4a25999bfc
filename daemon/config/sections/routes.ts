import * as z from 'zod';
import { KindSchema, SeveritySchema, TrustSchema } from '../../../protocols/events/event.ts';
import { READERS } from '../../../protocols/events/event-constants.ts';
import { resolveGeneralName, UNROUTED_GENERAL } from '../../../protocols/generals.ts';
import { normalizePattern } from '../../../protocols/settings/pattern.ts';
import { listOf } from '../../../protocols/settings/type-hints.ts';
import { DAY_MS } from '../../../protocols/time.ts';
import {
  DevelopmentStepSchema,
  PrioritySchema,
  ReviewStepSchema,
  RouteStrategySchema,
} from '../../../protocols/work/dispatch.ts';
import { MAX_QUESTION_CHARS } from '../../../protocols/work/question.ts';
import { findCronProblem, isTimeZone } from '../cron.ts';
import type { Section } from '../section.ts';
import { asText, duration, eventRepositoryPattern } from '../values.ts';

/** Each further variant makes every comparison need more subjects. */
const MAX_VARIANTS = 8;

const generalNameSchema = z
  .string()
  .regex(/^[a-z0-9][a-z0-9-]*$/, 'is not a valid name of a general: use lowercase letters, digits and -')
  .transform(resolveGeneralName);

const glob = z.string().min(1).transform(normalizePattern);

const orgName = z.string().regex(/^[a-z0-9][a-z0-9-]{0,62}$/, 'is not the name of an org');

const MatchSchema = z
  .strictObject({
    kind: listOf(KindSchema).optional().describe('Kinds of event, e.g. pr_created.'),
    type: listOf(glob)
      .optional()
      .describe('Types of event, finer than kinds, e.g. com.github.check_suite.completed. * matches any part.'),
    repository: listOf(eventRepositoryPattern)
      .optional()
      .describe('`owner/name`; * matches any part of a name, e.g. acme/*.'),
    label: listOf(glob).optional().describe('Label of the pull request or issue.'),
    branch: listOf(glob).optional().describe('Branch of the event, or base branch of the pull request; * as above.'),
    trust: listOf(TrustSchema).optional().describe('Role of the actor in the repository.'),
    severity: listOf(SeveritySchema).optional().describe('Severity of an alert.'),
    development: listOf(DevelopmentStepSchema)
      .optional()
      .describe(
        'begins: the event completes the label ready-for-dev and the approval of an issue’s text (docs/people.md). reviewed: an authorised person commented on a pull request opened by a developer of the mesh. approved: an authorised person approved it, and `approvals.autoMerge` names the repository. fix: an authorised person commented `/mindmesh fix` on any other pull request. repair: a check of a developer’s pull request failed, a finding blocks it, or its base moved.',
      ),
    review: listOf(ReviewStepSchema)
      .optional()
      .describe(
        'changed: a pull request has new commits or another base, was reopened or is ready for review. asked: an authorised person commented `/mindmesh review`. why: an authorised person commented `/mindmesh why`. over: a review is requested or written, but the pull request is closed. reply: a review has neither verdict nor text, as GitHub sends one for each reply in a thread. question: a person replied in a thread or commented `/mindmesh ask`, which a shipped general may answer (docs/conversations.md).',
      ),
    readers: listOf(z.enum(READERS))
      .optional()
      .describe(
        'Who reads comments on the subject. bot: a program opened the issue and will not answer. nobody: the subject is deleted, transferred, locked or archived. Otherwise people.',
      ),
  })
  .prefault({});

const ScheduleSchema = z.strictObject({
  cron: z
    .string()
    .trim()
    .superRefine((cron, ctx) => {
      const message = findCronProblem(cron);
      if (message !== undefined) ctx.addIssue({ code: 'custom', message });
    })
    .describe('Minute, hour, day, month and weekday, such as "0 8 * * MON-FRI".'),
  timeZone: z
    .string()
    .refine(isTimeZone, 'is not the name of a time zone, such as Europe/Berlin; abbreviations like BST are ambiguous')
    .default('UTC')
    .describe('Time zone of the expression, such as Europe/Berlin.'),
  ask: z
    .string()
    .trim()
    .min(1)
    .max(MAX_QUESTION_CHARS)
    .describe(`What the generals are asked, in at most ${MAX_QUESTION_CHARS} characters.`),
  clusters: listOf(z.string().min(1))
    .refine((clusters) => clusters.length > 0, 'names no cluster; leave it out to allow any')
    .optional()
    .describe('Clusters whose generals may answer. Default: any.'),
  catchUp: duration('1h')
    .refine((ms) => ms >= 60_000 && ms <= DAY_MS, 'must be between 1m and 24h')
    .describe('How late a time is still fired, if no orchestrator was running then: 1m to 24h.'),
});

const RouteSchema = z.strictObject({
  name: z
    .string()
    .regex(/^[\w.-]{1,63}$/, 'is not a valid name of a route: use letters, digits, . _ -, at most 63')
    .optional()
    .describe('Shown by explain. A route with the name of a built-in one replaces it. Default: route-1, route-2, …'),
  match: MatchSchema.describe('Every condition must match; for a list, any item. Empty matches every event.'),
  schedule: ScheduleSchema.optional().describe(
    'Fires the route at set times, in place of `match`: once for each time in the whole mesh (docs/scheduling.md).',
  ),
  generals: listOf(generalNameSchema)
    .default([])
    .describe('Generals that get the event. With none, this route sends it nowhere.'),
  orgs: listOf(orgName)
    .optional()
    .describe(
      'Organisations whose generals may do the work, e.g. [self, globex]. Own generals come first; if none can take the work, the others are compared by load, speed and failures. The policy must share the event (docs/organisations.md). Default: [self].',
    ),
  alsoAsk: listOf(orgName.refine((name) => name !== 'self', 'is not a partner: own generals are asked by `orgs`'))
    .optional()
    .describe(
      'Partners whose generals get the event in addition, for a second opinion, if the policy shares it (docs/organisations.md).',
    ),
  enabled: z.boolean().default(true).describe('false removes the built-in route of this name.'),
  capabilities: listOf(z.string().min(1))
    .optional()
    .describe("Specialisations that the capability strategy looks for. Default: the event's labels and its kind."),
  strategy: RouteStrategySchema.default('round_robin').describe(
    'broadcast: the general in every cluster. The others pick one instance: round_robin in turn, load_balanced the least busy, capability the best fit. learned picks one of the generals by the outcomes of its remarks (docs/outcomes.md).',
  ),
  priority: PrioritySchema.default('normal').describe('Order in which queued work is done.'),
  variants: createVariantsSchema(generalNameSchema),
});

export const routesSection = {
  name: 'routes',
  about:
    'Which generals get which events: custom rules, in addition to the built-in ones. `mindmesh routes` lists all, `mindmesh routes test` tries them. Used by orchestrators.',
  schema: listOf(RouteSchema).default([]),
  variables: [],
  flags: [],
} as const satisfies Section;

const routingSchema = z
  .strictObject({
    defaults: z.boolean().default(true).describe('Keep the built-in routes. With false, only `routes` apply.'),
    unrouted: generalNameSchema
      .prefault(UNROUTED_GENERAL)
      .describe('General for events that no route matches, round robin.'),
    nearFirst: z
      .boolean()
      .default(false)
      .describe(
        "Prefer nodes in the orchestrator's own region (`node.region`); use others only while those are full or offline. By default, `load_balanced` prefers the own region only among equally loaded nodes.",
      ),
    deadline: duration('24h').describe('How long a task is retried before it becomes a dead letter.'),
    waitingDeadline: duration('7d').describe('The same limit while no node offers the general.'),
  })
  .prefault({});

export const routingSection = {
  name: 'routing',
  about: 'Deadlines and defaults of routing. Used by orchestrators.',
  schema: routingSchema,
  variables: [],
  flags: [
    {
      name: 'unrouted',
      key: 'routing.unrouted',
      parse: asText,
      value: 'GENERAL',
      help: 'general for events that no route matches',
    },
  ],
} as const satisfies Section;

function createVariantsSchema(generalNameSchema: z.ZodType<string, string>) {
  const variant = z.strictObject({
    name: z
      .string()
      .regex(/^[\w.-]{1,63}$/, 'is not a valid name of a variant: use letters, digits, . _ -, at most 63')
      .describe('Shown by explain and experiments.'),
    weight: z.int().min(1).max(1_000).default(1).describe('Its share of the subjects, relative to the other weights.'),
    generals: listOf(generalNameSchema).optional().describe('Default: those of the route.'),
    strategy: RouteStrategySchema.optional().describe('Default: that of the route.'),
    model: z
      .string()
      .regex(/^[^/\s]{1,63}\/\S{1,200}$/, 'is not a model of a provider, like openai/gpt-6-luna')
      .optional()
      .describe(
        '`PROVIDER/MODEL`: the only model that its generals ask. Tasks go only to nodes that have it in `model`. Default: the models of the node.',
      ),
  });
  return listOf(variant)
    .refine(({ length }) => length >= 2 && length <= MAX_VARIANTS, `needs 2 to ${MAX_VARIANTS} variants`)
    .refine((all) => new Set(all.map(({ name }) => name)).size === all.length, 'has two variants with the same name')
    .optional()
    .describe(
      'Splits the subjects of the route between these variants, which `mindmesh experiments` compares with the first (docs/outcomes.md).',
    );
}
