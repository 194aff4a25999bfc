import { BoundedMap } from './bounded-map.ts';

const DEFAULT_WAIT_MS = 10 * 60_000;
/** A failure this long after the last one is a new outage. */
const OUTAGE_GAP_MS = 60 * 60_000;
const MAX_OUTAGES = 1_024;

/** Limits the wait for a server that callers can do without. A firewall looks like an outage that never ends. */
export class Outages {
  readonly #waitMs: number;
  readonly #byKey = new BoundedMap<string, { readonly first: number; readonly last: number }>(MAX_OUTAGES);

  constructor(waitMs = DEFAULT_WAIT_MS) {
    this.#waitMs = waitMs;
  }

  /** Returns whether the outage is still worth waiting for. If not, that holds until the next success. */
  recordFailure(key: string, now: number): boolean {
    const known = this.#byKey.get(key);
    if (known !== undefined && known.last - known.first >= this.#waitMs) return false;
    const first = known !== undefined && now - known.last < OUTAGE_GAP_MS ? known.first : now;
    this.#byKey.set(key, { first, last: now });
    return now - first < this.#waitMs;
  }

  recordSuccess(key: string): void {
    this.#byKey.delete(key);
  }
}
