import { MeshError } from '../../../protocols/errors.ts';
import type { EventId } from '../../../protocols/ids.ts';
import type { Limit } from '../../../roles/models/budget.ts';
import { keyRefusedError } from '../../../roles/ports/models/model-provider.ts';
import type { SimClock } from './clock.ts';
import { wallAt } from './sim-runtime.ts';
import type { Trace } from './trace.ts';

export type OutsideService = 'github' | 'model' | 'endpoint';

/** The words of a model or service that rejects a request. */
export const PROBLEMS = { key: 'the key is disabled', input: 'the input is malformed' } as const;

/** A request as the model or the service sees it. */
export interface Call {
  readonly node: string;
  readonly eventId: EventId;
  readonly general: string;
  readonly at: number;
  endedAt?: number;
  /** Its input is bad. */
  readonly isRejected: boolean;
  /** The time that its Retry-After named. */
  readonly retryAt: number | undefined;
}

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
  readonly isKeyRejected?: boolean;
  readonly until: number;
}

/** Tracks which external services are unavailable, and for which clusters, and records the calls of generals. */
export class Outages {
  readonly calls: Call[] = [];
  readonly badInputs = new Set<EventId>();
  /** All nodes have these budgets, and see a change at once. */
  readonly budgets = { generals: {}, repositories: {} as Record<string, Limit> };
  readonly #clock: SimClock;
  readonly #trace: Trace;
  readonly #outages: Outage[] = [];
  readonly #stalledUntil: Record<OutsideService, number> = { github: 0, model: 0, endpoint: 0 };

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
    const outage = this.#find(service, cluster);
    if (outage === undefined) return undefined;
    this.#trace.add(this.#clock.now, 'world', `${service} refuses a request from ${cluster}`);
    return () => this.#errorOf(outage, aheadMs());
  }

  /** Records a call of a general. Call `end` when the answer or the refusal arrives. */
  receive(service: 'model' | 'endpoint', task: Pick<Call, 'node' | 'eventId' | 'general'>, asker: Asker) {
    const outage = this.#find(service, asker.cluster);
    const isRejected = outage === undefined && this.badInputs.has(task.eventId);
    const call: Call = {
      ...task,
      at: this.#clock.now,
      isRejected,
      retryAt: outage?.isLimit ? outage.until : undefined,
    };
    this.calls.push(call);
    const rejection = () =>
      service === 'model'
        ? new MeshError('model-refused', { model: 'simulated', problem: PROBLEMS.input })
        : new MeshError('endpoint-failed', { endpoint: 'lint', problem: PROBLEMS.input });
    const end = () => {
      call.endedAt = this.#clock.now;
    };
    return { refusal: isRejected ? rejection : this.refusalOf(service, asker), end };
  }

  #find(service: OutsideService, cluster: string): Outage | undefined {
    return this.#outages.find(
      (each) => each.service === service && each.until > this.#clock.now && (each.cluster ?? cluster) === cluster,
    );
  }

  /** Only a rate limit says when it ends. */
  #errorOf(outage: Outage, aheadMs: number): MeshError {
    const { service, isLimit } = outage;
    const retryAt = isLimit ? Math.ceil(wallAt(outage.until) + aheadMs) : undefined;
    if (outage.isKeyRejected) return keyRefusedError({ model: 'simulated', problem: PROBLEMS.key }, undefined);
    if (service === 'endpoint')
      return new MeshError('endpoint-unavailable', { endpoint: 'lint', problem: 'an outage' });
    if (service === 'model') {
      return new MeshError('model-unavailable', { model: 'simulated', problem: 'an outage' }, { retryAt });
    }
    if (!isLimit) return new MeshError('github-unavailable', { request: 'simulated', problem: 'an outage' });
    const seconds = Math.ceil((outage.until - this.#clock.now) / 1_000);
    return new MeshError('github-rate-limited', { request: 'simulated', seconds }, { retryAt });
  }
}
