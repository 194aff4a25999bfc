import type { MeshError } from '#protocols/errors.ts';
import type { CircuitStatus } from '#protocols/presence.ts';
import { BACKOFF_CAP_MS, serviceBackoffMs } from '../../policy/backoff.ts';
import { detectBlockage } from '../../policy/failure.ts';
import type { Runtime } from '../../ports/runtime.ts';

/** Minimum pause, even if a service's retry-after time has already passed. */
const MIN_PAUSE_MS = 1_000;
/**
 * A model that is down fails a task within this time. A working one may need an hour, which other tasks must not wait
 * for.
 */
const MODEL_PROBE_MS = 10_000;
/** Other services may fail only after a timeout. */
const PROBE_MS = 60_000;
/** A failure that follows the last one after more than this time belongs to a new incident. */
const MEMORY_MS = 2 * BACKOFF_CAP_MS;

interface OpenCircuit extends CircuitStatus {
  /** Monotonic milliseconds. */
  readonly until: number;
  /** Number of failed probes. */
  readonly tries: number;
  /** The repositories whose tasks have met the failure. Absent: the service itself has asked all to wait. */
  readonly repositories?: ReadonlySet<string>;
}

/**
 * Circuit breaker for each general. Opens only for a failure that any task may meet: a service that the general needs
 * is unavailable, or rejects the node's credential. No work is accepted until the pause has passed, then one task at a
 * time, until one succeeds or none has failed for a while.
 *
 * One repository's inputs can look like an outage, as when they make a server respond with 500. So a repository is
 * paused only after one of its own tasks has met the failure.
 */
export class CircuitBreaker {
  readonly #runtime: Pick<Runtime, 'monotonic' | 'wall' | 'random'>;
  readonly #open = new Map<string, OpenCircuit>();

  constructor(runtime: Pick<Runtime, 'monotonic' | 'wall' | 'random'>) {
    this.#runtime = runtime;
  }

  /** A task that was in flight when the service named a time does not show that the service takes new requests. */
  succeeded(general: string): void {
    if (!this.#isOpen(general) || this.#open.get(general)?.repositories !== undefined) this.close(general);
  }

  close(general: string): void {
    this.#open.delete(general);
  }

  /** Returns the wall-clock time before which the general accepts no work; undefined if the circuit stays closed. */
  failed(general: string, error: MeshError, repository: string): number | undefined {
    const { wall, random } = this.#runtime;
    const { service, until } = detectBlockage(error) ?? {};
    if (service === undefined) return undefined;
    if (until !== undefined) return this.#openCircuit(general, Math.max(MIN_PAUSE_MS, until - wall()), service);
    // Executions that were in flight when the service failed do not extend the pause.
    const ms = this.#isOpen(general) ? 0 : serviceBackoffMs(this.#findCircuit(general)?.tries ?? 0, random());
    return this.#openCircuit(general, ms, service, repository);
  }

  /** Milliseconds until the next probe: 0 when it is due, undefined while the breaker is closed for the repository. */
  msUntilProbe(general: string, repository?: string): number | undefined {
    const open = this.#open.get(general);
    if (open === undefined || this.msUntilClosed(general) === 0) return undefined;
    if (repository !== undefined && open.repositories?.has(repository) === false) return undefined;
    return Math.max(0, open.until - this.#runtime.monotonic());
  }

  /** Milliseconds until the circuit closes by itself, unless a probe fails. It may never get one. */
  msUntilClosed(general: string): number {
    const open = this.#open.get(general);
    if (open === undefined) return 0;
    const probeMs = open.service === 'model' || open.service === 'endpoint' ? MODEL_PROBE_MS : PROBE_MS;
    return Math.max(0, open.until + probeMs - this.#runtime.monotonic());
  }

  /** The circuit's state as advertised to other nodes. */
  statusOf(general: string): CircuitStatus | undefined {
    const open = this.#open.get(general);
    if (open === undefined || this.msUntilClosed(general) === 0) return undefined;
    const { since, retryAt, service } = open;
    return { since, retryAt, service, ...(!this.#isOpen(general) && { trial: true }) };
  }

  #isOpen(general: string): boolean {
    return (this.msUntilProbe(general) ?? 0) > 0;
  }

  /** A circuit that closed by itself is remembered for a while, so that the backoff keeps growing if it opens again. */
  #findCircuit(general: string): OpenCircuit | undefined {
    const open = this.#open.get(general);
    return open !== undefined && this.#runtime.monotonic() < open.until + MEMORY_MS ? open : undefined;
  }

  /** @param repository that has met the failure. Absent: the pause applies to all */
  #openCircuit(general: string, ms: number, service: string, repository?: string): number {
    const { monotonic, wall } = this.#runtime;
    const before = this.#findCircuit(general);
    const isOpen = this.#isOpen(general);
    const until = Math.max(before?.until ?? 0, monotonic() + ms);
    const since = Math.round(before?.service === service ? (before?.since ?? wall()) : wall());
    const retryAt = Math.round(wall() + until - monotonic());
    const tries = (before?.tries ?? 0) + (isOpen ? 0 : 1);
    const isForAll = repository === undefined || (isOpen && before?.repositories === undefined);
    const repositories = isForAll ? undefined : new Set([...(before?.repositories ?? []), repository]);
    this.#open.set(general, { since, retryAt, until, tries, repositories, service });
    return retryAt;
  }
}
