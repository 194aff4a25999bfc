import { asMeshError, errorMessage } from '#protocols/errors.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import { deriveRunId } from '#protocols/work/run.ts';
import type { JobName, Jobs, ObservedJob } from '#roles/ports/runs/jobs.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadOpenRunRows, type OpenRunRow } from '#roles/replica/queries/open-runs.ts';
import { getSessionOrders, isResumedSince } from '#roles/replica/queries/session-orders.ts';
import { buildNextRequest } from '../queries/run-request.ts';
import { affectsRuns } from './affects-runs.ts';
import { type EndRunParts, endRun } from './end-run.ts';
import { isSurplus, type RunAction, reconcile } from './reconcile.ts';
import { POLL_MS, ReconcileLoop } from './reconcile-loop.ts';
import type { RunLeadership } from './run-leadership.ts';
import { jobNameOf, type StartJobParts, startJob } from './start-job.ts';

export interface RunDriverOptions {
  readonly self: NodeCard;
  /** How long an ended job is kept for inspection, milliseconds. */
  readonly keepMs: number;
}

export interface RunDriverParts extends StartJobParts, EndRunParts {
  readonly leadership: RunLeadership;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly jobs: Jobs;
  /** Whether this node's credential allows a record (T2). */
  mayAppend(record: MeshRecord): boolean;
}

interface ActiveStep {
  readonly controller: AbortController;
  readonly ended: Promise<void>;
}

/** Measures how long each job has been in its state, by this node's own clock. */
class JobTimes {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  #seen = new Map<JobName, { readonly as: string; readonly at: number }>();

  constructor({ runtime }: { readonly runtime: Pick<Runtime, 'monotonic'> }) {
    this.#runtime = runtime;
  }

  observe(jobs: readonly ObservedJob[]): void {
    const previous = this.#seen;
    this.#seen = new Map(
      jobs.map(({ name, state, problem }) => {
        const as = `${state} ${problem?.reason}`;
        const known = previous.get(name);
        return [name, known?.as === as ? known : { as, at: this.#runtime.monotonic() }];
      }),
    );
  }

  /** Milliseconds; 0 for an unknown job. */
  timeInState(name: JobName): number {
    const seen = this.#seen.get(name);
    return seen === undefined ? 0 : this.#runtime.monotonic() - seen.at;
  }
}

/**
 * Carries out admitted runs: compares records and jobs, and takes the next step for each run. Keeps no state that the
 * next leader would need.
 */
export class RunDriver {
  readonly #options: RunDriverOptions;
  readonly #parts: RunDriverParts;
  readonly #loop: ReconcileLoop;
  readonly #times: JobTimes;
  /** One step at a time for each run, by the name of its job. */
  readonly #steps = new Map<JobName, ActiveStep>();
  readonly #removing = new Set<JobName>();
  readonly #stopping = new AbortController();

  constructor(options: RunDriverOptions, parts: RunDriverParts) {
    this.#options = options;
    this.#parts = parts;
    this.#times = new JobTimes(parts);
    this.#loop = new ReconcileLoop(() => this.#reconcile(), parts);
    parts.journal.onCommit((entries) => {
      if (entries.some(({ decoded }) => decoded.ok && affectsRuns(decoded.record))) this.#loop.trigger();
    });
    parts.jobs.onChange(() => this.#loop.trigger());
    parts.leadership.onChange(() => this.#loop.trigger());
  }

  start(): void {
    this.#loop.start();
  }

  /** Leaves the jobs running for the next leader. */
  async stop(): Promise<void> {
    await this.#loop.stop();
    this.#stopping.abort();
    this.#abortStale(new Set());
    await Promise.all([...this.#steps.values()].map(({ ended }) => ended));
  }

  async #reconcile(): Promise<void> {
    const { leadership, tables, jobs, runtime } = this.#parts;
    try {
      const isHeld = await leadership.isHeld();
      // Read before the rows: what a step writes meanwhile is missing in them.
      const busy = new Set(this.#steps.keys());
      const { cluster } = this.#options.self;
      const rows = isHeld
        ? (await loadOpenRunRows(tables)).filter(({ requested }) => requested.cluster === cluster)
        : [];
      const wanted = new Set(rows.map(jobNameOf));
      this.#abortStale(wanted);
      const observed = jobs.list();
      if (!isHeld || observed === undefined) return;
      this.#times.observe(observed);
      const byName = new Map(observed.map((job) => [job.name, job]));
      for (const row of rows) {
        const name = jobNameOf(row);
        if (!busy.has(name) && !this.#steps.has(name)) this.#drive(row, byName.get(name));
      }
      this.#removeSurplus(observed, wanted);
    } catch (error) {
      runtime.log.warn({ problem: errorMessage(error), retryMs: POLL_MS }, 'cannot reconcile run jobs; will retry');
    }
  }

  /** Aborts steps of runs that were cancelled or that another node drives now. */
  #abortStale(wanted: ReadonlySet<JobName>): void {
    for (const [name, { controller }] of this.#steps) if (!wanted.has(name)) controller.abort();
  }

  #drive(row: OpenRunRow, job: ObservedJob | undefined): void {
    const name = jobNameOf(row);
    const orders = getSessionOrders(row, this.#parts.tables);
    const circumstances = {
      problemAgeMs: this.#times.timeInState(name),
      isSuspended: orders.state === 'paused',
      cancelledBy: orders.state === 'cancelled' ? orders.by : undefined,
      isResumed: row.begun !== undefined && isResumedSince(row, row.begun.at, this.#parts.tables),
    };
    const action = reconcile(row, job, circumstances);
    if (action === undefined) return;
    const controller = new AbortController();
    const ended = this.#perform(action, { row, job, signal: controller.signal }).then(
      () => {
        this.#steps.delete(name);
        this.#loop.trigger();
      },
      (error: unknown) => {
        this.#steps.delete(name);
        if (controller.signal.aborted) return;
        this.#parts.runtime.log.warn(
          { job: name, step: action.do, problem: errorMessage(error), retryMs: POLL_MS },
          'run step failed; will retry at the next check',
        );
      },
    );
    this.#steps.set(name, { controller, ended });
  }

  async #perform(action: RunAction, { row, job, signal }: StepInput): Promise<void> {
    switch (action.do) {
      case 'begin':
        return this.#begin(row, signal);
      case 'suspend':
        return this.#parts.jobs.remove(jobNameOf(row), signal);
      case 'repeat':
        return this.#requestNext(row, action.lost);
      case 'end':
        // A cancellation does not wait for the output: the job's machine may be gone.
        return endRun(row, action.outcome === 'cancelled' ? action : { ...action, job }, this.#parts, signal);
    }
  }

  /** Ends the run after a final error. The general that requested it decides whether to retry. */
  async #begin(row: OpenRunRow, signal: AbortSignal): Promise<void> {
    try {
      await startJob(row, this.#parts, signal);
    } catch (error) {
      signal.throwIfAborted();
      const { message, fix } = asMeshError(error);
      await endRun(row, { outcome: 'failed', message: `${message}. ${fix}` }, this.#parts, signal);
    }
  }

  /** Requests the next attempt, or asks the run's general to if this node may not. The run keeps its branches. */
  async #requestNext(row: OpenRunRow, lost: number): Promise<void> {
    const { journal, runtime } = this.#parts;
    const { eventId, slot, attempt } = row;
    const next = await buildNextRequest(row, lost, this.#parts);
    const admission = { type: 'run-admitted', at: timestamp(runtime), eventId, slot } as const;
    await journal.append(this.#parts.mayAppend(next) ? next : { ...admission, attempt, lost });
    runtime.log.info(
      { run: deriveRunId(eventId, slot), attempt: next.attempt },
      'run job lost; starting the next attempt',
    );
  }

  #removeSurplus(observed: readonly ObservedJob[], wanted: ReadonlySet<JobName>): void {
    const { keepMs } = this.#options;
    for (const job of observed) {
      if (!isSurplus(job, wanted, { endedMs: this.#times.timeInState(job.name), keepMs })) continue;
      if (!this.#removing.has(job.name)) void this.#remove(job.name);
    }
  }

  /** A failed removal is retried in the next reconciliation. */
  async #remove(name: JobName): Promise<void> {
    this.#removing.add(name);
    try {
      await this.#parts.jobs.remove(name, this.#stopping.signal);
    } catch (error) {
      this.#parts.runtime.log.warn(
        { job: name, problem: errorMessage(error), retryMs: POLL_MS },
        'cannot remove a job; will retry',
      );
    }
    this.#removing.delete(name);
  }
}

interface StepInput {
  readonly row: OpenRunRow;
  readonly job: ObservedJob | undefined;
  readonly signal: AbortSignal;
}
