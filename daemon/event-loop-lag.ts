import { monitorEventLoopDelay } from 'node:perf_hooks';
import type { Runtime } from '../roles/ports/runtime.ts';

/** A stall shorter than this may go unseen. */
const RESOLUTION_MS = 100;
/** How long the first reader is awaited. */
const FIRST_MS = 60_000;
/** Twice the time after which Prometheus takes a series for stale. */
const AGAIN_MS = 10 * 60_000;

/** Samples the lag of the event loop while somebody reads it: every sample wakes a node at rest. */
export class EventLoopLag {
  readonly #histogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  readonly #clock: Pick<Runtime, 'after'>;
  #cancelEnd: (() => void) | undefined;

  constructor(clock: Pick<Runtime, 'after'>) {
    this.#clock = clock;
    this.#sampleFor(FIRST_MS);
  }

  get isSampling(): boolean {
    return this.#cancelEnd !== undefined;
  }

  /** Returns the lag since the last call, in seconds. */
  take(): { readonly median: number; readonly p99: number } {
    const seconds = (percent: number) => Math.max(0, this.#histogram.percentile(percent) / 1e6 - RESOLUTION_MS) / 1e3;
    const lags = { median: seconds(50), p99: seconds(99) };
    this.#histogram.reset();
    this.#sampleFor(AGAIN_MS);
    return lags;
  }

  #sampleFor(ms: number): void {
    this.#histogram.enable();
    this.#cancelEnd?.();
    this.#cancelEnd = this.#clock.after(ms, () => {
      this.#cancelEnd = undefined;
      this.#histogram.disable();
    });
  }
}
