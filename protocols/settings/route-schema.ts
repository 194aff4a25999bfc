import * as z from 'zod';
import { KindSchema, SeveritySchema, TrustSchema } from '../events/event.ts';
import { READERS } from '../events/event-constants.ts';
import { resolveGeneralName } from '../generals.ts';
import { DevelopmentStepSchema, PrioritySchema, ReviewStepSchema, RouteStrategySchema } from '../work/dispatch.ts';
import { MAX_QUESTION_CHARS } from '../work/question.ts';
import { findCronProblem, isTimeZone } from './cron.ts';
import { MatchersSchema } from './matchers.ts';
import { RESTRICTIONS } from './off.ts';
import { normalizePattern } from './pattern.ts';
import { listOf } from './type-hints.ts';
import { duration, eventRepositoryPattern } from './values.ts';

/** Each additional variant increases the sample size that a comparison needs. */
const MAX_VARIANTS = 8;

export const generalNameSchema = z
  .string()
  .regex(/^[a-z0-9][a-z0-9-]*$/, 'is not a valid general name: use lowercase letters, digits and -')
  .transform(resolveGeneralName);

const glob = z.string().min(1).transform(normalizePattern);

const orgName = z.string().regex(/^[a-z0-9][a-z0-9-]{0,62}$/, 'is not a valid org name');

export const MatchSchema = z
  .strictObject({
    kind: listOf(KindSchema).optional().describe('Kinds of event, e.g. pr_created.'),
    type: listOf(glob)
      .optional()
      .describe(
        'Event types, which are more specific than kinds, e.g. com.github.check_suite.completed. * matches any part.',
      ),
    repository: listOf(eventRepositoryPattern)
      .optional()
      .describe('`owner/name`; * matches any part of a name, e.g. acme/*.'),
    label: listOf(glob)
      .optional()
      .describe('Matches pull requests and issues that have one of these labels. * is a wildcard.'),
    branch: listOf(glob)
      .optional()
      .describe(
        'Branch of the event, or base branch of the pull request. * is a wildcard, and .* is read as in reviews.branches.',
      ),
    trust: listOf(TrustSchema)
      .optional()
      .describe('Matches events whose actor has one of these roles in the repository.'),
    severity: listOf(SeveritySchema).optional().describe('Matches alerts with one of these severities.'),
    alertLabels: MatchersSchema.optional().describe(
      'Alertmanager matchers, such as `team="db"`. Matches a notification in which one new alert satisfies all of them (docs/notices.md).',
    ),
    ci: listOf(z.enum(['failed']))
      .optional()
      .describe('`failed` matches the event that reports a failed or timed-out CI run.'),
    development: listOf(DevelopmentStepSchema)
      .optional()
      .describe(
        'Matches a step in the development of an issue or pull request. begins: an issue now has both the label ready-for-dev and an approved text (docs/people.md). reviewed: an authorised person commented on a pull request of the developer general. approved: an authorised person approved such a pull request, and `approvals.autoMerge` lists the repository. fix: an authorised person commented `/mindmesh fix` on any other pull request. prove: an authorised person commented `/mindmesh prove`, or `reviews.prove` of the repository requests proofs. repair: a pull request of the developer general has a failed check, a blocking finding, or an updated base branch.',
      ),
    review: listOf(ReviewStepSchema)
      .optional()
      .describe(
        'Matches what an event means for the review of a pull request. changed: a pull request has new commits or another base, was reopened or is ready for review. asked: an authorised person commented `/mindmesh review`. why: an authorised person commented `/mindmesh why`. over: a review is requested, written or due, but the pull request is closed. reply: a review has neither a verdict nor text; GitHub sends such a review for each reply in a thread. question: a person replied in a thread or commented `/mindmesh ask`, which a built-in general may answer (docs/reviews.md).',
      ),
    readers: listOf(z.enum(READERS))
      .optional()
      .describe(
        'Matches who would read a comment on the issue or pull request. bot: a program opened the issue and will not answer. nobody: the issue or pull request is deleted, transferred, locked or archived. people: all other cases.',
      ),
  })
  .prefault({});

for (const condition of Object.values(MatchSchema.unwrap().shape)) RESTRICTIONS.add(condition);

export const ScheduleSchema = z.strictObject({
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
    .refine(isTimeZone, 'is not a time zone like Europe/Berlin')
    .default('UTC')
    .describe('Time zone of the expression, such as Europe/Berlin.'),
  ask: z
    .string()
    .trim()
    .min(1)
    .max(MAX_QUESTION_CHARS)
    .describe(`Prompt for the generals, at most ${MAX_QUESTION_CHARS} characters.`),
  clusters: listOf(z.string().min(1))
    .refine((clusters) => clusters.length > 0, 'is empty: omit it to allow any cluster')
    .optional()
    .describe('Clusters whose generals may answer. Default: any.')
    .register(RESTRICTIONS),
  catchUp: duration('1h')
    .refine((ms) => ms >= 60_000, 'must be at least 1m')
    .describe(
      'How long after a missed time the route still fires, if no orchestrator was running: 1m to node.retention. With 7d, a weekly route does not lose its week.',
    ),
});

export const RouteSchema = z.strictObject({
  name: z
    .string()
    .regex(/^[\w.-]{1,63}$/, 'is not a valid route name: use at most 63 letters, digits, dots, underscores and hyphens')
    .optional()
    .describe(
      'Shown by `mindmesh explain`. A route with the name of a built-in one replaces it. Default: route-1, route-2, …',
    ),
  match: MatchSchema.describe(
    'Every condition must match; for a list other than `alertLabels`, any item. Empty matches every event.',
  ),
  schedule: ScheduleSchema.optional()
    .describe(
      'Fires the route on a schedule instead of on `match`, once per scheduled time across the whole mesh (docs/scheduling.md).',
    )
    .register(RESTRICTIONS),
  generals: listOf(generalNameSchema)
    .default([])
    .describe('Generals that get the event. If empty, this route sends the event to no general.'),
  orgs: listOf(orgName)
    .optional()
    .describe(
      'Organisations whose generals may do the work, e.g. [self, globex]. This org’s generals are preferred. If none can take the work, the other orgs are compared by load, speed and failures. The policy must share the event (docs/organisations.md). Default: [self].',
    ),
  alsoAsk: listOf(orgName.refine((name) => name !== 'self', 'must be a partner org: list self in `orgs` instead'))
    .optional()
    .describe(
      'Partners whose generals get the event in addition, for a second opinion, if the policy shares it (docs/organisations.md).',
    ),
  enabled: z.boolean().default(true).describe('`false` removes the built-in route of this name.'),
  capabilities: listOf(z.string().min(1))
    .optional()
    .describe("Specialisations that the capability strategy looks for. Default: the event's labels and its kind."),
  strategy: RouteStrategySchema.default('round_robin').describe(
    'How to choose among the instances of a general. broadcast: one instance in every cluster. round_robin: each instance in turn. load_balanced: the least busy instance. capability: the instance whose specialisations fit best. learned: one of the route’s generals, chosen by the outcomes of its findings (docs/outcomes.md).',
  ),
  priority: PrioritySchema.default('normal').describe(
    'Priority of this route’s tasks: of the tasks that wait at one orchestrator, or on one node, those with a higher priority run first.',
  ),
  incidents: z
    .enum(['on', 'off'])
    .optional()
    .describe(
      'With `on`, incidents and `alerts.investigationsPerHour` limit how often your own generals run for alerts. Every matching route that names a general must have it on. Default: on with `match.alertLabels`, otherwise off.',
    ),
  variants: createVariantsSchema(),
});
export type WrittenRoute = z.infer<typeof RouteSchema>;

function createVariantsSchema() {
  const variant = z.strictObject({
    name: z
      .string()
      .regex(
        /^[\w.-]{1,63}$/,
        'is not a valid variant name: use at most 63 letters, digits, dots, underscores and hyphens',
      )
      .describe('Shown by `mindmesh explain` and `mindmesh experiments`.'),
    weight: z
      .int()
      .min(1)
      .max(1_000)
      .default(1)
      .describe('Relative share of the route’s pull requests, issues and alerts that this variant gets.'),
    generals: listOf(generalNameSchema)
      .optional()
      .describe('Generals that get the events of this variant. Default: the route’s generals.'),
    strategy: RouteStrategySchema.optional().describe('Default: the route’s strategy.'),
    model: z
      .string()
      .regex(/^[^/\s]{1,63}\/\S{1,200}$/, 'must be PROVIDER/MODEL, like openai/gpt-6-luna')
      .optional()
      .describe(
        '`PROVIDER/MODEL`: the only model that this variant’s generals use. Tasks go only to nodes that have it in `model`. Default: the models of the node.',
      ),
  });
  return listOf(variant)
    .refine(({ length }) => length >= 2 && length <= MAX_VARIANTS, `must have 2 to ${MAX_VARIANTS} variants`)
    .refine((all) => new Set(all.map(({ name }) => name)).size === all.length, 'has two variants with the same name')
    .optional()
    .describe(
      'Splits the route’s pull requests, issues and alerts between these variants, which `mindmesh experiments` compares with the first (docs/outcomes.md).',
    );
}
