import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { type Answer, LabProblem } from './router.ts';

type Resource = 'core' | 'graphql';

interface Metered {
  readonly login: string;
  readonly path: string;
  readonly request: Pick<IncomingMessage, 'method' | 'headers' | 'url'>;
}

/**
 * Gap: `emulate` has no ETags, and its rate limit is not GitHub's. Requests are always counted; limits apply once a test
 * sets them, as on an Enterprise Server.
 * https://docs.github.com/rest/using-the-rest-api/rate-limits-for-the-rest-api
 * https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api#use-conditional-requests-if-appropriate
 */
export class Quota {
  /** Requests that each account may have used. */
  readonly limits: Partial<Record<Resource, number>> = {};
  /** While set, comments and reviews are refused with 422 "was submitted too quickly". */
  isTooQuick = false;
  /** While set, nothing may change: each answer to a GET is computed once, which makes thousands of them cheap. */
  isFrozen = false;
  readonly #frozen = new Map<string | undefined, Answer>();
  readonly #used = new Map<string, number>();

  /** Returns the number of requests that counted against the limit; a 304 does not. */
  used(login: string, resource: Resource = 'core'): number {
    return this.#used.get(`${resource} ${login}`) ?? 0;
  }

  async serve({ login, path, request }: Metered, answer: () => Promise<Answer>): Promise<Answer> {
    const resource = path === '/graphql' ? 'graphql' : 'core';
    const count = (by: number) => this.#used.set(`${resource} ${login}`, this.used(login, resource) + by);
    const withLimit = (reply: Answer) => ({
      ...reply,
      // Node's own header would ignore a test's clock.
      headers: { date: new Date().toUTCString(), ...reply.headers, ...this.#headers(login, resource) },
    });
    if (this.used(login, resource) >= (this.limits[resource] ?? Number.POSITIVE_INFINITY)) {
      const message = 'API rate limit exceeded';
      const errors = [{ type: 'RATE_LIMITED', message }];
      return withLimit(resource === 'core' ? { status: 403, json: { message } } : { status: 200, json: { errors } });
    }
    count(1);
    if (this.isTooQuick && request.method === 'POST' && /\/(comments|reviews)$/.test(path)) {
      throw new LabProblem(422, 'Validation Failed', [
        { code: 'abuse', field: 'base', message: 'was submitted too quickly' },
      ]);
    }
    const isFrozen = this.isFrozen && request.method === 'GET';
    const reply = (isFrozen && this.#frozen.get(request.url)) || (await answer());
    if (isFrozen) this.#frozen.set(request.url, reply);
    if (request.method !== 'GET' || reply.status !== 200) return withLimit(reply);
    // An ETag is of the token and the body alone: a page keeps it when another page is added behind it.
    const etag = `W/"${createHash('sha256')
      .update(request.headers.authorization ?? '')
      .update(JSON.stringify(reply.json ?? null))
      .digest('hex')}"`;
    if (request.headers['if-none-match'] !== etag) return withLimit({ ...reply, headers: { ...reply.headers, etag } });
    count(-1);
    return withLimit({ status: 304, headers: { etag } });
  }

  #headers(login: string, resource: Resource): Record<string, string> {
    const limit = this.limits[resource];
    if (limit === undefined) return {};
    return {
      'x-ratelimit-resource': resource,
      'x-ratelimit-limit': String(limit),
      'x-ratelimit-remaining': String(Math.max(0, limit - this.used(login, resource))),
      'x-ratelimit-reset': String(Math.floor(Date.now() / 1_000) + 3_600),
    };
  }
}
