import type { Clock } from '#lib/clock.ts';

export const MAX_OPEN_REQUESTS = 20;
/** Of the open requests, those that may get a large response. This bounds the bytes in flight. */
export const MAX_LARGE_REQUESTS = 4;
export const [REQUESTS_PER_SECOND, BURST_REQUESTS] = [50, 100];
const INTERVAL_MS = 1_000 / REQUESTS_PER_SECOND;

interface Waiter {
  readonly isLarge: boolean;
  readonly admit: () => void;
}

/** Admits requests in order of arrival, as fast as an API server can bear that is strained by an incident. */
export class RequestQueue {
  readonly #clock: Clock;
  readonly #waiters = new Set<Waiter>();
  #open = 0;
  #large = 0;
  /** The earliest time for the next request. It lags behind the clock by the unused part of the burst. */
  #nextAt = Number.NEGATIVE_INFINITY;
  #cancelTimer: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns a place among the open requests, or rejects with the signal's reason as soon as it aborts. */
  async enter(isLarge: boolean, signal: AbortSignal): Promise<Disposable> {
    signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const leave = () => {
      this.#waiters.delete(waiter);
      // A timer without a waiter would keep a command from exiting.
      if (this.#waiters.size === 0) this.#cancelTimer?.();
      reject(signal.reason);
    };
    const admit = () => {
      signal.removeEventListener('abort', leave);
      resolve();
    };
    const waiter = { isLarge, admit };
    signal.addEventListener('abort', leave, { once: true });
    this.#waiters.add(waiter);
    this.#admitWaiters();
    await promise;
    return {
      [Symbol.dispose]: () => {
        this.#open -= 1;
        this.#large -= Number(isLarge);
        this.#admitWaiters();
      },
    };
  }

  /** Admits nothing for this time, and no burst at its end. */
  pause(ms: number): void {
    this.#nextAt = Math.max(this.#nextAt, this.#clock.monotonic() + ms);
  }

  #admitWaiters(): void {
    this.#cancelTimer?.();
    for (const waiter of this.#waiters) {
      if (this.#open >= MAX_OPEN_REQUESTS) return;
      if (waiter.isLarge && this.#large >= MAX_LARGE_REQUESTS) continue;
      const now = this.#clock.monotonic();
      if (now < this.#nextAt) {
        this.#cancelTimer = this.#clock.after(Math.ceil(this.#nextAt - now), () => this.#admitWaiters());
        return;
      }
      this.#nextAt = Math.max(this.#nextAt, now - (BURST_REQUESTS - 1) * INTERVAL_MS) + INTERVAL_MS;
      this.#open += 1;
      this.#large += Number(waiter.isLarge);
      this.#waiters.delete(waiter);
      waiter.admit();
    }
  }
}
