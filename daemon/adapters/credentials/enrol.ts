import * as z from 'zod';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import {
  ENROLMENT_TYPE,
  type EnrolmentClaims,
  type EnrolmentReply,
  EnrolmentReplySchema,
  type EnrolmentRequest,
} from '#protocols/orgs/enrolment.ts';
import type { Identity } from '#roles/ports/runtime.ts';
import { signJwsWith } from './jws.ts';

/** An issuer normally responds within milliseconds. */
const REQUEST_TIMEOUT_MS = 10_000;

/** The fields of a problem (RFC 9457) that people need. */
const ProblemSchema = z.object({ code: z.string(), detail: z.string(), fix: z.string() });

/**
 * Requests a credential from an issuer.
 * @throws MeshError `issuer-unreachable`, `daemon-refused` with the issuer's response
 */
export async function enrol(url: string, claims: EnrolmentClaims, identity: Identity): Promise<EnrolmentReply> {
  const signed = signJwsWith((bytes) => identity.sign(bytes), ENROLMENT_TYPE, claims);
  const request: EnrolmentRequest = { peer: identity.peer, signed };
  const { ok, status, body } = await post(url, request);
  const reply = EnrolmentReplySchema.safeParse(body);
  if (ok && reply.success) return reply.data;
  const problem = ProblemSchema.safeParse(body);
  if (!ok && problem.success) throw new MeshError('daemon-refused', { status, ...problem.data });
  throw new MeshError('issuer-unreachable', { url, problem: `the server is not a mindmesh issuer (HTTP ${status})` });
}

async function post(url: string, request: EnrolmentRequest) {
  try {
    const response = await fetch(url, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(request),
      redirect: 'error',
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    });
    const body: unknown = await response.json().catch(() => undefined);
    return { ok: response.ok, status: response.status, body };
  } catch (error) {
    // `fetch failed` is uninformative; the reason is in its cause.
    const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
    throw new MeshError('issuer-unreachable', { url, problem: errorMessage(cause) }, { cause: error });
  }
}
