import * as z from 'zod';
import { createParser } from '../compiled-parser.ts';
import {
  type Note,
  type Offer,
  type OfferReply,
  OfferReplySchema,
  OfferSchema,
  ResultHintSchema,
  RunningNoteSchema,
} from '../work/dispatch.ts';
import { decodeHeader, encodeFrame } from './frames.ts';

/**
 * Frames on `/mindmesh/dispatch/1`. The requesting side opens the stream and keeps it open: requests and notes go out
 * on it, replies come back. A pair of peers has one stream for each requesting side, and never has to agree who opens
 * it.
 */
const id = z.int().nonnegative();

export const DispatchRequestFrameSchema = z.discriminatedUnion('type', [
  OfferSchema.extend({ id }),
  RunningNoteSchema,
  ResultHintSchema,
]);
const parseRequest = createParser(DispatchRequestFrameSchema);
export type DispatchRequestFrame = z.infer<typeof DispatchRequestFrameSchema>;

export const DispatchReplyFrameSchema = OfferReplySchema.and(z.object({ id }));
const parseReply = createParser(DispatchReplyFrameSchema);
export type DispatchReplyFrame = z.infer<typeof DispatchReplyFrameSchema>;

/** @param requestId chosen by the requesting side, valid within one stream */
export function encodeOffer(requestId: number, offer: Offer): Uint8Array {
  return encodeFrame({ ...offer, id: requestId });
}

export function encodeNote(note: Note): Uint8Array {
  return encodeFrame(note);
}

export function encodeDispatchReply(requestId: number, reply: OfferReply): Uint8Array {
  return encodeFrame({ ...reply, id: requestId });
}

/** @throws MeshError `frame-malformed`, `version-unknown`; the stream is then closed */
export function decodeDispatchRequest(bytes: Uint8Array, peer: string): DispatchRequestFrame {
  return decodeHeader(bytes, peer, parseRequest);
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodeDispatchReply(bytes: Uint8Array, peer: string): DispatchReplyFrame {
  return decodeHeader(bytes, peer, parseReply);
}
