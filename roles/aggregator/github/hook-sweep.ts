import { errorMessage, hasCategory } from '#protocols/errors.ts';
import { buildEventId } from '#protocols/ids.ts';
import type { Deliveries, HookDelivery } from '../../ports/forge/deliveries.ts';
import type { Meter, Runtime } from '../../ports/runtime.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { getRow } from '../../replica/tables/rows.ts';
import { computeNextSince, findMissingEvents, isDue, type MissingEvent, newestDeliveryId } from './sweep.ts';

export interface HookSweepOptions {
  readonly horizonMs: number;
}

export interface HookSweepParts {
  readonly deliveries: Deliveries;
  /** Returns the wall-clock time before which deliveries are ignored. Default: only the horizon limits a sweep. */
  readonly notBefore?: () => Promise<number>;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'log'>;
  readonly meter: Meter;
}

/**
 * Checks the deliveries of one webhook and requests redelivery of missing ones. Its state only avoids listing old
 * deliveries again.
 */
export class HookSweep {
  readonly #options: HookSweepOptions;
  readonly #parts: HookSweepParts;
  /** Wall-clock milliseconds; undefined before the first complete pass. */
  #since: number | undefined;
  #missing: readonly MissingEvent[] = [];

  constructor(options: HookSweepOptions, parts: HookSweepParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /** Events that were missing in the last pass. */
  get missing(): number {
    return this.#missing.length;
  }

  /** Call when another node takes over, which makes this one's state stale. */
  reset(): void {
    this.#since = undefined;
    this.#missing = [];
  }

  /** Runs one pass. @throws MeshError if a request to GitHub failed; the next pass repeats it */
  async run(signal: AbortSignal): Promise<void> {
    const now = this.#parts.runtime.wall();
    const oldest = Math.max(now - this.#options.horizonMs, (await this.#parts.notBefore?.()) ?? 0);
    const since = Math.max(this.#since ?? oldest, oldest);
    const listed = await this.#listSince(since, signal);
    const all = [...this.#missing.flatMap(({ attempts }) => attempts), ...listed];
    this.#missing = findMissingEvents(all, (guid) => this.#isKnown(guid), { now, horizonMs: now - oldest });
    this.#since = computeNextSince(listed, since);
    let outage: unknown;
    for (const event of this.#missing.filter((each) => isDue(each, now))) {
      outage = (await this.#requestRedelivery(event, signal)) ?? outage;
    }
    if (outage !== undefined) throw outage;
  }

  async #listSince(since: number, signal: AbortSignal): Promise<HookDelivery[]> {
    const listed: HookDelivery[] = [];
    let cursor: string | undefined;
    do {
      signal.throwIfAborted();
      const page = await this.#parts.deliveries.list(cursor, signal);
      listed.push(...page.deliveries);
      const isPast = page.deliveries.some(({ at }) => at < since);
      cursor = isPast ? undefined : page.cursor;
    } while (cursor !== undefined);
    return listed;
  }

  #isKnown(guid: string): boolean {
    return getRow(this.#parts.tables, 'ids', buildEventId('github', guid)) !== undefined;
  }

  /**
   * Returns the error if GitHub is unavailable. The caller continues with the other events, so that one cannot block
   * all newer ones.
   */
  async #requestRedelivery(event: MissingEvent, signal: AbortSignal): Promise<unknown> {
    signal.throwIfAborted();
    // Earlier requests may have taken a while, and the first delivery may have arrived meanwhile.
    if (this.#isKnown(event.guid)) return undefined;
    const { deliveries, meter, runtime } = this.#parts;
    const facts = { hook: deliveries.hook, guid: event.guid };
    try {
      await deliveries.redeliver(newestDeliveryId(event), signal);
      meter.count('mindmesh_sweep_redeliveries_total', { outcome: 'asked' });
      runtime.log.info(facts, 'requested redelivery of a missed webhook');
      return undefined;
    } catch (error) {
      meter.count('mindmesh_sweep_redeliveries_total', { outcome: 'refused' });
      if (hasCategory(error, 'unavailable')) return error;
      // GitHub no longer has this delivery, but may still have the others.
      if (!hasCategory(error, 'not-found') && !hasCategory(error, 'refused')) throw error;
      runtime.log.warn(
        { ...facts, problem: errorMessage(error) },
        'cannot request redelivery of a missed webhook; the event may be lost',
      );
      return undefined;
    }
  }
}
