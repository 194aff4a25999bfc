import { asMeshError, MeshError } from '../../../protocols/errors.ts';
import type { NodeCard, OfferedGeneral } from '../../../protocols/presence.ts';
import type { Result } from '../../../protocols/result.ts';
import type { Meter, Runtime } from '../../ports/runtime.ts';
import type { Analysis } from '../workflow/analysis.ts';
import { isWait, type Wait } from '../workflow/waits.ts';
import type { Breaker } from './breaker.ts';
import type { Job } from './job.ts';
import type { TaskQueue } from './queue.ts';
import type { TaskStats } from './stats.ts';

export interface ExecutionsOptions {
  readonly self: NodeCard;
  readonly generals: readonly OfferedGeneral[];
}

export interface ExecutionsParts<J extends Job> {
  readonly queue: TaskQueue<J>;
  /** Produces the answer for a job. */
  readonly handle: (job: J, general: OfferedGeneral, signal: AbortSignal) => Promise<Analysis | Wait>;
  readonly stats: TaskStats;
  readonly breaker: Breaker;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /** Called when a job has left the queue or ended. */
  readonly changed: (ended?: J) => void;
  /** Whether this node only passes the work of a general on. Default: no. */
  readonly isPassedOn?: (general: string) => boolean;
  /** Called when a general stops accepting work for a while. */
  readonly rests: (general: string) => void;
}

/** Time for work that obeys the signal to end, and for its record to be written. */
const GIVE_UP_MS = 2_000;

type Outcome = { readonly ok: true; readonly result: Result } | { readonly ok: false; readonly error: MeshError };

/** Runs jobs from the queue, and stops them when the node leaves. */
export class Executions<J extends Job> {
  readonly #options: ExecutionsOptions;
  readonly #parts: ExecutionsParts<J>;
  readonly #running = new Set<Promise<void>>();
  readonly #leaving = new AbortController();
  #isStopping = false;

  constructor(options: ExecutionsOptions, parts: ExecutionsParts<J>) {
    this.#options = options;
    this.#parts = parts;
  }

  /** Starts every job that may start. */
  pump(): void {
    if (this.#isStopping) return;
    for (const general of this.#options.generals) {
      for (
        let job = this.#parts.queue.next(general.name);
        job !== undefined;
        job = this.#parts.queue.next(general.name)
      ) {
        this.#track(this.#run(job, general));
      }
    }
  }

  /** Starts a job that the queue already counts as running. */
  begin(job: J): void {
    const general = this.#options.generals.find(({ name }) => name === job.general);
    if (general !== undefined) this.#track(this.#run(job, general));
  }

  /** Starts nothing more, waits at most `ms` for running jobs, and gives up the rest. */
  async stop(ms: number): Promise<void> {
    this.#isStopping = true;
    await this.#ended(ms);
    this.#leaving.abort();
    await this.#ended(GIVE_UP_MS);
  }

  /** Resolves once nothing runs, at the latest after `ms`. */
  async #ended(ms: number): Promise<void> {
    const late = Promise.withResolvers<void>();
    const cancel = this.#parts.runtime.after(ms, () => late.resolve());
    await Promise.race([Promise.allSettled(this.#running), late.promise]);
    cancel();
  }

  /** A failed write rejects the promise, which ends the process (L8). */
  #track(run: Promise<void>): void {
    this.#running.add(run);
    void run.finally(() => this.#running.delete(run));
  }

  async #run(job: J, general: OfferedGeneral): Promise<void> {
    try {
      this.#parts.changed();
      if (await this.#mayBegin(job)) await this.#perform(job, general);
    } catch (error) {
      // The log may already be closed while the node leaves. The next start resumes what is in the inbox.
      if (!this.#leaving.signal.aborted) throw error;
    } finally {
      this.#parts.queue.end(job);
      this.#parts.changed(job);
      this.pump();
    }
  }

  /** A paused job waits without an execution, and a cancelled one does not need any. */
  async #mayBegin(job: J): Promise<boolean> {
    const { state, by } = job.orders();
    if (state === 'go') return job.begin();
    if (state === 'paused') job.parked('pause');
    else await job.failed(new MeshError('session-cancelled', { by }));
    return false;
  }

  async #perform(job: J, general: OfferedGeneral): Promise<void> {
    const { runtime, stats, meter } = this.#parts;
    const began = runtime.monotonic();
    const outcome = await this.#analyse(job, general, began);
    // The answer may be a result of the abort, such as rules instead of a model.
    if (this.#leaving.signal.aborted) {
      // Nothing was done here that the next node would have to look for.
      return this.#parts.isPassedOn?.(job.general) ? job.returned() : job.left();
    }
    if (isWait(outcome)) {
      this.#parts.breaker.succeeded(general.name);
      return job.parked(outcome.wait);
    }
    const durationMs = runtime.monotonic() - began;
    stats.add(general.name, durationMs, !outcome.ok);
    const label = outcome.ok ? outcome.result.engine : 'failed';
    meter.count('mindmesh_executions_total', { general: general.name, outcome: label });
    meter.observe('mindmesh_execution_duration_seconds', durationMs / 1_000, { general: general.name });
    await (outcome.ok ? this.#done(job, outcome.result) : this.#failed(job, outcome.error));
  }

  #done(job: J, result: Result): Promise<void> {
    const { general, incomplete } = result;
    if (incomplete) this.#parts.meter.count('mindmesh_incomplete_results_total', { general, state: incomplete.state });
    this.#parts.breaker.succeeded(job.general);
    return job.done(result);
  }

  #failed(job: J, error: MeshError): Promise<void> {
    const { breaker, rests } = this.#parts;
    const retryAt = breaker.failed(job.general, job.event.id, error, job.event.repository);
    if (retryAt !== undefined) rests(job.general);
    return job.failed(error, retryAt);
  }

  async #analyse(job: J, general: OfferedGeneral, began: number): Promise<Outcome | Wait> {
    const { handle, runtime } = this.#parts;
    try {
      const analysis = await handle(job, general, this.#leaving.signal);
      if (isWait(analysis)) return analysis;
      const { name, specialisations } = general;
      const durationMs = Math.round(runtime.monotonic() - began);
      const { cluster } = this.#options.self;
      return { ok: true, result: { general: name, cluster, specialisations, ...analysis, durationMs } };
    } catch (caught) {
      const error = asMeshError(caught);
      runtime.log.error({ general: general.name, eventId: job.event.id, code: error.code, error }, 'execution failed');
      return { ok: false, error };
    }
  }
}
