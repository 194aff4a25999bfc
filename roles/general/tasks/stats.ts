import type { GeneralLoad } from '#protocols/presence.ts';

/** Number of recent executions in the statistics. */
const WINDOW_SIZE = 50;
/** A node with failures gets less work, so they must expire by time and not only through further tasks. */
const FAILURE_TTL_MS = 60_000;

interface Sample {
  readonly durationMs: number;
  /** Monotonic milliseconds. */
  readonly failedAt: number | undefined;
}

/** Durations and failures of each general's last executions. */
export class TaskStats {
  readonly #now: () => number;
  readonly #samples = new Map<string, Sample[]>();
  /** Cached, because every offer and every change of the load reads them. */
  readonly #medians = new Map<string, number | undefined>();

  /** @param now monotonic milliseconds */
  constructor(now: () => number) {
    this.#now = now;
  }

  add(general: string, durationMs: number, failed: boolean): void {
    const sample = { durationMs, failedAt: failed ? this.#now() : undefined };
    const samples = [...(this.#samples.get(general) ?? []), sample].slice(-WINDOW_SIZE);
    const durations = samples.map((each) => each.durationMs).sort((a, b) => a - b);
    this.#samples.set(general, samples);
    this.#medians.set(general, durations[Math.floor(durations.length / 2)]);
  }

  /** Returns the median duration in milliseconds, absent before the first execution, and the share of failures, 0–1. */
  of(general: string): Pick<GeneralLoad, 'latencyMs' | 'failureRate'> {
    const samples = this.#samples.get(general);
    if (samples === undefined) return { failureRate: 0 };
    const expiredAt = this.#now() - FAILURE_TTL_MS;
    const failed = samples.filter(({ failedAt = expiredAt }) => failedAt > expiredAt).length;
    return { latencyMs: this.#medians.get(general), failureRate: failed / samples.length };
  }
}
