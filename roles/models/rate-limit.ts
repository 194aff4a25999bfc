import { abortable } from '#lib/timeout.ts';
import { MeshError } from '#protocols/errors.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { limitBackground } from '../policy/priority.ts';
import type { Runtime } from '../ports/runtime.ts';

export interface RateOptions {
  /** Used in messages. */
  readonly name: string;
  readonly perMinute: number;
}

/** Lets at most `perMinute` calls begin in any minute, in order of arrival. */
export class RateLimit {
  readonly #options: RateOptions;
  readonly #runtime: Pick<Runtime, 'monotonic' | 'wall' | 'after'>;
  /** Start times of calls in the last minute, oldest first. */
  #startTimes: number[] = [];
  readonly #waiting: { readonly go: () => void }[] = [];
  #cancel: (() => void) | undefined;

  constructor(options: RateOptions, runtime: Pick<Runtime, 'monotonic' | 'wall' | 'after'>) {
    this.#options = options;
    this.#runtime = runtime;
  }

  /**
   * Resolves to the milliseconds waited once the call may begin.
   * @param maxWaitMs a caller that would have to wait longer gets an error at once
   * @throws MeshError `model-unavailable`, or the reason of the signal
   */
  async take(maxWaitMs: number, signal: AbortSignal): Promise<number> {
    const now = this.#runtime.monotonic();
    this.#prune(now);
    if (this.#waiting.length === 0 && this.#startTimes.length < this.#options.perMinute) {
      this.#startTimes.push(now);
      return 0;
    }
    const waitMs = this.#estimateWait(this.#waiting.length, now);
    if (waitMs > maxWaitMs) {
      const { name, perMinute } = this.#options;
      const problem = `the rate limit of ${perMinute} requests per minute is reached; retry in ${Math.ceil(waitMs / 1_000)} s`;
      throw new MeshError(
        'model-unavailable',
        { model: name, problem },
        {
          retryAt: this.#runtime.wall() + waitMs,
          fix: 'Tasks wait and resume automatically. To allow more calls, raise requestsPerMinute in `model` or model.providers.',
        },
      );
    }
    await this.#enqueue(signal);
    return this.#runtime.monotonic() - now;
  }

  /** Like `take`, for background work. It never fails for the wait, because an outage would pause its whole general. */
  async takeSpare(signal: AbortSignal): Promise<number> {
    const since = this.#runtime.monotonic();
    for (let now = since; ; now = this.#runtime.monotonic()) {
      this.#prune(now);
      if (this.#startTimes.length + this.#waiting.length < limitBackground(this.#options.perMinute)) {
        this.#startTimes.push(now);
        return now - since;
      }
      const { promise, resolve } = Promise.withResolvers<void>();
      const cancel = this.#runtime.after((this.#startTimes[0] ?? now) + MINUTE_MS - now, resolve);
      await abortable(promise, signal).finally(cancel);
    }
  }

  /** Returns how long a call must wait if `ahead` others wait before it. */
  #estimateWait(ahead: number, now: number): number {
    const { perMinute } = this.#options;
    const minutes = Math.floor(ahead / perMinute);
    // In a later round, the slot is that of a call that is waiting now.
    const slotStart = this.#startTimes[ahead % perMinute] ?? now;
    return slotStart + (minutes + 1) * MINUTE_MS - now;
  }

  #enqueue(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const onAbort = () => {
        this.#waiting.splice(this.#waiting.indexOf(entry), 1);
        reject(signal.reason);
      };
      const entry = {
        go: () => {
          signal.removeEventListener('abort', onAbort);
          resolve();
        },
      };
      if (signal.aborted) return reject(signal.reason);
      signal.addEventListener('abort', onAbort, { once: true });
      this.#waiting.push(entry);
      this.#schedule();
    });
  }

  #schedule(): void {
    const [oldest] = this.#startTimes;
    if (this.#cancel !== undefined || this.#waiting.length === 0) return;
    const waitMs = oldest === undefined ? 0 : Math.max(0, oldest + MINUTE_MS - this.#runtime.monotonic());
    this.#cancel = this.#runtime.after(waitMs, () => {
      this.#cancel = undefined;
      this.#admit();
      this.#schedule();
    });
  }

  #admit(): void {
    const now = this.#runtime.monotonic();
    this.#prune(now);
    while (this.#startTimes.length < this.#options.perMinute) {
      const next = this.#waiting.shift();
      if (next === undefined) return;
      this.#startTimes.push(now);
      next.go();
    }
  }

  #prune(now: number): void {
    this.#startTimes = this.#startTimes.filter((at) => at + MINUTE_MS > now);
  }
}
