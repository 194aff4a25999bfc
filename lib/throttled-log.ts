import type { Clock } from './clock.ts';

interface ThrottledLogParts extends Pick<Clock, 'monotonic'> {
  readonly log: { warn(fields: object, message: string): void };
}

const LOG_THROTTLE_MS = 60_000;
/** Peer ids are free to generate, so the number of lines per minute is limited too. */
const MAX_ENTRIES = 100;

/** Logs one warning a minute for each peer or address, so that repeated attempts do not fill the disk. */
export class ThrottledLog {
  readonly #runtime: ThrottledLogParts;
  readonly #loggedAt = new Map<string, number>();

  constructor(runtime: ThrottledLogParts) {
    this.#runtime = runtime;
  }

  warn(remote: string, facts: object, phrase: string): void {
    const now = this.#runtime.monotonic();
    for (const [key, at] of this.#loggedAt) if (now - at >= LOG_THROTTLE_MS) this.#loggedAt.delete(key);
    if (this.#loggedAt.has(remote) || this.#loggedAt.size >= MAX_ENTRIES) return;
    this.#loggedAt.set(remote, now);
    this.#runtime.log.warn(facts, phrase);
  }
}
