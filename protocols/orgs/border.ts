import * as z from 'zod';
import { BlobNameSchema } from '../blob.ts';
import { EventDataSchema, KindSchema, SeveritySchema } from '../events/event.ts';
import { compareText, computeDigest, PeerIdSchema } from '../ids.ts';
import { PrioritySchema } from '../work/dispatch.ts';
import { AnswerSchema, IncompleteSchema, UsageSchema } from '../work/result.ts';
import { CredentialSchema } from './credential.ts';
import { AttestationSchema } from './proof.ts';

/**
 * Messages between two orgs (T1, W7). The dialling node presents its credential first and learns nothing before that.
 * Afterwards each side serves the requests of the other.
 */
export const BORDER_PROTOCOL = '/mindmesh/border/1';
export const BORDER_PORT = 7947;

export const BORDER_LIMITS = {
  /** One frame, such as an offer with the text of its event. */
  frameBytes: 512 * 1024,
  /** The first frame, before the peer is authenticated. */
  helloBytes: 16 * 1024,
  /** Concurrent requests per connection. */
  requests: 32,
  /** Long-poll timeout of a `result` request. */
  waitMs: 30_000,
  /** The patch of a coding agent, which is sent alongside the signed result. */
  patchBytes: 256 * 1024,
} as const;

/** First frame of each side: the caller's and, if that is valid, the other side's reply. */
export const HelloSchema = z.object({ type: z.literal('hello'), credential: CredentialSchema });

const shortText = z.string().max(256);
const sha256 = z.string().regex(/^[0-9a-f]{64}$/);

/**
 * The part of an event that its org's policy shares. Ids, links and names are the sender's own; the receiver assigns
 * its own id, subject and trust level.
 */
export const SharedEventSchema = z.object({
  kind: KindSchema,
  type: shortText,
  subject: shortText,
  time: z.iso.datetime({ offset: true }),
  severity: SeveritySchema.optional(),
  /**
   * Never `run`, `asked` or `repositoryId`: an offer carries no run, and no routing choice that only applies in the
   * sender's org. Never `comment.inReplyTo`: a partner does not write in the sender's threads.
   */
  data: EventDataSchema.omit({
    run: true,
    asked: true,
    lentTo: true,
    question: true,
    campaign: true,
    repositoryId: true,
    knownAs: true,
    alertChanges: true,
  }).extend({
    comment: EventDataSchema.shape.comment.unwrap().omit({ inReplyTo: true }).optional(),
  }),
});
export type SharedEvent = z.infer<typeof SharedEventSchema>;

/**
 * Returns the digest of a shared event, which both sides compute. It covers every field, so a new field in
 * `SharedEventSchema` may only be sent to an org that has announced that it knows the field.
 */
export function digestSharedEvent(event: SharedEvent): string {
  return computeDigest([JSON.stringify(event, sortKeys)]);
}

/** Sorts the keys of objects, because a parser may return them in another order. */
function sortKeys(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => compareText(a, b)));
}

/** Identifies a task between two orgs. A repeated offer with the same id is the same task. */
const task = z.string().regex(/^[0-9a-f]{32}$/, 'is not a task id');

export const BorderRequestSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('generals') }),
  z.object({
    type: z.literal('offer'),
    task,
    general: shortText,
    priority: PrioritySchema,
    /** Wall-clock milliseconds after which the result is of no use. */
    deadline: z.int().nonnegative(),
    event: SharedEventSchema,
    /**
     * A JWS of type `mesh-offer+jwt` with the claims below. Absent: the node is authenticated by its connection alone.
     */
    proof: AttestationSchema.extend({ signed: z.string().max(4_096) }).optional(),
  }),
  /** Answered as soon as the task has ended or is approved, or after `BORDER_LIMITS.waitMs`. */
  z.object({ type: z.literal('result'), task }),
  /** `ended`: see `FAREWELL`. */
  z.object({ type: z.literal('cancel'), task, ended: z.literal(true).optional() }),
  /** Sent by the org that works on the task, when its coding agent needs the code. */
  z.object({ type: z.literal('code'), task }),
]);
export type BorderRequest = z.infer<typeof BorderRequestSchema>;
export type BorderOffer = Extract<BorderRequest, { type: 'offer' }>;

const amount = z.number().nonnegative().optional();
const QuotaFiguresSchema = z.object({ offers: amount, bytes: amount, tokens: amount, usd: amount });
export type QuotaFigures = z.infer<typeof QuotaFiguresSchema>;

/** What one org may use at another in a UTC day, and what it has used today. */
export const QuotaStateSchema = z.object({ limits: QuotaFiguresSchema, used: QuotaFiguresSchema });
export type QuotaState = z.infer<typeof QuotaStateSchema>;

export const BorderReplySchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('generals'),
    generals: z.array(
      z.object({
        name: shortText,
        cluster: shortText,
        capacity: z.int().positive(),
        load: z.int().min(0),
      }),
    ),
    /** Absent: nothing is accepted. */
    quota: QuotaStateSchema.optional(),
  }),
  z.object({ type: z.literal('accepted') }),
  z.object({
    type: z.literal('busy'),
    retryAfterMs: z.int().nonnegative(),
    reason: z.string().max(1_000).optional(),
    /** The quota that is used up. Once the org reports other limits, an offer may be repeated earlier. */
    limits: QuotaFiguresSchema.optional(),
  }),
  /** `final`: a later offer gets the same answer. */
  z.object({
    type: z.literal('refused'),
    reason: z.string().max(1_000),
    final: z.boolean(),
    /** The org has ended the partnership, and cancelled the task. */
    ended: z.literal(true).optional(),
    /** An approver denied the task, which no change of the policy reverses. */
    denied: z.literal(true).optional(),
  }),
  /** `waiting`: for a person of the receiving org. */
  z.object({ type: z.literal('open'), state: z.enum(['waiting', 'running']) }),
  /**
   * A JWS of type `mesh-result+jwt` with the claims below, and the credential of the node that signed it. So anyone can
   * check it later, without the connection.
   */
  z.object({
    type: z.literal('done'),
    signed: z.string(),
    peer: PeerIdSchema,
    credential: CredentialSchema,
    patch: z
      .base64()
      .max(Math.ceil(BORDER_LIMITS.patchBytes / 3) * 4)
      .optional(),
  }),
  z.object({ type: z.literal('failed'), reason: z.string().max(1_000) }),
  /**
   * One repository and a read-only token for it, valid for at most an hour. Without a token, the repository is public.
   */
  z.object({ type: z.literal('code'), url: z.url().max(512), token: z.string().max(4_096).optional() }),
]);
export type BorderReply = z.infer<typeof BorderReplySchema>;

/**
 * The last message to a removed partner, which cancels all tasks of both directions and replies with `ENDED_REPLY`.
 * compat: 0.6.0 closes a connection on an unknown type, and takes this for the cancellation of a task that it does not have.
 */
export const FAREWELL = { type: 'cancel', task: '0'.repeat(32), ended: true } as const satisfies BorderRequest;

export const ENDED_REPLY = {
  type: 'refused',
  reason: 'the partnership has ended',
  final: true,
  ended: true,
} as const satisfies BorderReply;

export const OFFER_TYPE = 'mesh-offer+jwt';
export const RESULT_TYPE = 'mesh-result+jwt';

/** What the requesting org signs, so that the other one can later prove who requested what. */
export const OfferClaimsSchema = z.object({
  iss: z.string(),
  /** The receiving org. */
  aud: z.string(),
  task,
  general: shortText,
  /** `digestSharedEvent` of the event. */
  event: sha256,
  iat: z.int().nonnegative(),
});
export type OfferClaims = z.infer<typeof OfferClaimsSchema>;

/** The signed result of a task for another org, with what it cost there. */
export const BorderResultSchema = z.object({
  iss: z.string(),
  /** The requesting org. */
  aud: z.string(),
  task,
  /** `digestSharedEvent` of the event, so that the answer cannot be replayed for another event. */
  event: sha256,
  general: shortText,
  cluster: shortText,
  answer: AnswerSchema,
  /** Content hash of the patch, so that the signature covers it. */
  patch: BlobNameSchema.optional(),
  engine: z.enum(['model', 'offline-rules']),
  model: shortText.optional(),
  /** Name of the coding agent. */
  agent: shortText.optional(),
  /** Absent: the result is complete. */
  incomplete: z
    .object({
      state: IncompleteSchema.shape.state,
      cause: shortText,
      unread: z.object({ files: z.int().nonnegative(), of: z.int().nonnegative() }).optional(),
    })
    .optional(),
  usage: UsageSchema,
  durationMs: z.number().nonnegative(),
  iat: z.int().nonnegative(),
});
export type BorderResult = z.infer<typeof BorderResultSchema>;
