import type { MeshError } from '../../../protocols/errors.ts';
import type { GeneralRest } from '../../../protocols/presence.ts';
import { servicePauseMs } from '../../policy/backoff.ts';
import { awayOf, countsAgainstGeneral, isAccessRefused } from '../../policy/failure.ts';
import type { Runtime } from '../../ports/runtime.ts';

/** After this many different tasks failed in a row, the next ones would fail too. */
const FAILURES_IN_A_ROW = 3;
/** Time between trials of a general that keeps failing. */
const TRIAL_EVERY_MS = 60_000;
/** Least pause, also if a service names a time that has passed. */
const LEAST_PAUSE_MS = 1_000;
/** A model that is down fails a task within this time. One that works may need an hour, which others must not wait. */
export const MODEL_TRIAL_MS = 10_000;

interface Open extends GeneralRest {
  /** Monotonic milliseconds. */
  readonly until: number;
  /** Trials that failed. */
  readonly tries: number;
}

/**
 * Circuit breaker for each general. Opens while a service that the general needs is unavailable, and after several
 * tasks failed in a row. No work is accepted until the pause has passed, then one task at a time until one succeeds
 * or, after an outage of the model, until `MODEL_TRIAL_MS` have passed without a failure.
 */
export class Breaker {
  readonly #runtime: Pick<Runtime, 'monotonic' | 'wall' | 'random'>;
  readonly #open = new Map<string, Open>();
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
   * @param repository of the task. If it refuses access, all its tasks count as one, so that it holds up no other.
   * @returns wall clock, milliseconds, before which the general accepts no work; undefined if it continues
   */
  failed(general: string, task: string, error: MeshError, repository = ''): number | undefined {
    const away = awayOf(error);
    if (away !== undefined) return this.#rest(general, this.#pauseOf(general, away.until), away.service);
    if (!countsAgainstGeneral(error)) return undefined;
    const culprit = repository !== '' && isAccessRefused(error) ? repository : task;
    const failed = (this.#failed.get(general) ?? new Set()).add(culprit);
    this.#failed.set(general, failed);
    if (failed.size >= FAILURES_IN_A_ROW) return this.#rest(general, TRIAL_EVERY_MS);
    // The service that was unavailable has answered.
    this.#open.delete(general);
    return undefined;
  }

  /** Milliseconds until the next trial: 0 when it is due, undefined while the breaker is closed. */
  restMs(general: string): number | undefined {
    const open = this.#open.get(general);
    if (open === undefined) return undefined;
    const leftMs = open.until - this.#runtime.monotonic();
    // The entry stays, so that the pauses keep growing if the model fails again.
    return open.service === 'model' && leftMs <= -MODEL_TRIAL_MS ? undefined : Math.max(0, leftMs);
  }

  /** What other nodes see of it. */
  restOf(general: string): GeneralRest | undefined {
    const open = this.#open.get(general);
    if (open === undefined || this.restMs(general) === undefined) return undefined;
    const { since, retryAt, service } = open;
    const isDue = this.restMs(general) === 0;
    return { since, retryAt, ...(service !== undefined && { service }), ...(isDue && { trial: true }) };
  }

  /** Executions that were under way when the service failed do not extend the pause. */
  #pauseOf(general: string, until: number | undefined): number {
    const { wall, random } = this.#runtime;
    if (until !== undefined) return Math.max(LEAST_PAUSE_MS, until - wall());
    const isResting = (this.restMs(general) ?? 0) > 0;
    return isResting ? 0 : servicePauseMs(this.#open.get(general)?.tries ?? 0, random());
  }

  #rest(general: string, ms: number, service?: string): number {
    const { monotonic, wall } = this.#runtime;
    const before = this.#open.get(general);
    const isResting = (this.restMs(general) ?? 0) > 0;
    const until = Math.max(before?.until ?? 0, monotonic() + ms);
    const since = before?.service === service ? (before?.since ?? wall()) : wall();
    const retryAt = Math.round(wall() + until - monotonic());
    const tries = (before?.tries ?? 0) + (isResting ? 0 : 1);
    this.#open.set(general, { since: Math.round(since), retryAt, until, tries, ...(service && { service }) });
    return retryAt;
  }
}
