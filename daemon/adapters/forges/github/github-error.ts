import * as z from 'zod';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { truncateMessage } from '../shared/rest.ts';

/**
 * Octokit's errors: an HTTP status (500 for a broken connection), GitHub's message, and the response if there was one.
 */
const FailureSchema = z.object({
  status: z.int(),
  response: z
    .object({ headers: z.looseObject({ 'retry-after': z.coerce.number().optional() }).default({}) })
    .optional(),
});

export interface FailureContext {
  /** Wall clock, milliseconds. */
  readonly wall: number;
  /** Whether the App's key is a valid private key. */
  readonly hasKey: boolean;
}

/**
 * Converts an error of the GitHub client, except for rate limits, which `RateLimit` handles.
 * @param request the request that failed, e.g. `GET /repos/acme/app`
 */
export function toGitHubError(error: unknown, request: string, { wall, hasKey }: FailureContext): MeshError {
  const { status = 0, response } = FailureSchema.safeParse(error).data ?? {};
  const problem = truncateMessage(errorMessage(error));
  const cause = { cause: error };
  if (status === 0 && !hasKey) {
    const fix = 'Set github.app.privateKey to the PEM file that GitHub generated for the App.';
    return new MeshError('github-unauthorized', { request, problem }, { ...cause, fix });
  }
  if (response === undefined) return new MeshError('github-unavailable', { request, problem }, cause);
  if (status === 401) return new MeshError('github-unauthorized', { request, problem }, cause);
  if (status === 403) return new MeshError('github-forbidden', { request, problem }, cause);
  if (status === 404) return new MeshError('github-not-found', { request, problem }, cause);
  // 408: a proxy timed out.
  if (status < 500 && status !== 408) return new MeshError('github-refused', { request, status, problem }, cause);
  const seconds = response.headers['retry-after'] ?? 0;
  const retryAt = seconds > 0 ? wall + seconds * 1_000 : undefined;
  return new MeshError('github-unavailable', { request, problem: `${status} ${problem}` }, { ...cause, retryAt });
}

/** Whether GitHub responded with the error, as opposed to a broken connection or a timeout. */
export function hasResponse({ cause }: MeshError): boolean {
  return FailureSchema.safeParse(cause).data?.response !== undefined;
}
