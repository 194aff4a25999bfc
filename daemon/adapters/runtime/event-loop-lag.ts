import { monitorEventLoopDelay } from 'node:perf_hooks';
import type { Runtime } from '#roles/ports/runtime.ts';

/** A stall shorter than this may go unseen. */
const RESOLUTION_MS = 100;
/** How long to sample while waiting for the first scrape. */
const INITIAL_SAMPLING_MS = 60_000;
/** Twice the time after which Prometheus marks a series stale. */
const SAMPLING_AFTER_READ_MS = 10 * 60_000;

/** Samples event loop lag only while it is being scraped, because every sample wakes an idle node. */
export class EventLoopLag {
  readonly #histogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  readonly #clock: Pick<Runtime, 'after'>;
  #cancelStop: (() => void) | undefined;

  constructor(clock: Pick<Runtime, 'after'>) {
    this.#clock = clock;
    this.#sampleFor(INITIAL_SAMPLING_MS);
  }

  /** Returns the lag since the last call, in seconds. */
  take(): { readonly median: number; readonly p99: number } {
    const seconds = (percent: number) => Math.max(0, this.#histogram.percentile(percent) / 1e6 - RESOLUTION_MS) / 1e3;
    const lags = { median: seconds(50), p99: seconds(99) };
    this.#histogram.reset();
    this.#sampleFor(SAMPLING_AFTER_READ_MS);
    return lags;
  }

  #sampleFor(ms: number): void {
    this.#histogram.enable();
    this.#cancelStop?.();
    this.#cancelStop = this.#clock.after(ms, () => this.#histogram.disable());
  }
}
