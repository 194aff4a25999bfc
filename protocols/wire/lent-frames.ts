import * as z from 'zod';
import { type BorderReply, BorderReplySchema, BorderRequestSchema } from '../border.ts';
import { compiled, type Parsed } from '../compiled.ts';
import { MeshError } from '../errors.ts';
import { PeerIdSchema } from '../ids.ts';
import { decodeFrame, encodeFrame } from './frames.ts';

/**
 * Frames on `/mindmesh/lent/1`, between nodes of one org: an offer of another org, and the answer of the node that counts
 * what that org uses. A stream carries one of each.
 */
const PassedOfferSchema = z.object({
  /** Node of the other org that made the offer. */
  from: z.object({ org: z.string(), peer: PeerIdSchema }),
  offer: BorderRequestSchema.options[1],
});
export type PassedOffer = z.infer<typeof PassedOfferSchema>;
const parseOffer = compiled(PassedOfferSchema);

/** On `/mindmesh/code/1`, between nodes of one org: asks for the code of a task that another org gave. */
const WantedCodeSchema = z.object({ org: z.string(), task: z.string() });
export type WantedCode = z.infer<typeof WantedCodeSchema>;
const parseWanted = compiled(WantedCodeSchema);
const parseReply = compiled(BorderReplySchema);

export function encodeLentFrame(frame: PassedOffer | WantedCode | BorderReply): Uint8Array {
  return encodeFrame(frame);
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodePassedOffer(bytes: Uint8Array, peer: string): PassedOffer {
  return accepted(parseOffer(decodeFrame(bytes, peer).header), peer);
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodeWantedCode(bytes: Uint8Array, peer: string): WantedCode {
  return accepted(parseWanted(decodeFrame(bytes, peer).header), peer);
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodeLentReply(bytes: Uint8Array, peer: string): BorderReply {
  return accepted(parseReply(decodeFrame(bytes, peer).header), peer);
}

function accepted<T>(parsed: Parsed<T>, peer: string): T {
  if (parsed.success) return parsed.data;
  throw new MeshError('frame-malformed', { peer, problem: parsed.problem });
}
