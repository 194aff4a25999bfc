import * as z from 'zod';
import { MeshError } from '../errors.ts';
import { BORDER_LIMITS, BorderReplySchema, BorderRequestSchema, HelloSchema } from '../orgs/border.ts';
import { type Credential, SignedRevocationsSchema } from '../orgs/credential.ts';
import { createFrameDecoder, encodeFrame, type FrameDecoder } from './frames.ts';

/**
 * Frames on `/mindmesh/border/1`. After the two hellos both sides send requests on the same stream. A reply has the id
 * of its request; each side numbers its own requests. Both also send their orgs' revocations: all lists after the
 * hellos, and each new list immediately.
 */
const id = z.int().nonnegative();

export const BorderFrameSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('request'), id, request: BorderRequestSchema }),
  z.object({ type: z.literal('reply'), id, reply: BorderReplySchema }),
  z.object({ type: z.literal('revoked'), signed: SignedRevocationsSchema }),
]);
export type BorderFrame = z.infer<typeof BorderFrameSchema>;

const decodeHelloFrame = createFrameDecoder(HelloSchema);

export function encodeHello(credential: Credential): Uint8Array {
  return encodeFrame({ type: 'hello', credential });
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodeHello(bytes: Uint8Array, peer: string): Credential {
  if (bytes.length > BORDER_LIMITS.helloBytes) {
    throw new MeshError('frame-malformed', {
      peer,
      problem: `the hello frame of ${bytes.length} bytes exceeds the limit`,
    });
  }
  return decodeHelloFrame(bytes, peer).credential;
}

/** @throws MeshError `record-too-large` */
export function encodeBorderFrame(frame: BorderFrame): Uint8Array {
  const bytes = encodeFrame(frame);
  const limit = BORDER_LIMITS.frameBytes;
  if (bytes.length > limit) throw new MeshError('record-too-large', { bytes: bytes.length, limit });
  return bytes;
}

/** If this throws, the connection is closed. */
export const decodeBorderFrame: FrameDecoder<BorderFrame> = createFrameDecoder(BorderFrameSchema);
