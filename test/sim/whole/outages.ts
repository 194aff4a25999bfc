import { MeshError } from '../../../protocols/errors.ts';
import type { SimClock } from './clock.ts';
import { wallAt } from './sim-runtime.ts';
import type { Trace } from './trace.ts';

export type OutsideService = 'github' | 'model';

/** The node that sends a request: each cluster has its own key, and each node its own clock. */
export interface Asker {
  readonly cluster: string;
  readonly aheadMs: () => number;
}

interface Outage {
  readonly service: OutsideService;
  /** Cluster whose key is affected. Default: all. */
  readonly cluster?: string | undefined;
  readonly isLimit: boolean;
  readonly until: number;
}

/** Tracks which external services are unavailable, and for which clusters. */
export class Outages {
  readonly #clock: SimClock;
  readonly #trace: Trace;
  readonly #outages: Outage[] = [];
  readonly #stalledUntil: Record<OutsideService, number> = { github: 0, model: 0 };

  constructor(clock: SimClock, trace: Trace) {
    this.#clock = clock;
    this.#trace = trace;
  }

  begin(outage: Outage): void {
    this.#outages.push(outage);
  }

  stall(service: OutsideService, ms: number): void {
    this.#stalledUntil[service] = this.#clock.now + ms;
  }

  /** Returns how long a request that arrives now waits before the service handles it. */
  stalledMs(service: OutsideService): number {
    return Math.max(0, this.#stalledUntil[service] - this.#clock.now);
  }

  /**
   * Returns undefined if a request gets a normal answer now. Otherwise, call the result when the refusal arrives: adapters
   * turn a `retry-after` into a time with the clock of that moment.
   */
  refusalOf(service: OutsideService, { cluster, aheadMs }: Asker): (() => MeshError) | undefined {
    const outage = this.#outages.find(
      (each) =>
        each.service === service &&
        each.until > this.#clock.now &&
        (each.cluster === undefined || each.cluster === cluster),
    );
    if (outage === undefined) return undefined;
    this.#trace.add(this.#clock.now, 'world', `${service} refuses a request from ${cluster}`);
    return () => this.#errorOf(outage, aheadMs());
  }

  /** Only a rate limit says when it ends. */
  #errorOf(outage: Outage, aheadMs: number): MeshError {
    const { service, isLimit } = outage;
    const retryAt = isLimit ? Math.ceil(wallAt(outage.until) + aheadMs) : undefined;
    if (service === 'model') {
      return new MeshError('model-unavailable', { model: 'simulated', problem: 'an outage' }, { retryAt });
    }
    if (!isLimit) return new MeshError('github-unavailable', { request: 'simulated', problem: 'an outage' });
    const seconds = Math.ceil((outage.until - this.#clock.now) / 1_000);
    return new MeshError('github-rate-limited', { request: 'simulated', seconds }, { retryAt });
  }
}
