import * as z from 'zod';
import { PeerIdSchema } from '../ids.ts';
import { type BorderReply, BorderReplySchema, BorderRequestSchema } from '../orgs/border.ts';
import { createFrameDecoder, encodeFrame, type FrameDecoder } from './frames.ts';

/**
 * Frames on `/mindmesh/lent/1`, between nodes of one org: an offer of another org, and the reply of the node that
 * tracks that org's quota. A stream carries one of each.
 */
const ForwardedOfferSchema = z.object({
  /** Node of the other org that made the offer. */
  from: z.object({ org: z.string(), peer: PeerIdSchema }),
  offer: BorderRequestSchema.options[1],
});
export type ForwardedOffer = z.infer<typeof ForwardedOfferSchema>;

/** On `/mindmesh/code/1`, between nodes of one org: requests the code for a task of another org. */
const CodeRequestSchema = z.object({ org: z.string(), task: z.string() });
export type CodeRequest = z.infer<typeof CodeRequestSchema>;

export function encodeLentFrame(frame: ForwardedOffer | CodeRequest | BorderReply): Uint8Array {
  return encodeFrame(frame);
}

export const decodeForwardedOffer: FrameDecoder<ForwardedOffer> = createFrameDecoder(ForwardedOfferSchema);

export const decodeCodeRequest: FrameDecoder<CodeRequest> = createFrameDecoder(CodeRequestSchema);

export const decodeLentReply: FrameDecoder<BorderReply> = createFrameDecoder(BorderReplySchema);
