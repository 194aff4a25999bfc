import * as z from 'zod';
import { exponentialBackoff } from '#lib/backoff.ts';
import { MeshError } from '#protocols/errors.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { BACKGROUND_SHARE } from '#protocols/work/dispatch.ts';
import type { Runtime } from '#roles/ports/runtime.ts';

/** A response, or the error that `@octokit/request` wraps it in. */
const HeadersSchema = z.record(z.string(), z.union([z.string(), z.number(), z.undefined()]));
const ResponseSchema = z.object({
  status: z.int(),
  message: z.string().default(''),
  headers: HeadersSchema.optional(),
  response: z.object({ headers: HeadersSchema.default({}) }).optional(),
  data: z.unknown().optional(),
});
type ParsedResponse = z.infer<typeof ResponseSchema>;
const ErrorsSchema = z.object({ errors: z.array(z.object({ type: z.string().optional(), message: z.string() })) });

/** If GitHub states no duration, clients must wait this long and then back off exponentially. */
const DEFAULT_WAIT_S = 60;
/** No limit of GitHub lasts longer than an hour. */
const MAX_WAIT_S = 3_600;
const RATE_LIMIT_MESSAGE = /\brate limit\b/i;
const TOO_QUICK_MESSAGE = /was submitted too quickly/i;
export const MAX_CREATIONS_PER_HOUR = 500;
/** Requests that create content for people to read. */
const CONTENT_CREATION_ROUTE = /^POST .*\/(comments|replies|reviews|issues|pulls)$/;

/** Has a limit of its own, of 30 requests a minute. https://docs.github.com/rest/search/search#rate-limit */
export const SEARCH_ISSUES = 'GET /search/issues';

/** What a limit applies to. REST, GraphQL and search have a limit each; a secondary limit applies to all requests. */
type LimitScope = 'all' | 'rest' | 'graphql' | 'search' | 'creations';

interface Gate {
  endsAt: number;
  /** Number of consecutive limits without a stated duration. */
  backoffCount: number;
  reached: AbortController;
}

/**
 * Tracks the rate limits of one credential. While one lasts nothing is sent, because GitHub may ban clients that
 * continue.
 * https://docs.github.com/rest/using-the-rest-api/rate-limits-for-the-rest-api ·
 * https://docs.github.com/graphql/overview/rate-limits-and-query-limits-for-the-graphql-api
 */
export class RateLimit {
  readonly #clock: Pick<Runtime, 'monotonic' | 'wall'>;
  readonly #gates: Readonly<Record<LimitScope, Gate>> = {
    all: createGate(),
    rest: createGate(),
    graphql: createGate(),
    search: createGate(),
    creations: createGate(),
  };
  /** When the latest creations were sent, oldest first. */
  #creations: readonly number[] = [];
  /** Until when the rest of an hourly quota is reserved for work that people wait for. */
  #reservedUntil = 0;

  constructor(clock: Pick<Runtime, 'monotonic' | 'wall'>) {
    this.#clock = clock;
  }

  /** Returns a signal that is aborted when the next limit for this request is reached. */
  limitSignal(request: string): AbortSignal {
    return AbortSignal.any(this.#selectGates(request).map(({ reached }) => reached.signal));
  }

  /** @param request e.g. `GET /user` @throws MeshError `github-rate-limited` while a limit lasts */
  check(request: string): void {
    this.#throwIfLimited(Math.max(...this.#selectGates(request).map(({ endsAt }) => endsAt)), request);
  }

  /** Whether no limit lasts, and less than the share of background work is used of each hourly one. */
  hasSpareQuota(): boolean {
    const now = this.#clock.monotonic();
    const { search: _search, ...gates } = this.#gates;
    if (this.#reservedUntil > now || Object.values(gates).some(({ endsAt }) => endsAt > now)) return false;
    return this.#creations.filter((at) => at > now - HOUR_MS).length < MAX_CREATIONS_PER_HOUR * BACKGROUND_SHARE;
  }

  /** Counts a request that is sent now against the limit on creations, which no header reports. */
  recordRequest(request: string): void {
    if (!CONTENT_CREATION_ROUTE.test(request)) return;
    this.#creations = [...this.#creations, this.#clock.monotonic()].slice(-MAX_CREATIONS_PER_HOUR);
    const oldest = this.#creations.at(-MAX_CREATIONS_PER_HOUR);
    const ms = oldest === undefined ? 0 : oldest + HOUR_MS - this.#clock.monotonic();
    if (ms > 0) this.#close(this.#gates.creations, ms / 1_000);
  }

  /**
   * Reads the limits from a response or an error.
   * @throws MeshError `github-rate-limited` if the request was rejected because of a limit
   */
  update(response: unknown, request: string): void {
    const parsed = ResponseSchema.safeParse(response);
    if (!parsed.success) return;
    const headers = parsed.data.response?.headers ?? parsed.data.headers ?? {};
    const seconds = parseWaitSeconds(headers, this.#clock.wall());
    if (request !== SEARCH_ISSUES) this.#reserveRest(headers);
    const scope = findLimitScope(parsed.data, headers, request);
    if (scope !== undefined) {
      const closed = this.#gates[scope];
      this.#close(closed, seconds ?? exponentialBackoff(closed.backoffCount, DEFAULT_WAIT_S, MAX_WAIT_S));
      closed.backoffCount = seconds === undefined ? closed.backoffCount + 1 : 0;
      this.#throwIfLimited(closed.endsAt, request);
    } else if (parsed.data.status < 400) {
      for (const each of this.#selectGates(request)) each.backoffCount = 0;
      // This request was the last one allowed.
      if (isExhausted(headers) && seconds !== undefined) this.#close(this.#gates[apiKind(request)], seconds);
    }
  }

  #reserveRest(headers: Headers): void {
    const used = 1 - Number(headers['x-ratelimit-remaining']) / Number(headers['x-ratelimit-limit']);
    const seconds = used >= BACKGROUND_SHARE ? parseResetSeconds(headers, this.#clock.wall()) : undefined;
    if (seconds === undefined) return;
    this.#reservedUntil = Math.max(this.#reservedUntil, this.#clock.monotonic() + seconds * 1_000);
  }

  #selectGates(request: string): Gate[] {
    const { all, creations, [apiKind(request)]: api } = this.#gates;
    return CONTENT_CREATION_ROUTE.test(request) ? [all, api, creations] : [all, api];
  }

  #throwIfLimited(endsAt: number, request: string): void {
    const ms = endsAt - this.#clock.monotonic();
    if (ms <= 0) return;
    const retryAt = Math.ceil(this.#clock.wall() + ms);
    throw new MeshError('github-rate-limited', { request, seconds: Math.ceil(ms / 1_000) }, { retryAt });
  }

  #close(closed: Gate, seconds: number): void {
    closed.endsAt = Math.max(closed.endsAt, this.#clock.monotonic() + seconds * 1_000);
    closed.reached.abort();
    closed.reached = new AbortController();
  }
}

function createGate(): Gate {
  return { endsAt: 0, backoffCount: 0, reached: new AbortController() };
}

function apiKind(request: string): 'rest' | 'graphql' | 'search' {
  if (request === SEARCH_ISSUES) return 'search';
  return request.endsWith(' /graphql') ? 'graphql' : 'rest';
}

type Headers = z.infer<typeof HeadersSchema>;

/** Returns the scope of the rate limit that rejected a request, if any. */
function findLimitScope(response: ParsedResponse, headers: Headers, request: string): LimitScope | undefined {
  if (response.status === 422 && TOO_QUICK_MESSAGE.test(response.message)) return 'creations';
  if (!isRateLimited(response, headers)) return undefined;
  // A search never stops reviews. If its limit applies to all requests, the next one reports that.
  if (request === SEARCH_ISSUES) return 'search';
  return isExhausted(headers) && headers['retry-after'] === undefined ? apiKind(request) : 'all';
}

function isRateLimited({ status, message, data }: ParsedResponse, headers: Headers): boolean {
  if (status === 429) return true;
  if (status === 403)
    return Number(headers['retry-after']) > 0 || isExhausted(headers) || RATE_LIMIT_MESSAGE.test(message);
  // GraphQL returns errors with status 200.
  const errors = ErrorsSchema.safeParse(data).data?.errors ?? [];
  return errors.some((error) => error.type === 'RATE_LIMITED' || RATE_LIMIT_MESSAGE.test(error.message));
}

function isExhausted(headers: Headers): boolean {
  return String(headers['x-ratelimit-remaining']) === '0';
}

/** Returns how long a limit lasts, if GitHub reports it. */
function parseWaitSeconds(headers: Headers, wall: number): number | undefined {
  const retryAfter = Number(headers['retry-after']);
  if (retryAfter > 0) return retryAfter;
  return isExhausted(headers) ? parseResetSeconds(headers, wall) : undefined;
}

function parseResetSeconds(headers: Headers, wall: number): number | undefined {
  const reset = Number(headers['x-ratelimit-reset']);
  // The reset time follows GitHub's clock, which may differ from ours.
  const candidates = [Date.parse(String(headers.date)), wall].map((now) => reset - now / 1_000);
  return candidates.find((seconds) => seconds > 0 && seconds <= MAX_WAIT_S + DEFAULT_WAIT_S);
}
