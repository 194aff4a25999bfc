import { withTimeout } from '#lib/timeout.ts';
import { asMeshError, MeshError } from '#protocols/errors.ts';
import type { NodeCard, OfferedGeneral } from '#protocols/presence.ts';
import type { Result } from '#protocols/work/result.ts';
import type { Meter, Runtime } from '../../ports/runtime.ts';
import type { CommittedRecord, Journal } from '../../ports/store/journal.ts';
import type { Analysis } from '../workflow/analysis.ts';
import { isWait, type Wait } from '../workflow/waits.ts';
import type { CircuitBreaker } from './breaker.ts';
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
  readonly journal: Pick<Journal, 'onCommit'>;
  readonly stats: TaskStats;
  readonly breaker: CircuitBreaker;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /** Called when a job has left the queue or ended. */
  readonly onChange: (ended?: J) => void;
  /** Whether this node only forwards the work of a general. Default: no. */
  readonly isPassedOn?: (general: string) => boolean;
  /** Called when a general's circuit opens. */
  readonly onCircuitOpen: (general: string) => void;
}

/** Time for aborted work to end, and for its record to be written. */
const ABORT_GRACE_MS = 2_000;

type Outcome = { readonly ok: true; readonly result: Result } | { readonly ok: false; readonly error: MeshError };

/** Runs jobs from the queue, and aborts them on shutdown or when a person cancels them. */
export class Executions<J extends Job> {
  readonly #options: ExecutionsOptions;
  readonly #parts: ExecutionsParts<J>;
  readonly #running = new Set<Promise<void>>();
  readonly #controllers = new Map<J, AbortController>();
  readonly #activeAt = new Map<string, number>();
  #isShutDown = false;
  #isStopping = false;

  constructor(options: ExecutionsOptions, parts: ExecutionsParts<J>) {
    this.#options = options;
    this.#parts = parts;
    parts.journal.onCommit((entries) => this.#abortCancelled(entries));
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

  /** Returns the monotonic time at which a task last took or freed one of the general's places. */
  activeAt(general: string): number | undefined {
    return this.#activeAt.get(general);
  }

  /** Starts nothing more, waits at most `ms` for running jobs, and aborts the rest. */
  async stop(ms: number): Promise<void> {
    this.#isStopping = true;
    await this.#waitForRunning(ms);
    this.#isShutDown = true;
    for (const controller of this.#controllers.values()) controller.abort();
    await this.#waitForRunning(ABORT_GRACE_MS);
  }

  /** Aborts the running jobs. Each fails with this reason, whatever its work returns. */
  failAll(reason: MeshError): void {
    for (const controller of this.#controllers.values()) controller.abort(reason);
  }

  #abortCancelled(entries: readonly CommittedRecord[]): void {
    if (!entries.some(({ decoded }) => decoded.ok && decoded.record.type === 'session-order')) return;
    for (const [job, controller] of this.#controllers) {
      const { state, by } = job.orders();
      if (state === 'cancelled') controller.abort(new MeshError('session-cancelled', { by }));
    }
  }

  /** Resolves once nothing runs, at the latest after `ms`. */
  async #waitForRunning(ms: number): Promise<void> {
    await withTimeout(this.#parts.runtime, ms, Promise.allSettled(this.#running), () => undefined);
  }

  /** A failed write rejects the promise, which ends the process (L8). */
  #track(run: Promise<void>): void {
    this.#running.add(run);
    void run.finally(() => this.#running.delete(run));
  }

  async #run(job: J, general: OfferedGeneral): Promise<void> {
    const controller = new AbortController();
    const markActive = () => job.isExempt || this.#activeAt.set(job.general, this.#parts.runtime.monotonic());
    this.#controllers.set(job, controller);
    markActive();
    try {
      this.#parts.onChange();
      if (await this.#tryBegin(job)) await this.#perform(job, general, controller.signal);
    } catch (error) {
      // The log may already be closed during shutdown. The next start resumes what is in the inbox.
      if (!this.#isShutDown) throw error;
    } finally {
      this.#controllers.delete(job);
      markActive();
      this.#parts.queue.end(job);
      this.#parts.onChange(job);
      this.pump();
    }
  }

  /** A paused job waits without an execution, and a cancelled one does not need any. */
  async #tryBegin(job: J): Promise<boolean> {
    const { state, by } = job.orders();
    if (state === 'go') return job.begin();
    if (state === 'paused') job.parked('pause');
    else await job.failed(new MeshError('session-cancelled', { by }));
    return false;
  }

  async #perform(job: J, general: OfferedGeneral, signal: AbortSignal): Promise<void> {
    const { runtime, stats, meter } = this.#parts;
    const startedAt = runtime.monotonic();
    const outcome = await this.#analyse(job, general, startedAt, signal);
    // The answer may be a result of the abort, such as rules instead of a model.
    if (signal.reason instanceof MeshError) return job.failed(signal.reason);
    if (signal.aborted) {
      // Forwarded work has no effects here that the next node would have to check for.
      return this.#parts.isPassedOn?.(job.general) ? job.released() : job.aborted();
    }
    if (isWait(outcome)) {
      this.#parts.breaker.succeeded(general.name);
      return job.parked(outcome.wait, outcome.awaited);
    }
    const durationMs = runtime.monotonic() - startedAt;
    stats.add(general.name, durationMs, !outcome.ok);
    const label = outcome.ok ? outcome.result.engine : 'failed';
    meter.count('mindmesh_executions_total', { general: general.name, outcome: label });
    meter.observe('mindmesh_execution_duration_seconds', durationMs / 1_000, { general: general.name });
    await (outcome.ok ? this.#done(job, outcome.result) : this.#failed(job, outcome.error));
  }

  #done(job: J, result: Result): Promise<void> {
    const { general, incomplete } = result;
    if (incomplete) this.#parts.meter.count('mindmesh_incomplete_results_total', { general, state: incomplete.state });
    // A skip does not show that the service works.
    if (!job.isExempt) this.#parts.breaker.succeeded(job.general);
    return job.done(result);
  }

  #failed(job: J, error: MeshError): Promise<void> {
    const { breaker, onCircuitOpen } = this.#parts;
    const retryAt = breaker.failed(job.general, error, job.repository);
    if (retryAt !== undefined) onCircuitOpen(job.general);
    return job.failed(error, retryAt);
  }

  async #analyse(job: J, general: OfferedGeneral, startedAt: number, signal: AbortSignal): Promise<Outcome | Wait> {
    const { handle, runtime } = this.#parts;
    try {
      const analysis = await handle(job, general, signal);
      if (isWait(analysis)) return analysis;
      const { name, specialisations } = general;
      const durationMs = Math.round(runtime.monotonic() - startedAt);
      const { cluster } = this.#options.self;
      const { degradedCause: _, ...recorded } = analysis;
      return { ok: true, result: { general: name, cluster, specialisations, ...recorded, durationMs } };
    } catch (caught) {
      const error = asMeshError(caught);
      if (signal.aborted) return { ok: false, error };
      runtime.log.error(
        { general: general.name, eventId: job.event.id, code: error.code, error },
        'execution failed; `mindmesh explain EVENT` shows whether the task is retried',
      );
      return { ok: false, error };
    }
  }
}
