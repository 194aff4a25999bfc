import { sleep } from '#lib/sleep.ts';
import { runWithTimeout } from '#lib/timeout.ts';
import { asMeshError, MeshError } from '#protocols/errors.ts';
import type { Endpoint } from '../../ports/endpoints.ts';
import type { Runtime } from '../../ports/runtime.ts';

export interface EndpointOutage {
  /** Wall-clock milliseconds. */
  readonly since: number;
  readonly error: MeshError;
}

export interface EndpointHealthParts {
  readonly runtime: Pick<Runtime, 'after' | 'wall' | 'log'>;
  /** Called when a service has become unavailable, or available again. */
  readonly onChange: (endpoint: string) => void;
}

export const PROBE_INTERVAL_MS = 5_000;
export const PROBE_TIMEOUT_MS = 10_000;

/** Probes the services of a node, so that it takes no task for one that is down, and `status` says so before a task fails. */
export class EndpointHealth {
  readonly #endpoints: ReadonlyMap<string, Pick<Endpoint, 'probe'>>;
  readonly #parts: EndpointHealthParts;
  readonly #outages = new Map<string, EndpointOutage>();
  readonly #stopped = new AbortController();

  constructor(endpoints: ReadonlyMap<string, Pick<Endpoint, 'probe'>>, parts: EndpointHealthParts) {
    this.#endpoints = endpoints;
    this.#parts = parts;
  }

  /** By the name of the endpoint. */
  get outages(): ReadonlyMap<string, EndpointOutage> {
    return this.#outages;
  }

  start(): void {
    for (const name of this.#endpoints.keys()) void this.#watch(name);
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Returns why the service cannot take tasks now; undefined if it can. */
  async probe(endpoint: string): Promise<MeshError | undefined> {
    const late = (problem: string) => new MeshError('endpoint-unavailable', { endpoint, problem });
    const deadline = { ms: PROBE_TIMEOUT_MS, signal: this.#stopped.signal, late };
    const probe = async (signal: AbortSignal) => this.#endpoints.get(endpoint)?.probe(signal);
    return runWithTimeout(probe, deadline, this.#parts.runtime).then(() => undefined, asMeshError);
  }

  async #watch(endpoint: string): Promise<void> {
    const { runtime, onChange } = this.#parts;
    const { signal } = this.#stopped;
    for (let error = await this.probe(endpoint); !signal.aborted; error = await this.probe(endpoint)) {
      const before = this.#outages.get(endpoint);
      if (error === undefined) this.#outages.delete(endpoint);
      else this.#outages.set(endpoint, { since: before?.since ?? runtime.wall(), error });
      if ((before === undefined) !== (error === undefined)) {
        if (error === undefined) runtime.log.info({ endpoint }, 'service is available again');
        else runtime.log.warn({ endpoint, problem: error.message, fix: error.fix }, 'service is unavailable');
        onChange(endpoint);
      }
      await sleep(runtime, PROBE_INTERVAL_MS, signal);
    }
  }
}
