import * as z from 'zod';
import { EventIdSchema, PeerIdSchema, SlotIdSchema } from '../ids.ts';
import { CodeReadSchema } from '../work/code-read.ts';

/** Outlasts the timeouts of the serving node, whose refusal says more. */
export const SOURCE_TIMEOUT_MS = 75_000;

/** Says whose request a relay delivers. The caller signs it with its node key. */
const CallerAttestationSchema = z.object({
  caller: PeerIdSchema,
  server: PeerIdSchema,
  /** The caller's wall clock, in milliseconds. */
  at: z.number(),
  signature: z.string().max(200),
});
export type CallerAttestation = z.infer<typeof CallerAttestationSchema>;

/**
 * Frames on `/mindmesh/source/1`, from the node of an investigation to a node of its org that has a forge credential. A
 * stream carries one request.
 */
export const SourceRequestSchema = z.object({
  eventId: EventIdSchema,
  slot: SlotIdSchema,
  repository: z.string().max(300),
  /** The call of a code tool. The receiver validates it, and refuses one that its version does not know. */
  query: z.unknown(),
  /** Absent if the caller sends the request itself. */
  proof: CallerAttestationSchema.optional(),
});
export type SourceRequest = z.infer<typeof SourceRequestSchema>;

/** On `/mindmesh/source-relay/1`, to an orchestrator, which passes the request and its reply on unchanged. */
export const RelayedRequestSchema = SourceRequestSchema.extend({ proof: CallerAttestationSchema });

/** `text` is masked and fenced. */
export const SourceReplySchema = z.union([
  z.object({ text: z.string(), read: CodeReadSchema }),
  z.object({
    refusal: z.string(),
    /** If the request has a pattern of `alerts.repositories` instead of a repository: the names that match it. */
    repositories: z.array(z.string()).optional(),
  }),
]);
export type SourceReply = z.infer<typeof SourceReplySchema>;
