import * as z from 'zod';
import { ignoreError } from '#lib/ignore-error.ts';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import { ifFound, truncateMessage } from '../shared/rest.ts';

const MessageSchema = z.object({ message: z.string().min(1) });
/** Gitea's response to the second of two concurrent edits of a text. */
const LOST_RACE = /is already changed/;
const REPOSITORY_NAME = /\/repos\/([\w.-]{1,100}\/[\w.-]{1,100})(?:[/?]|$)/;
const DEFAULT_WAIT_SECONDS = 60;
const MAX_WAIT_SECONDS = 3_600;

/** @param request the request that failed, e.g. `GET /repos/acme/app` */
export function toGiteaError({ status, statusText, headers }: Response, data: unknown, request: string): MeshError {
  const problem = truncateMessage(MessageSchema.safeParse(data).data?.message ?? statusText);
  if (status < 400) return toRedirectError(status, headers.get('location') ?? '', request, problem);
  if (status === 401) return new MeshError('gitea-unauthorized', { request, problem });
  // 423: the repository is archived.
  if (status === 403 || status === 423) return new MeshError('gitea-forbidden', { request, problem });
  if (status === 404) return new MeshError('gitea-not-found', { request, problem });
  // 408: a proxy timed out.
  if (status >= 500 || status === 408 || LOST_RACE.test(problem)) {
    return new MeshError('gitea-unavailable', { request, problem: `${status} ${problem}` });
  }
  if (status !== 429) return new MeshError('gitea-refused', { request, status, problem });
  const seconds = Math.min(Number(headers.get('retry-after')) || DEFAULT_WAIT_SECONDS, MAX_WAIT_SECONDS);
  return new MeshError('gitea-rate-limited', { request, seconds }, { retryAt: Date.now() + seconds * 1_000 });
}

/** For a redirect that the client does not follow, because it leaves `gitea.url` or is the second in a row. */
function toRedirectError(status: number, location: string, request: string, problem: string): MeshError {
  const [from, to] = [request, location].map((text) => REPOSITORY_NAME.exec(text)?.[1]);
  if (from === undefined || to === undefined || from.toLowerCase() === to.toLowerCase()) {
    const fix = 'Set gitea.url to the URL that the server redirects to (its ROOT_URL).';
    return new MeshError('gitea-refused', { request, status, problem }, { fix });
  }
  const fix = `Replace ${from} with ${to} in the configuration, and check that gitea.url matches the server’s ROOT_URL.`;
  return new MeshError('gitea-refused', { request, status, problem: `${from} is now ${to}` }, { fix });
}

/** `fetch` names the reason only in the cause of its error. */
export function toConnectionError(error: unknown, request: string): MeshError {
  const reason = error instanceof Error && error.cause !== undefined ? errorMessage(error.cause) : '';
  const problem = truncateMessage(reason || errorMessage(error));
  return new MeshError('gitea-unavailable', { request, problem }, { cause: error });
}

/** Returns undefined if the server does not support the route. It returns 405 if the path exists for another method. */
export function ifSupported<T>(request: Promise<T>): Promise<T | undefined> {
  return ignoreError(ifFound(request), (error) => hasGiteaStatus(error, 405));
}

export function hasGiteaStatus(error: unknown, status: number): boolean {
  return hasCode(error, 'gitea-refused') && error.facts.status === status;
}
