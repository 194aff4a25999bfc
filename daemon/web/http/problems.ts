import { asMeshError, type ErrorCode, MeshError } from '#protocols/errors.ts';
import type { Problem } from './problem-schema.ts';

export const PROBLEM_TYPE = 'application/problem+json';

export interface ProblemContext {
  readonly instance?: string;
  readonly requestId?: string;
}

/** Details of internal errors belong in the log: the problem only says where to look. */
const INTERNAL_DETAIL = 'an unexpected error occurred';

export function toProblem(error: MeshError, context: ProblemContext = {}): Problem {
  return {
    type: `urn:mindmesh:problem:${error.code}`,
    title: error.code.replaceAll('-', ' '),
    status: error.http,
    detail: error.code === 'internal' ? INTERNAL_DETAIL : error.message,
    ...context,
    code: error.code,
    fix: error.fix,
    retryable: error.retryable,
    ...(error.code === 'state-changed' &&
      error.facts.current !== undefined && { current: String(error.facts.current) }),
  };
}

/** Seconds for Retry-After; undefined for errors that waiting does not fix. */
export function getRetryAfter({ code, facts }: MeshError): number | undefined {
  return typeof facts.seconds === 'number' ? facts.seconds : RETRY_AFTER_S[code];
}

const RETRY_AFTER_S: Partial<Record<ErrorCode, number>> = { overloaded: 5, 'copy-missing': 5, 'queue-full': 5 };

/** Converts errors of Fastify. Anything else that was thrown is `internal`. */
export function toRequestError(thrown: unknown, contentType = 'none'): MeshError {
  const { code, message, statusCode } = readErrorFields(thrown);
  switch (code) {
    case 'FST_ERR_CTP_INVALID_JSON_BODY':
    case 'FST_ERR_CTP_EMPTY_JSON_BODY':
      return new MeshError('body-not-json', { problem: message });
    case 'FST_ERR_CTP_INVALID_MEDIA_TYPE':
      return new MeshError('media-type-unsupported', { type: contentType });
    case 'FST_ERR_CTP_BODY_TOO_LARGE':
      return new MeshError('body-too-large', { limit: MAX_REQUEST_BODY_BYTES });
    default: {
      const isClientError = statusCode !== undefined && statusCode >= 400 && statusCode < 500;
      return isClientError ? new MeshError('request-invalid', { problem: message }) : asMeshError(thrown);
    }
  }
}

/** Limit for bodies of all routes except webhooks. */
export const MAX_REQUEST_BODY_BYTES = 1024 * 1024;

function readErrorFields(thrown: unknown): { code?: string; message: string; statusCode?: number } {
  if (!(thrown instanceof Error)) return { message: String(thrown) };
  const code = 'code' in thrown && typeof thrown.code === 'string' ? thrown.code : undefined;
  const statusCode = 'statusCode' in thrown && typeof thrown.statusCode === 'number' ? thrown.statusCode : undefined;
  return { message: thrown.message, code, statusCode };
}
