import * as z from 'zod';
import { CredentialSchema, SignedRevocationsSchema } from '../credential.ts';
import { MeshError } from '../errors.ts';
import { decodeFrame, encodeFrame } from './frames.ts';

/**
 * Protocol by which a node asks another one of its org for its credential, where the org requires them. The asked side
 * answers before it knows the other. If the asking side refuses the answer, it says why, so that people can read it where
 * they have to fix it. A revoked node is refused without being asked.
 */
export const MEMBER_PROTOCOL = '/mindmesh/credential/1';

/** Largest frame: a credential, or a list that revokes some 200 nodes. */
export const MEMBER_FRAME_BYTES = 16 * 1_024;

const MemberFrameSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('shown'), credential: CredentialSchema.exactOptional() }),
  z.object({
    type: z.literal('refused'),
    problem: z.string().max(1_024),
    /** The list that revokes the refused node, if it fits. */
    revocation: SignedRevocationsSchema.exactOptional(),
  }),
]);
export type MemberFrame = z.infer<typeof MemberFrameSchema>;

export function encodeMemberFrame(frame: MemberFrame): Uint8Array {
  return encodeFrame(frame);
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodeMemberFrame(bytes: Uint8Array, peer: string): MemberFrame {
  const parsed = MemberFrameSchema.safeParse(decodeFrame(bytes, peer).header);
  if (parsed.success) return parsed.data;
  throw new MeshError('frame-malformed', { peer, problem: z.prettifyError(parsed.error) });
}
