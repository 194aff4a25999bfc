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

const FIRST_PEER_TIMEOUT_MS = 5_000;

/** Records of other nodes arrive with a short delay, so a node is behind only if it stays behind for this long. */
const MAX_LAG_MS = 15_000;

/**
 * A node is ready when it has every record it knows of (W8). At its start it knows of none, so it asks a peer first: a
 * ready node takes over subjects, and in a rollout the previous Pod is then removed, with its disk. Must be called for
 * every presence, so that two checks are never further apart than a presence interval.
 */
export class Readiness {
  readonly #aloneMs: number;
  readonly #parts: ReadinessParts;
  #firstCheckAt: number | undefined;
  #caughtUpAt: number | undefined;

  constructor({ aloneMs = FIRST_PEER_TIMEOUT_MS }: ReadinessOptions, parts: ReadinessParts) {
    this.#aloneMs = aloneMs;
    this.#parts = parts;
  }

  readonly isReady = (): boolean => {
    const now = this.#parts.runtime.monotonic();
    this.#firstCheckAt ??= now;
    if (
      this.#caughtUpAt === undefined
        ? this.#isInitiallySynced(now - this.#firstCheckAt)
        : this.#parts.sync.stats().behind === 0
    ) {
      this.#caughtUpAt = now;
    }
    return this.#caughtUpAt !== undefined && now - this.#caughtUpAt < MAX_LAG_MS;
  };

  #isInitiallySynced(waitedMs: number): boolean {
    const { sync } = this.#parts;
    return sync.isCaughtUp() && (sync.stats().live > 0 || waitedMs >= this.#aloneMs);
  }
}
