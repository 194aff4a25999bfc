import * as z from 'zod';
import { SetStampSchema } from '../definitions/set-stamp.ts';
import { MeshEventSchema } from '../events/event.ts';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';
import { PERMISSIONS } from '../repositories/permission.ts';
import { ReviewTeamSchema } from './review-team.ts';

/** Headers of frames on `/mindmesh/dispatch/1` (W3). `id` pairs a reply with its request on the long-lived stream. */
const taskFields = { eventId: EventIdSchema, slot: SlotIdSchema };

export const PRIORITIES = ['blocker', 'critical', 'high', 'normal', 'low', 'background'] as const;
export const PrioritySchema = z.enum(PRIORITIES);
export type Priority = z.infer<typeof PrioritySchema>;

/** How instances of a routed general are chosen: `broadcast` uses one in every cluster, the others use a single one. */
export const STRATEGIES = ['broadcast', 'round_robin', 'load_balanced', 'capability'] as const;
export const StrategySchema = z.enum(STRATEGIES);
export type Strategy = z.infer<typeof StrategySchema>;

/** `learned` chooses among the generals of a route by their outcomes. Records show it as `load_balanced`. */
export const RouteStrategySchema = z.enum([...STRATEGIES, 'learned']);
export type RouteStrategy = z.infer<typeof RouteStrategySchema>;

/**
 * What an event means for the developer general.
 * - begins: an issue's text now has both the label and an approval. Only one event per text has this step.
 * - reviewed: an authorised person commented on the developer's pull request.
 * - approved: an authorised person approved it, which may merge it.
 * - fix: an authorised person commented `/mindmesh fix` on any other pull request.
 * - prove: an authorised person commented `/mindmesh prove`, or `reviews.prove` requests proofs.
 * - repair: the records suggest that the developer's pull request needs a repair.
 */
export const DevelopmentStepSchema = z.enum(['begins', 'reviewed', 'approved', 'fix', 'prove', 'repair']);
export type DevelopmentStep = z.infer<typeof DevelopmentStepSchema>;

/**
 * What an event means for the reviews of a pull request.
 * - changed: there may be something new to review.
 * - asked: an authorised person requested a review in a comment.
 * - why: an authorised person asked why there is no review.
 * - over: a review was requested or would be due, but the pull request is closed.
 * - reply: a review has neither verdict nor text.
 * - question: a person replied in a thread, or commented `/mindmesh ask`.
 */
export const ReviewStepSchema = z.enum(['changed', 'asked', 'why', 'over', 'reply', 'question']);
export type ReviewStep = z.infer<typeof ReviewStepSchema>;

export const OfferSchema = z.object({
  ...taskFields,
  type: z.literal('offer'),
  general: z.string(),
  subject: z.string(),
  number: z.int().nonnegative(),
  priority: PrioritySchema,
  /** Number of executions of this slot so far, on all nodes. A repeat with the same number is the same offer. */
  attempts: z.int().nonnegative(),
  /** Wall-clock time after which the task is no longer tried. */
  deadline: z.int().nonnegative(),
  /** The event of an earlier task of this slot and subject. Until the node holds it, or it ends, this one must wait (W2). */
  after: EventIdSchema.optional(),
  /** `PROVIDER/MODEL` of a variant: the only model to ask. */
  model: z.string().optional(),
  /** As in the decision, so that a node follows the owner's `routing.reviewers`. */
  team: ReviewTeamSchema.optional(),
  /** The applied set of the decision. Absent: the owner followed none. */
  definitions: SetStampSchema.optional(),
  /** The recorded permission of the event's actor, because the offer may arrive before that record. */
  actorPermission: z.enum(PERMISSIONS).optional(),
  event: MeshEventSchema,
});
export type Offer = z.infer<typeof OfferSchema>;

export const OfferReplySchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('accept') }),
  z.object({
    type: z.literal('busy'),
    retryAfterMs: z.int().nonnegative(),
    /** Unavailable service that the general waits for. */
    away: z.string().optional(),
  }),
  z.object({ type: z.literal('refuse'), reason: z.string(), final: z.boolean() }),
]);
export type OfferReply = z.infer<typeof OfferReplySchema>;

/** Renews the 90 s lease (W3). */
export const RunningNoteSchema = z.object({
  ...taskFields,
  type: z.literal('running'),
  attempt: z.int().positive(),
  /** The task waits for a person or for a run. Other tasks may use its capacity in the meantime. */
  isParked: z.literal(true).optional(),
});
/** Hints that the sender's log has a `done` or `failed` record. Only that record decides. */
export const ResultHintSchema = z.object({ ...taskFields, type: z.literal('result'), ok: z.boolean() });

const NoteSchema = z.discriminatedUnion('type', [RunningNoteSchema, ResultHintSchema]);
export type Note = z.infer<typeof NoteSchema>;

export const DispatchRequestSchema = z.discriminatedUnion('type', [OfferSchema, RunningNoteSchema, ResultHintSchema]);

export const RUNNING_INTERVAL_MS = 30_000;
/** After three missed `running` notes, the executor is considered unavailable. */
export const LEASE_MS = 90_000;
/** Timeout for the reply to an offer. Accepting takes one synced write, which a slow disk may delay. */
export const OFFER_DEADLINE_MS = 10_000;
/** Maximum number of executions of one slot, on all nodes together (W4). */
export const MAX_ATTEMPTS = 8;

/** The part of a shared limit that background work may fill. */
export const BACKGROUND_SHARE = 0.5;
