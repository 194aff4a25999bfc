import * as z from 'zod';
import { createParser } from '../compiled-parser.ts';
import { PeerIdSchema } from '../ids.ts';
import { type BorderReply, BorderReplySchema, BorderRequestSchema } from '../orgs/border.ts';
import { decodeHeader, encodeFrame } from './frames.ts';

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
const parseOffer = createParser(ForwardedOfferSchema);

/** On `/mindmesh/code/1`, between nodes of one org: requests the code for a task of another org. */
const CodeRequestSchema = z.object({ org: z.string(), task: z.string() });
export type CodeRequest = z.infer<typeof CodeRequestSchema>;
const parseCodeRequest = createParser(CodeRequestSchema);
const parseReply = createParser(BorderReplySchema);

export function encodeLentFrame(frame: ForwardedOffer | CodeRequest | BorderReply): Uint8Array {
  return encodeFrame(frame);
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodeForwardedOffer(bytes: Uint8Array, peer: string): ForwardedOffer {
  return decodeHeader(bytes, peer, parseOffer);
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodeCodeRequest(bytes: Uint8Array, peer: string): CodeRequest {
  return decodeHeader(bytes, peer, parseCodeRequest);
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodeLentReply(bytes: Uint8Array, peer: string): BorderReply {
  return decodeHeader(bytes, peer, parseReply);
}
