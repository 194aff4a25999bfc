import * as z from 'zod';
import { BASE_RESULTS, PROOF_RESULTS } from '../display/proof-text.ts';
import { SUBJECT_STATUSES } from '../display/statuses.ts';
import { SeveritySchema } from '../events/event.ts';
import { IdSchema } from '../ids.ts';
import { DismissalSchema } from '../work/dismissal.ts';
import { ReviewStateSchema } from '../work/review-state.ts';
import { CostSchema } from './cost.ts';
import { IssueSchema } from './definitions.ts';
import type { Endpoints } from './endpoint.ts';
import { IncidentViewSchema } from './incidents.ts';
import { SearchQuerySchema, SeverityCountsSchema } from './operator.ts';
import { ReviewViewSchema } from './review-view.ts';
import { TimelineEntrySchema } from './timeline.ts';
import { DaySchema } from './usage.ts';

/** Results of the work, by subject and by day. Times are wall-clock milliseconds. */

const SubjectTypeSchema = z.enum(['pull-request', 'issue', 'alert', 'other']);
export type SubjectType = z.infer<typeof SubjectTypeSchema>;

const STATUS_CHOICES = `one or more of ${SUBJECT_STATUSES.join(', ')}, separated by commas`;

const SubjectsQuerySchema = SearchQuerySchema.omit({ before: true }).extend({
  type: SubjectTypeSchema.optional(),
  status: z
    .string()
    .max(200)
    .refine(
      (text) => text.split(',').every((each) => SUBJECT_STATUSES.some((status) => status === each)),
      `Use ${STATUS_CHOICES}`,
    )
    .optional()
    .describe(`Current status in the source system: ${STATUS_CHOICES}.`),
  review: ReviewStateSchema.shape.state.optional().describe('Only open pull requests whose review is in this state.'),
  incidents: z.stringbool().optional().describe('`false` omits the alerts, follow-ups and commands of incidents.'),
  unfixed: z
    .stringbool()
    .optional()
    .describe('Only pull requests, issues and alerts with an open finding, of `severity` or worse if given.'),
  dismissed: z
    .stringbool()
    .optional()
    .describe('Only pull requests with a finding that a person dismissed, of `severity` or worse if given.'),
});
export type SubjectsQuery = z.output<typeof SubjectsQuerySchema>;

export const DismissedFindingSchema = DismissalSchema.extend({ severity: SeveritySchema });

const SubjectLineSchema = z.object({
  subject: IdSchema,
  type: SubjectTypeSchema,
  title: z.string(),
  /** At its source: open, draft, merged, closed, firing or resolved. `unreported`: an alert's reminders have stopped. */
  status: z.string().optional(),
  /** The worst display state among each general's latest tasks. Absent: no general had work. */
  state: z.string().optional(),
  /** Of an alert. */
  severity: SeveritySchema.optional(),
  /** Of a group of alerts that fires: how many do. */
  firing: z.int().optional(),
  /** Only in a list: an alert of Alertmanager or Grafana, or a question or command about one. */
  isOfIncident: z.literal(true).optional(),
  author: z.string().optional(),
  /** Time of its newest event. Routine events count only if it has no others. */
  at: z.int(),
  /** Those that are neither fixed, resolved nor dismissed. */
  findings: SeverityCountsSchema,
  /** Reviews of this open pull request have expired, so findings up to this severity may be missing. */
  unknownUpTo: SeveritySchema.optional(),
  /** Findings that people dismissed. Absent: none. */
  dismissed: z.array(DismissedFindingSchema).optional(),
  /** Of an automation's run on a repository: the issue with its proposal. */
  proposal: z.string().optional(),
});
export type SubjectLine = z.infer<typeof SubjectLineSchema>;

const FindingProofSchema = z.object({
  result: z.enum(PROOF_RESULTS),
  /** Set if the test shows the behaviour. With `not-reproduced`, the label is "behaviour observed". */
  atBase: z.enum(BASE_RESULTS).optional(),
  /** Commit at which the test ran. */
  head: z.string(),
  /** What the test shows, or why the finding was not reproduced. May be empty. */
  reason: z.string(),
  /** If reproduced: the test passed with the remark's suggestion, with another fix, or at the base. */
  passedWith: z.enum(['suggestion', 'fix', 'base']).optional(),
});
export type FindingProof = z.infer<typeof FindingProofSchema>;

const SubjectFindingSchema = z.object({
  /** Of a remark on a pull request, such as `F-1a2b3c`. */
  id: IdSchema.optional(),
  severity: SeveritySchema,
  title: z.string(),
  /** Markdown. */
  detail: z.string(),
  /**
   * reported: not a remark of a published review, so its outcome is not tracked. resolved: a person resolved its thread
   * or overrode it.
   */
  state: z.enum(['open', 'reported', 'fixed', 'resolved', 'withdrawn', 'rejected']),
  /** Who dismissed a resolved or withdrawn finding. */
  dismissal: DismissalSchema.optional(),
  generals: z.array(z.string()),
  path: z.string().optional(),
  /** In the file at `head`. */
  line: z.int().optional(),
  head: z.string().optional(),
  code: z.object({ firstLine: z.int(), lines: z.array(z.string()).readonly() }).optional(),
  /** Why a finding with a line has no code. */
  codeProblem: z.string().optional(),
  proof: FindingProofSchema.optional(),
});
export type SubjectFinding = z.infer<typeof SubjectFindingSchema>;

export type Cost = z.infer<typeof CostSchema>;

const WorkCountsSchema = z.object({ done: z.int(), partial: z.int(), notDone: z.int() });
export type WorkCounts = z.infer<typeof WorkCountsSchema>;

/** All work on one head of a pull request. */
const ReviewLineSchema = z.object({
  head: z.string(),
  /** When it was first requested. */
  at: z.int(),
  /** After all retries. Absent while it is in progress, and if a push superseded it. */
  state: WorkCountsSchema.keyof().optional(),
  /** With its retries, the verification of findings, proofs, and the generals that were asked. */
  cost: CostSchema,
});
export type ReviewLine = z.infer<typeof ReviewLineSchema>;

/** A person's decision that one commit passes the check. */
export const HeadOverrideSchema = z.object({
  head: z.string(),
  /** Name of the base branch. */
  base: z.string(),
  by: z.string(),
  reason: z.string(),
  at: z.int(),
});
export type HeadOverrideLine = z.infer<typeof HeadOverrideSchema>;

const SubjectViewSchema = SubjectLineSchema.extend({
  /** The applied set pauses its repository. */
  isPaused: z.boolean().optional(),
  /** What its generals would post, but the current effects do not allow. */
  unposted: z.array(IssueSchema).optional(),
  // compat: 0.6.0 returns fewer fields, so the command line shows only the subject of such a node.
  /** Of an alert from Alertmanager or Grafana, and of a follow-up or command about one. */
  incident: IncidentViewSchema.optional().catch(undefined),
  /** Of an open pull request. */
  review: ReviewViewSchema.optional(),
  /** Oldest first. Absent: none. */
  overrides: z.array(HeadOverrideSchema).optional(),
  /** Overrides of findings that `findings` no longer has, because their review has expired. Absent: none. */
  expiredOverrides: z
    .array(z.object({ remark: z.string(), by: z.string(), reason: z.string(), at: z.int() }))
    .optional(),
  links: z.array(z.object({ name: z.string(), url: z.string() })),
  /** Unfixed ones first, then reproduced ones, then by severity. */
  findings: z.array(SubjectFindingSchema),
  /** Oldest first. */
  timeline: z.array(TimelineEntrySchema),
  /** Number of routine events that the timeline omits. */
  hidden: z.int(),
  /** Number of older events that the timeline omits. Their findings and cost are included. */
  omitted: z.int(),
  /**
   * Of all its tasks, with the generals that they asked and the verification of findings. For a pull request, also of
   * its development and its expired events.
   */
  tokens: z.int(),
  costUsd: z.number(),
  /** A model without a price was used, so `costUsd` is a lower bound. */
  isUnpriced: z.boolean().optional(),
  /** Set if the cost covers only the events since this time, because earlier ones may have expired. */
  costSince: z.int().optional(),
  /** Oldest first. */
  reviews: z.array(ReviewLineSchema).optional(),
});
export type SubjectView = z.infer<typeof SubjectViewSchema>;

const FiguresSchema = z.object({
  /** Heads of pull requests, by their state after all retries. */
  reviews: WorkCountsSchema,
  /** Median from the request of a complete review until its findings are posted, or else to its last answer. */
  reviewMs: z.int().optional(),
  /** On pull requests, without those that were rejected or withdrawn. */
  findings: SeverityCountsSchema,
  /** Findings whose outcome is tracked, and how many of them were fixed. */
  tracked: z.int(),
  fixed: z.int(),
  pullRequests: z.int(),
  alerts: WorkCountsSchema,
  costNanoUsd: z.int(),
  /** Median of the complete and partial reviews that called a model. */
  reviewCost: CostSchema.optional(),
  /** The cost of all reviews, divided by `fixed`. */
  fixCost: CostSchema.optional(),
});
export type Figures = z.infer<typeof FiguresSchema>;

const OverviewQuerySchema = z.object({
  days: z.coerce.number().int().min(1).max(400).default(7),
  hours: z.coerce.number().int().min(1).max(168).optional().describe('Figures by hour instead of by day.'),
  repository: z.string().min(1).max(2_048).optional(),
});
export type OverviewQuery = z.output<typeof OverviewQuerySchema>;

const OverviewSchema = z.object({
  /** UTC days, oldest first; empty if hours were requested. Work counts at the time of its first event. */
  days: z.array(FiguresSchema.extend({ day: DaySchema })),
  /** Oldest first, each with its start. */
  hours: z.array(FiguresSchema.extend({ at: z.int() })).optional(),
  total: FiguresSchema,
  /** A model without a price was used, so `costNanoUsd` is a lower bound. */
  isUnpriced: z.boolean().optional(),
  /** Set if the range starts before `node.retention`: before this time, only the cost by day is known. */
  keptSince: z.int().optional(),
});
export type Overview = z.infer<typeof OverviewSchema>;

export const RESULT_ENDPOINTS = {
  subjects: {
    method: 'GET',
    path: '/v1/subjects',
    summary: 'Pull requests, issues and alerts, newest first. Each filter may match another of their events',
    access: 'viewer',
    request: SubjectsQuerySchema,
    response: z.array(SubjectLineSchema),
    paged: true,
    answerMs: 120_000,
  },
  /** @throws MeshError `not-found` */
  subject: {
    method: 'GET',
    path: '/v1/subjects/show',
    summary: 'One pull request, issue or alert: state, findings, timeline and cost',
    access: 'viewer',
    request: z.object({
      subject: z.string().min(1).max(2_048),
      all: z.stringbool().optional(),
      event: z
        .string()
        .max(200)
        .optional()
        .describe('Of an alert: the notification whose incident is returned. Default: the latest.'),
    }),
    response: SubjectViewSchema,
  },
  overview: {
    method: 'GET',
    path: '/v1/overview',
    summary: 'Reviews, findings, pull requests, alerts and cost by day or hour',
    access: 'viewer',
    request: OverviewQuerySchema,
    response: OverviewSchema,
    answerMs: 120_000,
  },
} as const satisfies Endpoints;
