import type { Runtime } from '#roles/ports/runtime.ts';

export interface ThrottleOptions {
  /** Maximum number of concurrent requests. */
  readonly concurrency: number;
  /** Number of requests that may start at once after a pause. */
  readonly burst: number;
  /** Average milliseconds between the starts of two requests. */
  readonly intervalMs: number;
}

/**
 * A FIFO queue that limits the rate and concurrency of one kind of request. A single request never waits.
 * docs/decisions/0009 explains why this is not the official plugin.
 */
export class Throttle {
  readonly #options: ThrottleOptions;
  readonly #clock: Pick<Runtime, 'after' | 'monotonic'>;
  readonly #waiting = new Set<() => void>();
  #running = 0;
  /** Time at which all requests started so far would have started at the steady rate. */
  #reservedUntil = 0;
  #cancelTimer: () => void = () => undefined;

  constructor(options: ThrottleOptions, clock: Pick<Runtime, 'after' | 'monotonic'>) {
    this.#options = options;
    this.#clock = clock;
  }

  /**
   * Runs the work when it reaches the front of the queue and the limits allow it.
   * @param signal aborts the wait with its reason, but does not stop work that has started
   */
  async run<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    await this.#waitForTurn(signal);
    try {
      return await work();
    } finally {
      this.#running -= 1;
      this.#dispatch();
    }
  }

  #waitForTurn(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const start = () => {
        signal.removeEventListener('abort', onAbort);
        resolve();
      };
      const onAbort = () => {
        this.#waiting.delete(start);
        reject(signal.reason);
      };
      signal.addEventListener('abort', onAbort, { once: true });
      this.#waiting.add(start);
      this.#dispatch();
    });
  }

  #dispatch(): void {
    const { concurrency, burst, intervalMs } = this.#options;
    this.#cancelTimer();
    for (const start of this.#waiting) {
      if (this.#running >= concurrency) return;
      const now = this.#clock.monotonic();
      const waitMs = this.#reservedUntil - now - (burst - 1) * intervalMs;
      if (waitMs > 0) {
        this.#cancelTimer = this.#clock.after(waitMs, () => this.#dispatch());
        return;
      }
      this.#reservedUntil = Math.max(this.#reservedUntil, now) + intervalMs;
      this.#running += 1;
      this.#waiting.delete(start);
      start();
    }
  }
}
