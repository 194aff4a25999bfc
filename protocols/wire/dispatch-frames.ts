import * as z from 'zod';
import {
  type Note,
  type Offer,
  type OfferReply,
  OfferReplySchema,
  OfferSchema,
  ResultHintSchema,
  RunningNoteSchema,
} from '../work/dispatch.ts';
import { createFrameDecoder, encodeFrame, type FrameDecoder } from './frames.ts';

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
export type DispatchRequestFrame = z.infer<typeof DispatchRequestFrameSchema>;

export const DispatchReplyFrameSchema = OfferReplySchema.and(z.object({ id }));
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

/** If this throws, the stream is closed. */
export const decodeDispatchRequest: FrameDecoder<DispatchRequestFrame> = createFrameDecoder(DispatchRequestFrameSchema);

export const decodeDispatchReply: FrameDecoder<DispatchReplyFrame> = createFrameDecoder(DispatchReplyFrameSchema);
