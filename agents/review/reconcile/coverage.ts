import { DAY_MS, MINUTE_MS } from '#protocols/time.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { COMPARED, COMPLETE_SINCE, type TableOp, type Tables } from '#roles/ports/store/tables.ts';
import { put, remove } from '#roles/replica/tables/projection.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { REVIEW_TTL_MS } from '../tables/expire-reviews.ts';

export interface CoverageParts {
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic'>;
  /** Writes rows to this node's disk. */
  note(ops: readonly TableOp[]): Promise<void>;
}

const STARTED = 'started';
/** Time for a node that was away to renew its credential, and to learn which records it has missed. */
const RETURN_MS = 2 * MINUTE_MS;

/**
 * Knows how far back a head without a review really had none, and not one that this node has missed or forgotten. A
 * repository's id is its key in `connections`, or its name if it is polled. Times are wall-clock milliseconds.
 */
export class Coverage {
  readonly #horizonMs: number;
  readonly #parts: CoverageParts;
  readonly #settledAt: number;
  #isSettled = false;

  /** @param horizonMs `node.retention`: every node has the records of that time */
  constructor(horizonMs: number, parts: CoverageParts) {
    this.#horizonMs = horizonMs;
    this.#parts = parts;
    this.#settledAt = parts.runtime.monotonic() + RETURN_MS;
  }

  /** Earlier failures are not repaired, so that an upgrade starts no backlog. */
  get startedAt(): number {
    return this.#read(STARTED);
  }

  /** Returns the repositories whose comparisons were interrupted by an outage. */
  async beginRound(): Promise<ReadonlySet<string>> {
    const { tables, runtime } = this.#parts;
    const now = runtime.wall();
    this.#isSettled = runtime.monotonic() >= this.#settledAt;
    const unset = [STARTED, COMPLETE_SINCE].filter((key) => this.#read(key) > now);
    await this.#write(unset.map((key) => put('coverage', key, now)));
    const rows = await rangeRows(tables, 'coverage', { prefix: COMPARED });
    return new Set(rows.flatMap(([key, at]) => (now - at > 2 * DAY_MS ? [key.slice(COMPARED.length)] : [])));
  }

  /** Returns the age of the oldest head that may get a review. */
  getHorizonMs(id: string): number {
    const now = this.#parts.runtime.wall();
    const remembered = Math.max(REVIEW_TTL_MS - DAY_MS, now - this.#read(COMPARED + id));
    const seen = this.#isSettled ? now - this.#read(COMPLETE_SINCE) : 0;
    return Math.max(this.#horizonMs, Math.min(remembered, seen));
  }

  /** @param compared those of the connected repositories in which nothing is left to do */
  async endRound(connected: readonly string[], compared: readonly string[]): Promise<void> {
    const { tables, runtime } = this.#parts;
    const now = runtime.wall();
    const stored = new Set((await tables.range('coverage', { prefix: COMPARED })).map(([key]) => key));
    const keys = new Set(connected.map((id) => COMPARED + id));
    const due = compared
      .map((id) => COMPARED + id)
      .filter((key) => !stored.has(key) || (this.#isSettled && Math.abs(now - this.#read(key)) > DAY_MS));
    // An outage may begin before the first comparison has succeeded.
    const uncompared = keys.difference(stored).difference(new Set(due));
    await this.#write([
      ...[...stored.difference(keys)].map((key) => remove('coverage', key)),
      ...[...uncompared].map((key) => put('coverage', key, now - DAY_MS)),
      ...due.map((key) => put('coverage', key, now)),
    ]);
  }

  #read(key: string): number {
    return getRow(this.#parts.tables, 'coverage', key) ?? Number.POSITIVE_INFINITY;
  }

  async #write(ops: readonly TableOp[]): Promise<void> {
    if (ops.length > 0) await this.#parts.note(ops);
  }
}
