import type { MeshError } from '../../../protocols/errors.ts';
import type { CircuitStatus } from '../../../protocols/presence.ts';
import { serviceBackoffMs } from '../../policy/backoff.ts';
import { countsAgainstGeneral, detectOutage, isAccessRefused } from '../../policy/failure.ts';
import type { Runtime } from '../../ports/runtime.ts';

/** After this many different tasks failed in a row, the next ones would fail too. */
export const FAILURE_THRESHOLD = 3;
/** Time between probes of a general that keeps failing. */
export const PROBE_INTERVAL_MS = 60_000;
/** Minimum pause, even if a service's retry-after time has already passed. */
const MIN_PAUSE_MS = 1_000;
/**
 * A model that is down fails a task within this time. A working one may need an hour, which other tasks must not wait
 * for.
 */
export const MODEL_PROBE_MS = 10_000;

interface OpenCircuit extends CircuitStatus {
  /** Monotonic milliseconds. */
  readonly until: number;
  /** Number of failed probes. */
  readonly tries: number;
}

/**
 * Circuit breaker for each general. Opens while a service that the general needs is unavailable, and after several
 * tasks failed in a row. No work is accepted until the pause has passed, then one task at a time until one succeeds
 * or, after an outage of the model or the endpoint, until `MODEL_PROBE_MS` have passed without a failure.
 */
export class CircuitBreaker {
  readonly #runtime: Pick<Runtime, 'monotonic' | 'wall' | 'random'>;
  readonly #open = new Map<string, OpenCircuit>();
  /** General → tasks that failed, and repositories that refused access, since the last success. */
  readonly #failed = new Map<string, Set<string>>();

  constructor(runtime: Pick<Runtime, 'monotonic' | 'wall' | 'random'>) {
    this.#runtime = runtime;
  }

  succeeded(general: string): void {
    this.#open.delete(general);
    this.#failed.delete(general);
  }

  /**
   * @param repository of the task. If it refuses access, all its tasks count as one failure, so that it blocks no other
   * repository.
   * @returns wall clock, milliseconds, before which the general accepts no work; undefined if the circuit stays closed
   */
  failed(general: string, task: string, error: MeshError, repository = ''): number | undefined {
    const outage = detectOutage(error);
    if (outage !== undefined)
      return this.#openCircuit(general, this.#computePause(general, outage.until), outage.service);
    if (!countsAgainstGeneral(error)) return undefined;
    const culprit = repository !== '' && isAccessRefused(error) ? repository : task;
    const failed = (this.#failed.get(general) ?? new Set()).add(culprit);
    this.#failed.set(general, failed);
    if (failed.size >= FAILURE_THRESHOLD) return this.#openCircuit(general, PROBE_INTERVAL_MS);
    // The service that was unavailable has answered.
    this.#open.delete(general);
    return undefined;
  }

  /** Milliseconds until the next probe: 0 when it is due, undefined while the breaker is closed. */
  msUntilProbe(general: string): number | undefined {
    const open = this.#open.get(general);
    if (open === undefined) return undefined;
    const remainingMs = open.until - this.#runtime.monotonic();
    // The entry stays, so that the backoff keeps growing if the model fails again.
    const mayTakeLong = open.service === 'model' || open.service === 'endpoint';
    return mayTakeLong && remainingMs <= -MODEL_PROBE_MS ? undefined : Math.max(0, remainingMs);
  }

  /** The circuit's state as advertised to other nodes. */
  statusOf(general: string): CircuitStatus | undefined {
    const open = this.#open.get(general);
    if (open === undefined || this.msUntilProbe(general) === undefined) return undefined;
    const { since, retryAt, service } = open;
    const isDue = this.msUntilProbe(general) === 0;
    return { since, retryAt, service, ...(isDue && { trial: true }) };
  }

  /** Executions that were in flight when the service failed do not extend the pause. */
  #computePause(general: string, until: number | undefined): number {
    const { wall, random } = this.#runtime;
    if (until !== undefined) return Math.max(MIN_PAUSE_MS, until - wall());
    const isOpen = (this.msUntilProbe(general) ?? 0) > 0;
    return isOpen ? 0 : serviceBackoffMs(this.#open.get(general)?.tries ?? 0, random());
  }

  #openCircuit(general: string, ms: number, service?: string): number {
    const { monotonic, wall } = this.#runtime;
    const before = this.#open.get(general);
    const isOpen = (this.msUntilProbe(general) ?? 0) > 0;
    const until = Math.max(before?.until ?? 0, monotonic() + ms);
    const since = before?.service === service ? (before?.since ?? wall()) : wall();
    const retryAt = Math.round(wall() + until - monotonic());
    const tries = (before?.tries ?? 0) + (isOpen ? 0 : 1);
    this.#open.set(general, { since: Math.round(since), retryAt, until, tries, ...(service && { service }) });
    return retryAt;
  }
}
