import { asObject } from '#lib/json.ts';
import { readBounded } from '#lib/read-bounded.ts';
import { truncate } from '#lib/truncate.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { Config } from '../../node/config/config.ts';
import { NO_TIMEOUT_DISPATCHER } from '../network/no-timeout.ts';

export type EndpointOptions = Pick<Config['endpoints'][number], 'name' | 'url' | 'token'>;

/** A whole response, with a status that is no error of the connection, the load or the token. */
export interface ServiceResponse {
  readonly status: number;
  readonly type: string;
  readonly text: string;
}

export const MAX_ANSWER_BYTES = 4 * 1024 * 1024;
const MAX_RETRY_AFTER_SECONDS = 300;
/** Of a service's own words in an error. */
const MAX_QUOTE_CHARS = 300;
/** A connection was open, and the other side closed it. */
const DROPPED_CODES: readonly unknown[] = ['UND_ERR_SOCKET', 'ECONNRESET', 'EPIPE'];
const PROXY_FIX =
  'To outlast a proxy’s timeout, make the service send spaces while it works, or join its running job when a call repeats the `key`. See docs/services.md.';
const DROPPED_FIX = `Check the service’s log for a crash. ${PROXY_FIX}`;

/**
 * Sends a request to a service, and reads its response. It always goes to the configured origin, and follows no
 * redirect, so that a service cannot make the node call another address (T14).
 * @param init `isTask`: the request starts work, so repeating it has a cost
 */
export async function fetchService(
  { name, url, token }: EndpointOptions,
  target: URL,
  { isTask, ...init }: RequestInit & { readonly isTask?: boolean },
): Promise<ServiceResponse> {
  const headers = new Headers(init.headers);
  if (token !== undefined) headers.set('authorization', `Bearer ${token.reveal()}`);
  const pinned = `${new URL(url).origin}${target.pathname}${target.search}`;
  try {
    const response = await fetch(pinned, { ...init, headers, redirect: 'manual', dispatcher: NO_TIMEOUT_DISPATCHER });
    const refusal = classifyStatus(name, response, isTask);
    if (refusal === undefined) {
      const { status } = response;
      return { status, type: response.headers.get('content-type') ?? '', text: await readBody(name, response) };
    }
    await response.body?.cancel();
    throw refusal;
  } catch (cause) {
    if (cause instanceof MeshError) throw cause;
    // The error of fetch only says that it failed.
    const reason = cause instanceof TypeError ? (cause.cause ?? cause) : cause;
    // The task may have crashed the service, and would do so again, so this uses an attempt (W4).
    if (isTask && DROPPED_CODES.includes(asObject(reason).code))
      throw failed(name, `it closed the connection without an answer: ${errorMessage(reason)}`, DROPPED_FIX);
    throw unavailable(name, reason);
  }
}

function classifyStatus(endpoint: string, { status, headers }: Response, isTask = false): MeshError | undefined {
  // The service has worked on the task, and may take as long in every attempt. A poll can simply be repeated.
  if (status === 504 && isTask) return failed(endpoint, 'its proxy timed out with HTTP 504', PROXY_FIX);
  if ([429, 502, 503, 504].includes(status)) {
    const seconds = Math.min(Number(headers.get('retry-after')), MAX_RETRY_AFTER_SECONDS);
    const facts = { endpoint, problem: `it responded with HTTP ${status}` };
    const fix =
      'Its tasks wait, and resume automatically. If it is overloaded, lower its concurrency under `endpoints`.';
    return new MeshError('endpoint-unavailable', facts, {
      fix,
      retryAt: seconds > 0 ? Date.now() + seconds * 1_000 : undefined,
    });
  }
  if (status === 401 || status === 403) {
    const facts = { endpoint, problem: `it denied access with HTTP ${status}`, reason: 'key' };
    return new MeshError('endpoint-failed', facts, { fix: 'Correct its token under `endpoints` in mindmesh.yaml.' });
  }
  if (status < 300 || status >= 400) return undefined;
  return failed(endpoint, `it redirected with HTTP ${status}`, 'Set its url under `endpoints` to the final URL.');
}

async function readBody(endpoint: string, { body }: Response): Promise<string> {
  const bytes = await readBounded(body, MAX_ANSWER_BYTES);
  if (bytes === undefined) throw failed(endpoint, `its answer exceeds ${MAX_ANSWER_BYTES / 2 ** 20} MiB`, 'Send less.');
  return bytes.toString();
}

export function failed(endpoint: string, problem: string, fix?: string): MeshError {
  return new MeshError('endpoint-failed', { endpoint, problem }, { fix });
}

export function unavailable(endpoint: string, cause: unknown): MeshError {
  // A connection to a name with several addresses fails with an error that has no message.
  const first = cause instanceof AggregateError ? cause.errors[0] : cause;
  return new MeshError('endpoint-unavailable', { endpoint, problem: errorMessage(first) }, { cause });
}

/** Quotes a service's own words in one of our sentences. */
export function quote(text: string): string {
  return JSON.stringify(truncate(text.trim(), MAX_QUOTE_CHARS));
}
