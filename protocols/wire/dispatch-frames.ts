import * as z from 'zod';
import { compiled, type Parsed } from '../compiled.ts';
import {
  type Note,
  type Offer,
  type OfferReply,
  OfferReplySchema,
  OfferSchema,
  ResultHintSchema,
  RunningSchema,
} from '../dispatch.ts';
import { MeshError } from '../errors.ts';
import { decodeFrame, encodeFrame } from './frames.ts';

/**
 * Frames on `/mindmesh/dispatch/1`. The requesting side opens the stream and keeps it open: requests and notes go out
 * on it, replies come back. A pair of peers has one stream for each requesting side, and never has to agree who opens
 * it.
 */
const id = z.int().nonnegative();

export const AskSchema = z.discriminatedUnion('type', [OfferSchema.extend({ id }), RunningSchema, ResultHintSchema]);
const parseAsk = compiled(AskSchema);
export type Ask = z.infer<typeof AskSchema>;

export const AnswerSchema = OfferReplySchema.and(z.object({ id }));
const parseAnswer = compiled(AnswerSchema);
export type Answer = z.infer<typeof AnswerSchema>;

/** @param number chosen by the requesting side, valid within one stream */
export function encodeOffer(number: number, offer: Offer): Uint8Array {
  return encodeFrame({ ...offer, id: number });
}

export function encodeNote(note: Note): Uint8Array {
  return encodeFrame(note);
}

export function encodeAnswer(number: number, reply: OfferReply): Uint8Array {
  return encodeFrame({ ...reply, id: number });
}

/** @throws MeshError `frame-malformed`, `version-unknown`; the stream is then closed */
export function decodeAsk(bytes: Uint8Array, peer: string): Ask {
  return accepted(parseAsk(decodeFrame(bytes, peer).header), peer);
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodeAnswer(bytes: Uint8Array, peer: string): Answer {
  return accepted(parseAnswer(decodeFrame(bytes, peer).header), peer);
}

function accepted<T>(parsed: Parsed<T>, peer: string): T {
  if (parsed.success) return parsed.data;
  throw new MeshError('frame-malformed', { peer, problem: parsed.problem });
}
