import * as z from 'zod';
import { PROOF_RESULTS } from '../display/proof-text.ts';
import { SUBJECT_STATUSES } from '../display/results-text.ts';
import { KindSchema, SeveritySchema } from '../events/event.ts';
import { EventIdSchema } from '../ids.ts';
import { AskedTreeSchema } from './ask.ts';
import type { Endpoints } from './endpoint.ts';
import { EffectViewSchema, SearchQuerySchema, SeverityCountsSchema } from './operator.ts';
import { ReviewViewSchema } from './review-view.ts';
import { DaySchema } from './usage.ts';

/** Results of the work, by subject and by day. Times are wall-clock milliseconds. */

const SubjectTypeSchema = z.enum(['pull-request', 'issue', 'alert', 'other']);
export type SubjectType = z.infer<typeof SubjectTypeSchema>;

const SubjectsQuerySchema = SearchQuerySchema.omit({ before: true }).extend({
  type: SubjectTypeSchema.optional(),
  status: z.enum(SUBJECT_STATUSES).optional().describe('Current status in the source system.'),
  unfixed: z
    .stringbool()
    .optional()
    .describe('Only pull requests, issues and alerts with an open finding, of `severity` or worse if given.'),
});
export type SubjectsQuery = z.output<typeof SubjectsQuerySchema>;

const SubjectLineSchema = z.object({
  subject: z.string(),
  type: SubjectTypeSchema,
  title: z.string(),
  /** At its source: open, draft, merged, closed, firing or resolved. */
  status: z.string().optional(),
  /** The worst display state among each general's latest tasks. Absent: no general had work. */
  state: z.string().optional(),
  /** Of an alert. */
  severity: SeveritySchema.optional(),
  /** Time of its newest event. */
  at: z.int(),
  /** Those that are neither fixed, resolved nor dismissed. */
  findings: SeverityCountsSchema,
});
export type SubjectLine = z.infer<typeof SubjectLineSchema>;

const FindingProofSchema = z.object({
  result: z.enum(PROOF_RESULTS),
  /** Commit at which the test ran. */
  head: z.string(),
  /** What the test shows, or why the finding was not reproduced. May be empty. */
  reason: z.string(),
  /** If reproduced: the test passed with the remark's suggestion, with another fix, or at the base. */
  passedWith: z.enum(['suggestion', 'fix', 'base']).optional(),
});
export type FindingProof = z.infer<typeof FindingProofSchema>;

const SubjectFindingSchema = z.object({
  severity: SeveritySchema,
  title: z.string(),
  /** Markdown. */
  detail: z.string(),
  /** reported: not a remark of a published review, so its outcome is not tracked. */
  state: z.enum(['open', 'reported', 'fixed', 'resolved', 'withdrawn', 'rejected']),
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

const TimelineTaskSchema = z.object({
  general: z.string(),
  /** Display state. */
  state: z.string(),
  node: z.string().optional(),
  startedAt: z.int().optional(),
  endedAt: z.int().optional(),
  /** Markdown. */
  summary: z.string().optional(),
  /** Why it is incomplete, has failed or waits. */
  problem: z.string().optional(),
  tree: AskedTreeSchema.optional(),
});
export type TimelineTask = z.infer<typeof TimelineTaskSchema>;

const TimelineEntrySchema = z.object({
  eventId: EventIdSchema,
  at: z.int(),
  kind: KindSchema,
  /** Where the kind would mislead: a retry, a replay, proofs, an alert. */
  label: z.string().optional(),
  actor: z.string(),
  tasks: z.array(TimelineTaskSchema),
  effects: z.array(EffectViewSchema),
});
export type TimelineEntry = z.infer<typeof TimelineEntrySchema>;

const CostSchema = z.object({
  tokens: z.int(),
  /** Billionths of a US dollar. */
  nanoUsd: z.int(),
  /** A model without a price was used, so the amount is a lower bound. */
  isUnpriced: z.boolean(),
});
export type Cost = z.infer<typeof CostSchema>;

const SubjectViewSchema = SubjectLineSchema.extend({
  author: z.string().optional(),
  /** Of an open pull request. */
  review: ReviewViewSchema.optional(),
  links: z.array(z.object({ name: z.string(), url: z.string() })),
  /** Unfixed ones first, then reproduced ones, then by severity. */
  findings: z.array(SubjectFindingSchema),
  /** Oldest first. */
  timeline: z.array(TimelineEntrySchema),
  /** Number of routine events that the timeline omits. */
  hidden: z.int(),
  /** Number of older events that are omitted from the whole view. */
  omitted: z.int(),
  /** Of all its tasks, with the generals that they asked. */
  tokens: z.int(),
  costUsd: z.number(),
});
export type SubjectView = z.infer<typeof SubjectViewSchema>;

const WorkCountsSchema = z.object({ done: z.int(), partial: z.int(), notDone: z.int() });
export type WorkCounts = z.infer<typeof WorkCountsSchema>;

const FiguresSchema = z.object({
  reviews: WorkCountsSchema,
  /** Median from the arrival of an event to the last answer of its complete review. */
  reviewMs: z.int().optional(),
  /** On pull requests, without those that were rejected or withdrawn. */
  findings: SeverityCountsSchema,
  /** Findings whose outcome is tracked, and how many of them were fixed. */
  tracked: z.int(),
  fixed: z.int(),
  pullRequests: z.int(),
  alerts: WorkCountsSchema,
  costNanoUsd: z.int(),
});
export type Figures = z.infer<typeof FiguresSchema>;

const OverviewSchema = z.object({
  /** UTC days, oldest first. Work counts on the day of its event. */
  days: z.array(FiguresSchema.extend({ day: DaySchema })),
  total: FiguresSchema,
  /** Set if the range starts before `node.retention`: before this time, only the cost is known. */
  keptSince: z.int().optional(),
});
export type Overview = z.infer<typeof OverviewSchema>;

export const RESULT_ENDPOINTS = {
  subjects: {
    method: 'GET',
    path: '/v1/subjects',
    summary: 'Pull requests, issues and alerts, by their newest event that matches a search',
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
    request: z.object({ subject: z.string().min(1).max(2_048), all: z.stringbool().optional() }),
    response: SubjectViewSchema,
  },
  overview: {
    method: 'GET',
    path: '/v1/overview',
    summary: 'Reviews, findings, pull requests, alerts and cost by day',
    access: 'viewer',
    request: z.object({ days: z.coerce.number().int().min(1).max(400).default(7) }),
    response: OverviewSchema,
    answerMs: 120_000,
  },
} as const satisfies Endpoints;
