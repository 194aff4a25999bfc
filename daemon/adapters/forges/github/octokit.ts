import { createAppAuth } from '@octokit/auth-app';
import { Octokit } from '@octokit/core';
import { handleWhen, IterableBackoff, retry } from 'cockatiel';
import * as z from 'zod';
import type { Logger, Runtime } from '#roles/ports/runtime.ts';
import { deadlineSignal } from '../../network/timers.ts';
import { limitJobLogs } from '../shared/job-log-limit.ts';
import { formatRequest } from '../shared/rest.ts';
import { BufferedResponse } from './buffered-response.ts';
import type { ConditionalFetch } from './conditional-fetch.ts';
import type { GitHubOptions } from './github-options.ts';
import { RateLimit } from './rate-limit.ts';
import { Throttle } from './throttle.ts';

/** Credentials of a client. An App without an installation acts as itself. */
export type Credential =
  | { readonly token: string }
  | { readonly appId: string | number; readonly privateKey: string; readonly installationId?: number };

export interface OctokitParts {
  readonly log: Logger;
  /** The mindmesh version, for the user agent that GitHub requires. */
  readonly version: string;
  readonly clock: Pick<Runtime, 'after' | 'monotonic' | 'wall'>;
  readonly etags: ConditionalFetch;
}

/**
 * Later versions drop fields that are read here, such as `merge_commit_sha`. Every Enterprise Server with versions (3.9
 * and later) has this one, and older ones ignore the header. github.com supports it until 10 March 2028.
 * https://docs.github.com/rest/about-the-rest-api/api-versions
 */
const API_VERSION = '2022-11-28';
/** GitHub times out a request after 10 s. The rest is for slow connections. */
export const TIMEOUT_MS = 30_000;
/** Backoff delays for retrying a failed read, in multiples of `retryBaseMs`. */
const BACKOFF_FACTORS = [1, 4];
/**
 * Stays below the secondary limits: 900 points a minute, where a read costs one and a write five, and writes one at a
 * time with a second between them.
 * https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api
 */
export const READ_LIMITS = { concurrency: 10, burst: 200, intervalMs: 150 };
export const WRITE_LIMITS = { concurrency: 1, burst: 1, intervalMs: 1_000 };

/** Errors with a `retry-after` header are not retried here, because nothing may be sent before that time. */
const RetryableErrorSchema = z.object({
  name: z.literal('HttpError'),
  status: z.int().min(500),
  response: z.object({ headers: z.object({ 'retry-after': z.undefined().optional() }) }).optional(),
});

export interface LimitedOctokit {
  readonly octokit: Octokit;
  readonly limit: RateLimit;
}

/** Creates a client for one credential, with its own throttling and rate limits. */
export function createOctokit(credential: Credential, options: GitHubOptions, parts: OctokitParts): LimitedOctokit {
  const { baseUrl, throttle = true, timeoutMs = TIMEOUT_MS, retryBaseMs = 1_000 } = options;
  const log = toOctokitLogger(parts.log);
  const octokit = new Octokit({
    ...(baseUrl !== undefined && { baseUrl: baseUrl.replace(/\/+$/, '') }),
    userAgent: `mindmesh/${parts.version}`,
    log,
    ...('token' in credential ? { auth: credential.token } : { authStrategy: createAppAuth, auth: credential }),
    request: {
      fetch: requireWholeBody(parts.etags.wrap(limitJobLogs(createTimeoutFetch(timeoutMs)))),
      // The default is the console. Its only warning is that `API_VERSION` is deprecated, which no user can change.
      log: { ...log, warn: log.debug },
    },
  });
  const limit = limitRate(octokit, throttle, parts);
  retryReads(octokit, retryBaseMs);
  return { octokit, limit };
}

/** @param isThrottled if false, requests only wait for limits that were reached */
function limitRate(octokit: Octokit, isThrottled: boolean, { clock }: OctokitParts): RateLimit {
  const limit = new RateLimit(clock);
  const reads = new Throttle(READ_LIMITS, clock);
  const writes = new Throttle(WRITE_LIMITS, clock);
  octokit.hook.wrap('request', async (send, options) => {
    const request = formatRequest(`${options.method} ${options.url}`, options);
    limit.check(request);
    const limitSignal = limit.limitSignal(request);
    const callerSignal = options.request?.signal;
    const attempt = async () => {
      if (isThrottled) limit.recordRequest(request);
      const reply = await send(options);
      limit.update(reply, request);
      return reply;
    };
    try {
      if (!isThrottled) return await attempt();
      const queue = isWrite(options) ? writes : reads;
      return await queue.run(attempt, callerSignal ? AbortSignal.any([callerSignal, limitSignal]) : limitSignal);
    } catch (error) {
      limit.update(error, request);
      if (error === limitSignal.reason) limit.check(request);
      throw error;
    }
  });
  return limit;
}

/** Creating a token and a GraphQL query are POSTs, but do not count as content. */
function isWrite({ method, url, query }: { readonly method: string; readonly url: string; readonly query?: unknown }) {
  if (url.endsWith('/graphql')) return !/^\s*query\b/.test(String(query));
  return method !== 'GET' && method !== 'HEAD' && !url.endsWith('/access_tokens');
}

/**
 * Retries reads after 5xx and broken connections; a write may have been applied. Octokit's own plugin adds 6 ms to
 * every request for its timers, and a review makes five requests.
 */
function retryReads(octokit: Octokit, baseMs: number): void {
  const isRetryable = (error: unknown) => RetryableErrorSchema.safeParse(error).success;
  const backoff = new IterableBackoff(BACKOFF_FACTORS.map((factor) => factor * baseMs));
  const policy = retry(handleWhen(isRetryable), { maxAttempts: BACKOFF_FACTORS.length, backoff });
  octokit.hook.wrap('request', (request, options) => {
    const isRead = options.method === 'GET' || options.method === 'HEAD';
    return isRead ? policy.execute(() => request(options), options.request?.signal) : request(options);
  });
}

/** Sets the API version header and a timeout per attempt, which excludes the time spent in the queue. */
function createTimeoutFetch(timeoutMs: number): typeof fetch {
  return (input, init) => {
    const headers = new Headers(init?.headers);
    headers.set('x-github-api-version', API_VERSION);
    return fetch(input, { ...init, headers, signal: deadlineSignal(timeoutMs, init?.signal) });
  };
}

/** Octokit returns a body that stalls or breaks off as an empty one, with its status 200. */
function requireWholeBody(send: typeof fetch): typeof fetch {
  return async (input, init) => {
    const response = await send(input, init);
    return response instanceof BufferedResponse
      ? response
      : new BufferedResponse(new Uint8Array(await response.arrayBuffer()), response);
  };
}

function toOctokitLogger(log: Logger) {
  return {
    debug: (text: string) => log.debug({ text }, 'github client'),
    info: (text: string) => log.debug({ text }, 'github client'),
    warn: (text: string) => log.warn({ text }, 'github client'),
    error: (text: string) => log.warn({ text }, 'github client'),
  };
}
