import * as z from 'zod';
import { PeerIdSchema } from '../ids.ts';
import { SignedRevocationsSchema } from '../orgs/credential.ts';
import { EnrolmentReplySchema, EnrolmentRequestSchema, NodeHistorySchema } from '../orgs/enrolment.ts';
import { createFrameDecoder, encodeFrame, type FrameDecoder } from './frames.ts';

/**
 * Frames on `/mindmesh/org/1`, between nodes of one org. A stream carries one request and its reply, and the requester
 * closes it.
 */
const OrgRequestSchema = z.discriminatedUnion('type', [
  /** A revocation list that some org signed. Acknowledged by `learnt`. */
  z.object({ type: z.literal('revoked'), signed: SignedRevocationsSchema }),
  /** An enrolment request with an invite of another issuer. */
  z.object({ type: z.literal('enrol'), request: EnrolmentRequestSchema }),
  /** An issuer asks about a node that returns after a long absence. */
  z.object({ type: z.literal('recall'), peer: PeerIdSchema }),
]);
export type OrgRequest = z.infer<typeof OrgRequestSchema>;

const OrgReplySchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('learnt') }),
  z.object({ type: z.literal('enrolled'), reply: EnrolmentReplySchema }),
  z.object({ type: z.literal('refused'), problem: z.string(), fix: z.string().optional() }),
  z.object({ type: z.literal('recalled'), history: NodeHistorySchema, revocations: z.array(SignedRevocationsSchema) }),
  /** The invite was created elsewhere. */
  z.object({ type: z.literal('unknown') }),
]);
export type OrgReply = z.infer<typeof OrgReplySchema>;

export function encodeOrgFrame(frame: OrgRequest | OrgReply): Uint8Array {
  return encodeFrame(frame);
}

export const decodeOrgRequest: FrameDecoder<OrgRequest> = createFrameDecoder(OrgRequestSchema);

export const decodeOrgReply: FrameDecoder<OrgReply> = createFrameDecoder(OrgReplySchema);
