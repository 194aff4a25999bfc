import type { GeneralLoad } from '../../../protocols/presence.ts';

type Stats = Pick<GeneralLoad, 'latencyMs' | 'failureRate'>;

/** Number of recent executions in the statistics. */
const WINDOW_SIZE = 50;

/** Durations and failures of each general's last executions. */
export class TaskStats {
  readonly #samples = new Map<string, { readonly durationMs: number; readonly failed: boolean }[]>();
  /** Cached, because every offer and every change of the load reads them. */
  readonly #cache = new Map<string, Stats>();

  add(general: string, durationMs: number, failed: boolean): void {
    const samples = this.#samples.get(general) ?? [];
    samples.push({ durationMs, failed });
    if (samples.length > WINDOW_SIZE) samples.shift();
    this.#samples.set(general, samples);
    this.#cache.delete(general);
  }

  /** Returns the median duration in milliseconds, absent before the first execution, and the share of failures, 0–1. */
  of(general: string): Stats {
    const stats = this.#cache.get(general) ?? this.#computeStats(general);
    this.#cache.set(general, stats);
    return stats;
  }

  #computeStats(general: string): Stats {
    const samples = this.#samples.get(general) ?? [];
    if (samples.length === 0) return { failureRate: 0 };
    const durations = samples.map(({ durationMs }) => durationMs).sort((a, b) => a - b);
    const failed = samples.filter((each) => each.failed).length;
    return { latencyMs: durations[Math.floor(durations.length / 2)] ?? 0, failureRate: failed / samples.length };
  }
}
