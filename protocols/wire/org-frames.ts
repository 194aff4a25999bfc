import * as z from 'zod';
import { compiled, type Parsed } from '../compiled.ts';
import { SignedRevocationsSchema } from '../credential.ts';
import { EnrolmentReplySchema, EnrolmentRequestSchema } from '../enrolment.ts';
import { MeshError } from '../errors.ts';
import { decodeFrame, encodeFrame } from './frames.ts';

/**
 * Frames on `/mindmesh/org/1`, between nodes of one org. A stream carries one question and its answer, and the side that
 * asked closes it.
 */
const QuestionSchema = z.discriminatedUnion('type', [
  /** A list that some org signed. Answered by `learnt`. */
  z.object({ type: z.literal('revoked'), signed: SignedRevocationsSchema }),
  /** A request with an invite that another issuer made. */
  z.object({ type: z.literal('enrol'), request: EnrolmentRequestSchema }),
]);
const parseQuestion = compiled(QuestionSchema);
export type OrgQuestion = z.infer<typeof QuestionSchema>;

const AnswerSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('learnt') }),
  z.object({ type: z.literal('enrolled'), reply: EnrolmentReplySchema }),
  z.object({ type: z.literal('refused'), problem: z.string() }),
  /** The invite was made elsewhere. */
  z.object({ type: z.literal('unknown') }),
]);
const parseAnswer = compiled(AnswerSchema);
export type OrgAnswer = z.infer<typeof AnswerSchema>;

export function encodeOrgFrame(frame: OrgQuestion | OrgAnswer): Uint8Array {
  return encodeFrame(frame);
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodeOrgQuestion(bytes: Uint8Array, peer: string): OrgQuestion {
  return accepted(parseQuestion(decodeFrame(bytes, peer).header), peer);
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodeOrgAnswer(bytes: Uint8Array, peer: string): OrgAnswer {
  return accepted(parseAnswer(decodeFrame(bytes, peer).header), peer);
}

function accepted<T>(parsed: Parsed<T>, peer: string): T {
  if (parsed.success) return parsed.data;
  throw new MeshError('frame-malformed', { peer, problem: parsed.problem });
}
