import * as z from 'zod';
import { KindSchema } from '../events/event.ts';
import { EventIdSchema, IdSchema, PeerIdSchema, SlotIdSchema } from '../ids.ts';
import { decisionFields } from '../work/decision.ts';
import { HoldSchema } from '../work/hold.ts';
import { OfflineHolderSchema } from '../work/offline-holder.ts';
import { RUN_KINDS, RunIdSchema } from '../work/run.ts';
import type { Endpoints } from './endpoint.ts';
import { RouteTestViewSchema } from './operator.ts';
import { pageFields } from './page.ts';
import { ReviewViewSchema } from './review-view.ts';

/**
 * Work of the org that is in progress or dead-lettered, and the operator's actions on it. Any node of the org serves
 * these.
 */

/** Without a state: only tasks that have not ended. */
const TasksQuerySchema = z.object({
  ...pageFields(),
  state: z.string().optional(),
  general: z.string().optional(),
});
export type TasksQuery = z.input<typeof TasksQuerySchema>;

/**
 * One slot of an open event, a general that the event waits for, or a review without an open task: its state is
 * `pending` or `given-up`.
 */
const TaskLineSchema = z.object({
  eventId: EventIdSchema,
  /** `<general>` or `<general>@<cluster>`. */
  slot: IdSchema,
  general: z.string(),
  kind: KindSchema,
  subject: IdSchema,
  state: z.string(),
  hold: HoldSchema.optional(),
  priority: z.string().optional(),
  /** When the task entered this state. */
  since: z.int(),
  /** Peer id of the node that has the task, and the node's name if it is known. */
  node: PeerIdSchema.optional(),
  nodeName: z.string().optional(),
  /** Number of started executions. */
  attempts: z.int(),
  /** The reason for the state: the last failure, or what the task waits for. */
  note: z.string().optional(),
  offline: OfflineHolderSchema.optional(),
  /** When a postponed task or a pending review is retried. */
  nextAttemptAt: z.int().optional(),
  /** What an operator can do about a review. */
  fix: z.string().optional(),
});
export type TaskLine = z.infer<typeof TaskLineSchema>;

/** Without a field: all dead letters. */
const DeadLetterSelectionSchema = z.strictObject({
  /** Id of a cause. */
  cause: z.string().optional(),
  general: z.string().optional(),
});
export type DeadLetterSelection = z.infer<typeof DeadLetterSelectionSchema>;

const SelectionOrderSchema = DeadLetterSelectionSchema.extend(decisionFields);

const DeadLettersQuerySchema = z.object({ ...pageFields(), ...DeadLetterSelectionSchema.shape });
export type DeadLettersQuery = z.input<typeof DeadLettersQuerySchema>;

/** A slot in the dead-letter queue. */
const DeadLetterSchema = z.object({
  eventId: EventIdSchema,
  slot: SlotIdSchema,
  general: z.string(),
  kind: KindSchema,
  subject: IdSchema,
  repository: IdSchema,
  at: z.int(),
  reason: z.string(),
  /** What a person can do about the last failure. */
  fix: z.string().optional(),
  attempts: z.int(),
  /** How often an operator retried the slot. */
  round: z.int(),
  dropped: z.boolean(),
  /** Set if a retry cannot succeed, and is rejected. */
  isFinal: z.boolean().optional(),
  /** Its cause, and how many dead letters across all pages share it. */
  cause: z.object({ id: IdSchema, count: z.int() }),
});
export type DeadLetter = z.infer<typeof DeadLetterSchema>;

/** An event id or a suffix of one, and one of its slots. Without a slot: all dead slots of the event. */
const DeadLetterRequestSchema = z.strictObject({ id: z.string(), slot: z.string().optional(), ...decisionFields });

/** The slots that an operator changed. */
const DeadLetterChangeSchema = z.object({ eventId: EventIdSchema, slots: z.array(SlotIdSchema) });
export type DeadLetterChange = z.infer<typeof DeadLetterChangeSchema>;

/** Without a general: all reviewers of the pull request that have not finished. */
const ReviewRetryRequestSchema = z.strictObject({
  subject: z.string().min(1).max(2_048),
  general: z.string().max(200).optional(),
});
export type ReviewRetryRequest = z.infer<typeof ReviewRetryRequestSchema>;

const ReplayRequestSchema = z.strictObject({
  /** An event id, or a suffix of one. */
  id: z.string(),
  /** Only this general gets the new event. */
  to: z.string().optional(),
  /** Only reports where the new event would go. */
  dryRun: z.boolean().optional(),
});
export type ReplayRequest = z.infer<typeof ReplayRequestSchema>;

const ReplayViewSchema = z.object({
  /** The new event; absent for a dry run. */
  eventId: EventIdSchema.optional(),
  /** The event that is replayed. */
  causationid: EventIdSchema,
  hops: z.int(),
  to: z.string().optional(),
  /** Only an orchestrator knows it. */
  route: RouteTestViewSchema.optional(),
});
export type ReplayView = z.infer<typeof ReplayViewSchema>;

const LocksQuerySchema = z.object({ repository: z.string().optional() });

/** A run that writes to a branch of a repository, or waits for the branch (E3). */
const LockLineSchema = z.object({
  repository: IdSchema,
  branch: z.string(),
  state: z.enum(['holds', 'waits']),
  /** Queue position: 0 for the holder, 1 for the first waiter. */
  place: z.int().nonnegative(),
  /** Since when the run holds the branch, or waits. */
  since: z.int(),
  run: RunIdSchema,
  attempt: z.int(),
  kind: z.enum(RUN_KINDS),
  eventId: EventIdSchema,
  slot: SlotIdSchema,
  /** Home of the repository: its controller decides. */
  cluster: z.string(),
  /** Every branch that the run writes to: a run acquires all of them atomically. */
  branches: z.array(z.string()),
});
export type LockLine = z.infer<typeof LockLineSchema>;

export const WORK_ENDPOINTS = {
  /** Tasks of the oldest event first. */
  tasks: {
    method: 'GET',
    path: '/v1/tasks',
    summary: 'Tasks of open events, oldest event first, then pending reviews',
    access: 'viewer',
    request: TasksQuerySchema,
    response: z.array(TaskLineSchema),
    paged: true,
  },
  /** Newest first. */
  deadLetters: {
    method: 'GET',
    path: '/v1/dlq',
    summary: 'Dead letters, newest first',
    access: 'viewer',
    request: DeadLettersQuerySchema,
    response: z.array(DeadLetterSchema),
    paged: true,
  },
  /** Sorted by repository and branch; the holder of a branch first, then its queue. */
  locks: {
    method: 'GET',
    path: '/v1/locks',
    summary: 'Branches that runs write to, each with its holder and the queued runs',
    access: 'viewer',
    request: LocksQuerySchema,
    response: z.array(LockLineSchema),
  },
  /** Resolves once the order is recorded, like `drop`. @throws MeshError `not-found`, `state-changed`, `retry-futile` */
  retry: {
    method: 'POST',
    path: '/v1/dlq/retry',
    summary: 'Retry the dead letters, failed tasks or unfinished reviews of an event',
    access: 'operator',
    speaker: 'by',
    request: DeadLetterRequestSchema,
    response: DeadLetterChangeSchema,
  },
  drop: {
    method: 'POST',
    path: '/v1/dlq/drop',
    summary: 'Remove the dead letters of an event from the queue; they stay in the log',
    access: 'operator',
    speaker: 'by',
    request: DeadLetterRequestSchema,
    response: DeadLetterChangeSchema,
  },
  /** Returns the events that it changed. @throws MeshError `not-found` for a cause that no dead letter has */
  retryAll: {
    method: 'POST',
    path: '/v1/dlq/retry-all',
    summary: 'Retry all dead letters, or those of one cause or general',
    access: 'operator',
    speaker: 'by',
    request: SelectionOrderSchema,
    response: z.array(DeadLetterChangeSchema),
    answerMs: 600_000,
  },
  dropAll: {
    method: 'POST',
    path: '/v1/dlq/drop-all',
    summary: 'Remove all dead letters from the queue, or those of one cause or general',
    access: 'operator',
    speaker: 'by',
    request: SelectionOrderSchema,
    response: z.array(DeadLetterChangeSchema),
    answerMs: 600_000,
  },
  /** Sorted by subject. */
  stalledReviews: {
    method: 'GET',
    path: '/v1/reviews/stalled',
    summary: 'Open pull requests whose review has failed permanently, or is waiting for a retry or a node',
    access: 'viewer',
    request: z.object(pageFields()),
    response: z.array(ReviewViewSchema),
    paged: true,
  },
  /** Returns the tasks that are repeated. @throws MeshError `not-found`, `not-allowed` */
  retryReview: {
    method: 'POST',
    path: '/v1/reviews/retry',
    summary: 'Retry the pending or failed review of a pull request now',
    access: 'operator',
    request: ReviewRetryRequestSchema,
    response: z.array(DeadLetterChangeSchema),
  },
  /** Resolves once the new event is recorded. @throws MeshError `not-found` */
  replay: {
    method: 'POST',
    path: '/v1/replay',
    summary: 'Replay an event',
    access: 'operator',
    request: ReplayRequestSchema,
    response: ReplayViewSchema,
  },
} as const satisfies Endpoints;
