import { exponentialBackoff } from '#lib/backoff.ts';
import type { Clock } from '#lib/clock.ts';
import { abortable } from '#lib/timeout.ts';
import { hasCode } from '#protocols/errors.ts';
import { deadlineSignal } from '../network/timers.ts';
import type { KubeClient, KubeRequest } from './client.ts';
import { findThrottle } from './cluster-errors.ts';
import { RequestQueue } from './request-queue.ts';

export const [SMALL_RESPONSE_BYTES, LARGE_RESPONSE_BYTES] = [2 * 2 ** 20, 8 * 2 ** 20];
export const MAX_RETRIES = 3;
/** For a 429 without Retry-After. */
const FIRST_PAUSE_MS = 250;
/** A request that must wait longer fails, because its caller's deadline would pass first. */
export const MAX_PAUSE_MS = 5_000;

export interface LimitedRequest extends Omit<KubeRequest, 'maxBytes' | 'isRetried'> {
  readonly signal: AbortSignal;
  /** Allows a large response, for which fewer requests may be open. */
  readonly isLarge?: boolean;
  /** Counts from when the request leaves the queue. */
  readonly timeoutMs?: number;
}

export function isTooLarge(error: unknown): boolean {
  return hasCode(error, 'cluster-response-too-large');
}

/**
 * Sends every request and retry of a reader through one queue, and bounds the responses. Each call ends at its signal,
 * even while the client waits for something that ignores it, such as a credential plugin.
 */
export class LimitedClient {
  readonly #client: Pick<KubeClient, 'read' | 'stream'>;
  readonly #clock: Clock;
  readonly #queue: RequestQueue;
  #throttledAt = Number.NEGATIVE_INFINITY;

  constructor(client: Pick<KubeClient, 'read' | 'stream'>, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
    this.#queue = new RequestQueue(clock);
  }

  /** Whether a recent 429 may be the reason of a timeout. */
  get isThrottled(): boolean {
    return this.#clock.monotonic() - this.#throttledAt <= MAX_PAUSE_MS;
  }

  async read({ isLarge = false, timeoutMs, ...request }: LimitedRequest): Promise<unknown> {
    const maxBytes = isLarge ? LARGE_RESPONSE_BYTES : SMALL_RESPONSE_BYTES;
    for (let retries = 0; ; retries++) {
      using _place = await this.#queue.enter(isLarge, request.signal);
      const signal = timeoutMs === undefined ? request.signal : deadlineSignal(timeoutMs, request.signal);
      try {
        signal.throwIfAborted();
        return await abortable(this.#client.read({ ...request, signal, maxBytes, isRetried: false }), signal);
      } catch (error) {
        if (!this.#backOff(error, retries)) throw error;
      }
    }
  }

  /** Reads something that has no pages, and is rarely large. */
  readWhole(request: LimitedRequest): Promise<unknown> {
    return this.read(request).catch((error: unknown) =>
      isTooLarge(error) ? this.read({ ...request, isLarge: true }) : Promise.reject(error),
    );
  }

  /** The request counts as open until the caller stops iterating. */
  async *stream(request: KubeRequest & { readonly signal: AbortSignal }): AsyncGenerator<Uint8Array> {
    for (let retries = 0; ; retries++) {
      using _place = await this.#queue.enter(false, request.signal);
      try {
        return yield* iterateUntilAborted(this.#client.stream({ ...request, isRetried: false }), request.signal);
      } catch (error) {
        // A status comes before the body, so a retry repeats no chunk.
        if (!this.#backOff(error, retries)) throw error;
      }
    }
  }

  /** Pauses all requests after a 429, and returns whether to repeat this one. */
  #backOff(error: unknown, retries: number): boolean {
    const throttle = findThrottle(error);
    if (throttle === undefined) return false;
    const waitMs = throttle.waitMs ?? exponentialBackoff(retries, FIRST_PAUSE_MS, MAX_PAUSE_MS);
    this.#throttledAt = this.#clock.monotonic();
    this.#queue.pause(Math.min(waitMs, MAX_PAUSE_MS));
    return retries < MAX_RETRIES && waitMs <= MAX_PAUSE_MS;
  }
}

async function* iterateUntilAborted<T>(source: AsyncIterable<T>, signal: AbortSignal): AsyncGenerator<T> {
  const iterator = source[Symbol.asyncIterator]();
  try {
    for (;;) {
      signal.throwIfAborted();
      const next = await abortable(iterator.next(), signal);
      if (next.done) return;
      yield next.value;
    }
  } finally {
    // A generator returns only after its pending `next`, which may never settle.
    await abortable(Promise.resolve(iterator.return?.()), signal).catch(() => {});
  }
}
