import * as z from 'zod';
import { CredentialSchema, SignedRevocationsSchema } from '../orgs/credential.ts';
import { createFrameDecoder, encodeFrame, type FrameDecoder } from './frames.ts';

/**
 * Protocol by which a node requests the credential of another node of its org, where the org requires credentials. The
 * responder replies before it has authenticated the requester. If the requester rejects the credential, it sends the
 * reason, so that it is visible on the node that needs fixing. A revoked node is refused without a request.
 */
export const MEMBER_PROTOCOL = '/mindmesh/credential/1';

/** Largest frame: a credential, or a list that revokes some 200 nodes. */
export const MEMBER_FRAME_BYTES = 16 * 1_024;

const MemberFrameSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('shown'), credential: CredentialSchema.optional() }),
  z.object({
    type: z.literal('refused'),
    problem: z.string().max(1_024),
    /** The list that revokes the refused node, if it fits. */
    revocation: SignedRevocationsSchema.optional(),
  }),
]);
export type MemberFrame = z.infer<typeof MemberFrameSchema>;

export function encodeMemberFrame(frame: MemberFrame): Uint8Array {
  return encodeFrame(frame);
}

export const decodeMemberFrame: FrameDecoder<MemberFrame> = createFrameDecoder(MemberFrameSchema);
