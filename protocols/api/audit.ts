import * as z from 'zod';
import { EpochSchema, EventIdSchema, IdSchema, PeerIdSchema, SlotIdSchema } from '../ids.ts';
import { AuditLineSchema } from '../records/audit-line.ts';
import type { Endpoints } from './endpoint.ts';
import { pageFields } from './page.ts';

const AuditQuerySchema = z.object({
  ...pageFields(),
  /** Wall-clock milliseconds. Default: 24 hours ago. */
  since: z.coerce.number().int().nonnegative().optional(),
  /** Issue or pull request, e.g. `acme/api#7`. */
  subject: z.string().optional(),
  general: z.string().optional(),
});
export type AuditQuery = z.input<typeof AuditQuerySchema>;

/** A reader's position in the feed. Clients return it unchanged. */
export const AuditCursorSchema = z.object({
  /** `since` of the first request. */
  since: z.int().nonnegative(),
  /** Origin, epoch and number of records that were read. */
  logs: z.array(z.tuple([PeerIdSchema, EpochSchema, z.int().nonnegative()])),
  /** Records below the floors of all other logs. */
  dropped: z.int().nonnegative(),
});
export type AuditCursor = z.infer<typeof AuditCursorSchema>;

const AuditFeedQuerySchema = z.strictObject({
  ...AuditQuerySchema.pick({ since: true, subject: true, general: true }).shape,
  /** From the previous response. If set, `since` is ignored. */
  cursor: AuditCursorSchema.optional(),
});
export type AuditFeedQuery = z.output<typeof AuditFeedQuerySchema> & { readonly since: number };

const AuditFeedSchema = z.object({
  lines: z.array(AuditLineSchema),
  /** Records of any type that retention dropped between the cursor and these lines. */
  missed: z.int(),
  /** The response was truncated: request the next page immediately. */
  more: z.boolean(),
  cursor: AuditCursorSchema,
});
export type AuditFeed = z.infer<typeof AuditFeedSchema>;

export const EffectsQuerySchema = z.object({
  ...pageFields(),
  /** Wall-clock milliseconds. Default: everything that is still retained. */
  since: z.coerce.number().int().nonnegative().optional(),
  repository: z.string().optional(),
  /** An event id, or a prefix or suffix of one. */
  event: z.string().optional(),
  general: z.string().optional(),
});

/** Something that exists outside the mesh because a node wrote it. */
const EffectLineSchema = z.object({
  at: z.int(),
  /** `comment`, `review`, `label`, `check-run`, `pull-request`, `merge`, … */
  kind: z.string(),
  repository: IdSchema.optional(),
  /** Issue or pull request. */
  number: z.int().optional(),
  general: z.string(),
  eventId: EventIdSchema,
  slot: SlotIdSchema,
  /** Id in the external service. */
  id: IdSchema,
  /** Web URL. */
  url: z.string().optional(),
});
export type EffectLine = z.infer<typeof EffectLineSchema>;

const VerifyQuerySchema = z.object({
  /** An event id, or a prefix or suffix of one. Default: all events since `since`. */
  event: z.string().optional(),
  /** Wall-clock milliseconds. Default: 24 hours ago. */
  since: z.coerce.number().int().nonnegative().optional(),
});
export type VerifyQuery = z.output<typeof VerifyQuerySchema>;

/** A record, or a text that another org signed. */
const VerifiedPartSchema = z.object({
  /** Type of the record; `records` for several; `answer` or `request` of another org. */
  what: z.string(),
  /** dropped: retention has removed the record, so it can no longer be checked. */
  state: z.enum(['verified', 'failed', 'dropped']),
  /** Why the check failed. */
  reason: z.string().optional(),
  /** The expected signer. */
  signer: z.object({ org: z.string(), peer: PeerIdSchema, name: z.string().optional() }),
  /** Number of records, answers or requests, if they are aggregated. */
  count: z.int().optional(),
  eventId: EventIdSchema.optional(),
  slot: SlotIdSchema.optional(),
  at: z.int().optional(),
});
export type VerifiedPart = z.infer<typeof VerifiedPartSchema>;

const VerifyViewSchema = z.object({
  /** Every part is verified. */
  holds: z.boolean(),
  /** Number of events that were checked. */
  events: z.int(),
  /** Start of the time range, if a range was checked. */
  since: z.int().optional(),
  parts: z.array(VerifiedPartSchema),
});
export type VerifyView = z.infer<typeof VerifyViewSchema>;

export const AUDIT_ENDPOINTS = {
  /** The newest actions that match, oldest first. */
  audit: {
    method: 'GET',
    path: '/v1/audit',
    summary: 'Audit log of agents, including rejected tool calls',
    access: 'viewer',
    request: AuditQuerySchema,
    response: z.array(AuditLineSchema),
    paged: true,
  },
  /** A read-only POST: the cursor of a large org does not fit into a URL. */
  auditFeed: {
    method: 'POST',
    path: '/v1/audit/feed',
    summary: 'Audit entries that this node has received since a cursor',
    access: 'viewer',
    request: AuditFeedQuerySchema,
    response: AuditFeedSchema,
  },
  /** @throws MeshError `not-found` */
  auditVerify: {
    method: 'GET',
    path: '/v1/audit/verify',
    summary: 'Verify the signatures of stored records and of answers from other orgs',
    access: 'viewer',
    request: VerifyQuerySchema,
    response: VerifyViewSchema,
    answerMs: 600_000,
  },
  /** Newest first. */
  effects: {
    method: 'GET',
    path: '/v1/effects',
    summary: 'Comments, reviews and other external effects, newest first',
    access: 'viewer',
    request: EffectsQuerySchema,
    response: z.array(EffectLineSchema),
    paged: true,
  },
} as const satisfies Endpoints;
