import * as z from 'zod';
import { MeshError } from '../../protocols/errors.ts';
import { HOUR_MS } from '../../protocols/time.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';

/** A response, or the error that `@octokit/request` makes of one. */
const HeadersSchema = z.record(z.string(), z.union([z.string(), z.number(), z.undefined()]));
const AnswerSchema = z.object({
  status: z.int(),
  message: z.string().default(''),
  headers: HeadersSchema.optional(),
  response: z.object({ headers: HeadersSchema.default({}) }).optional(),
  data: z.unknown().optional(),
});
type Answer = z.infer<typeof AnswerSchema>;
const ErrorsSchema = z.object({ errors: z.array(z.object({ type: z.string().optional(), message: z.string() })) });

/** If GitHub names no duration, it asks clients to wait this long, and longer each time. */
const DEFAULT_WAIT_S = 60;
/** All limits of GitHub are counted per hour. */
const MAX_WAIT_S = 3_600;
const LIMITED = /\brate limit\b/i;
const TOO_QUICK = /was submitted too quickly/i;
const MAX_CREATIONS_PER_HOUR = 500;
/** Requests that create content for people to read. */
const CREATION = /^POST .*\/(comments|replies|reviews|issues|pulls)$/;

/** What a limit closes. REST and GraphQL have an hourly limit each; a secondary limit is for all requests. */
type Scope = 'all' | 'rest' | 'graphql' | 'creations';

interface Gate {
  endsAt: number;
  /** Number of consecutive limits without a stated duration. */
  unspecified: number;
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
  readonly #gates: Readonly<Record<Scope, Gate>> = { all: gate(), rest: gate(), graphql: gate(), creations: gate() };
  /** When the latest creations were sent, oldest first. */
  #creations: readonly number[] = [];

  constructor(clock: Pick<Runtime, 'monotonic' | 'wall'>) {
    this.#clock = clock;
  }

  /** Returns a signal that is aborted when the next limit for this request is reached. */
  reached(request: string): AbortSignal {
    return AbortSignal.any(this.#gatesOf(request).map(({ reached }) => reached.signal));
  }

  /** @param request e.g. `GET /user` @throws MeshError `github-rate-limited` while a limit lasts */
  check(request: string): void {
    this.#refuseUntil(Math.max(...this.#gatesOf(request).map(({ endsAt }) => endsAt)), request);
  }

  /** Counts a request that is sent now against the limit on creations, which no header reports. */
  book(request: string): void {
    if (!CREATION.test(request)) return;
    this.#creations = [...this.#creations, this.#clock.monotonic()].slice(-MAX_CREATIONS_PER_HOUR);
    const oldest = this.#creations.at(-MAX_CREATIONS_PER_HOUR);
    const ms = oldest === undefined ? 0 : oldest + HOUR_MS - this.#clock.monotonic();
    if (ms > 0) this.#close(this.#gates.creations, ms / 1_000);
  }

  /**
   * Reads the limits from a response or an error. @throws MeshError `github-rate-limited` if the request was refused
   * because of a limit
   */
  update(answer: unknown, request: string): void {
    const parsed = AnswerSchema.safeParse(answer);
    if (!parsed.success) return;
    const headers = parsed.data.response?.headers ?? parsed.data.headers ?? {};
    const seconds = secondsLeft(headers, this.#clock.wall());
    const scope = refusedScope(parsed.data, headers, request);
    if (scope !== undefined) {
      const closed = this.#gates[scope];
      this.#close(closed, seconds ?? Math.min(MAX_WAIT_S, DEFAULT_WAIT_S * 2 ** closed.unspecified));
      closed.unspecified = seconds === undefined ? closed.unspecified + 1 : 0;
      this.#refuseUntil(closed.endsAt, request);
    } else if (parsed.data.status < 400) {
      for (const each of this.#gatesOf(request)) each.unspecified = 0;
      // This request was the last one allowed.
      if (isUsedUp(headers) && seconds !== undefined) this.#close(this.#gates[apiOf(request)], seconds);
    }
  }

  #gatesOf(request: string): Gate[] {
    const { all, creations, [apiOf(request)]: api } = this.#gates;
    return CREATION.test(request) ? [all, api, creations] : [all, api];
  }

  #refuseUntil(endsAt: number, request: string): void {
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

function gate(): Gate {
  return { endsAt: 0, unspecified: 0, reached: new AbortController() };
}

function apiOf(request: string): 'rest' | 'graphql' {
  return request.endsWith(' /graphql') ? 'graphql' : 'rest';
}

type Headers = z.infer<typeof HeadersSchema>;

/** Returns the limit because of which a request was refused, if any. */
function refusedScope(answer: Answer, headers: Headers, request: string): Scope | undefined {
  if (answer.status === 422 && TOO_QUICK.test(answer.message)) return 'creations';
  if (!isRefusedFor(answer, headers)) return undefined;
  return isUsedUp(headers) && headers['retry-after'] === undefined ? apiOf(request) : 'all';
}

function isRefusedFor({ status, message, data }: Answer, headers: Headers): boolean {
  if (status === 429) return true;
  if (status === 403) return Number(headers['retry-after']) > 0 || isUsedUp(headers) || LIMITED.test(message);
  // GraphQL returns errors with status 200.
  const errors = ErrorsSchema.safeParse(data).data?.errors ?? [];
  return errors.some((error) => error.type === 'RATE_LIMITED' || LIMITED.test(error.message));
}

function isUsedUp(headers: Headers): boolean {
  return String(headers['x-ratelimit-remaining']) === '0';
}

/** Returns how long a limit lasts, if GitHub says so. */
function secondsLeft(headers: Headers, wall: number): number | undefined {
  const after = Number(headers['retry-after']);
  if (after > 0) return after;
  if (!isUsedUp(headers)) return undefined;
  const reset = Number(headers['x-ratelimit-reset']);
  // The reset time follows GitHub's clock, which may differ from ours.
  const left = [Date.parse(String(headers.date)), wall].map((now) => reset - now / 1_000);
  return left.find((seconds) => seconds > 0 && seconds <= MAX_WAIT_S + DEFAULT_WAIT_S);
}
