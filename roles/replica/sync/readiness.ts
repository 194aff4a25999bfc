import type { Runtime } from '../../ports/runtime.ts';
import type { LogSync } from './log-sync.ts';

export interface ReadinessOptions {
  /** How long a starting node waits for a first peer to ask, in milliseconds; 0 if it knows of none. Default 5 s. */
  readonly aloneMs?: number;
}

export interface ReadinessParts {
  readonly sync: Pick<LogSync, 'stats' | 'isCaughtUp'>;
  readonly runtime: Pick<Runtime, 'monotonic'>;
}

const ALONE_MS = 5_000;

/** Records of other nodes arrive with a short delay, so a node is behind only if it stays behind for this long. */
const BEHIND_MS = 15_000;

/**
 * A node is ready when it has every record it has heard of (W8). At its start it has heard of none, so it asks a peer
 * first: a ready node takes over subjects, and in a rollout the previous Pod then goes, with its disk. Must be asked
 * for every presence, so that two answers are never further apart than a presence interval.
 */
export class Readiness {
  readonly #aloneMs: number;
  readonly #parts: ReadinessParts;
  #askedAt: number | undefined;
  #caughtUpAt: number | undefined;

  constructor({ aloneMs = ALONE_MS }: ReadinessOptions, parts: ReadinessParts) {
    this.#aloneMs = aloneMs;
    this.#parts = parts;
  }

  readonly isReady = (): boolean => {
    const now = this.#parts.runtime.monotonic();
    this.#askedAt ??= now;
    if (this.#caughtUpAt === undefined ? this.#hasBegun(now - this.#askedAt) : this.#parts.sync.stats().behind === 0) {
      this.#caughtUpAt = now;
    }
    return this.#caughtUpAt !== undefined && now - this.#caughtUpAt < BEHIND_MS;
  };

  #hasBegun(waitedMs: number): boolean {
    const { sync } = this.#parts;
    return sync.isCaughtUp() && (sync.stats().live > 0 || waitedMs >= this.#aloneMs);
  }
}
