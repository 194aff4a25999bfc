import { asMeshError, messageOf } from '../../protocols/errors.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import { runIdOf } from '../../protocols/run.ts';
import type { JobName, Jobs, SeenJob } from '../ports/jobs.ts';
import type { Journal } from '../ports/journal.ts';
import type { Tables } from '../ports/tables.ts';
import { loadOpenRows, type OpenRow } from '../replica/queries/open-runs.ts';
import { isResumedSince, ordersFor } from '../replica/queries/session-orders.ts';
import { isAboutRuns } from './about-runs.ts';
import { type BeginParts, beginJob, jobNameOf, requestOf } from './begin-job.ts';
import { type EndParts, endRun } from './end-run.ts';
import { JobTimes } from './job-times.ts';
import { isSurplus, type RunAction, reconcile } from './reconcile.ts';
import { Recurring } from './recurring.ts';
import type { RunLeadership } from './run-leadership.ts';

export interface RunDriverOptions {
  readonly self: NodeCard;
  /** How long an ended job is kept for people to look at, milliseconds. */
  readonly keepMs: number;
}

export interface RunDriverParts extends BeginParts, EndParts {
  readonly leadership: RunLeadership;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly jobs: Jobs;
}

/** A step under way. */
interface Step {
  readonly controller: AbortController;
  readonly ended: Promise<void>;
}

/**
 * Carries out admitted runs: compares records and jobs, and takes the next step for each run. Keeps no state that the
 * next leader would need.
 */
export class RunDriver {
  readonly #options: RunDriverOptions;
  readonly #parts: RunDriverParts;
  readonly #recurring: Recurring;
  readonly #times: JobTimes;
  /** One step at a time for each run, by the name of its job. */
  readonly #steps = new Map<JobName, Step>();
  readonly #removing = new Set<JobName>();
  readonly #stopping = new AbortController();

  constructor(options: RunDriverOptions, parts: RunDriverParts) {
    this.#options = options;
    this.#parts = parts;
    this.#times = new JobTimes(parts);
    this.#recurring = new Recurring(() => this.#look(), parts);
    parts.journal.onCommit((entries) => {
      if (entries.some(({ decoded }) => decoded.ok && isAboutRuns(decoded.record))) this.#recurring.ask();
    });
    parts.jobs.onChange(() => this.#recurring.ask());
    parts.leadership.onChange(() => this.#recurring.ask());
  }

  start(): void {
    this.#recurring.start();
  }

  /** Leaves the jobs running for the next leader. */
  async stop(): Promise<void> {
    await this.#recurring.stop();
    this.#stopping.abort();
    this.#abandon(new Set());
    await Promise.all([...this.#steps.values()].map(({ ended }) => ended));
  }

  async #look(): Promise<void> {
    const { leadership, tables, jobs, runtime } = this.#parts;
    try {
      const isHeld = await leadership.isHeld();
      // Read before the rows: what a step writes meanwhile is missing in them.
      const busy = new Set(this.#steps.keys());
      const { cluster } = this.#options.self;
      const rows = isHeld ? (await loadOpenRows(tables)).filter(({ requested }) => requested.cluster === cluster) : [];
      const wanted = new Set(rows.map(jobNameOf));
      this.#abandon(wanted);
      const seen = jobs.list();
      if (!isHeld || seen === undefined) return;
      this.#times.note(seen);
      const byName = new Map(seen.map((job) => [job.name, job]));
      for (const row of rows) {
        const name = jobNameOf(row);
        if (!busy.has(name) && !this.#steps.has(name)) this.#drive(row, byName.get(name));
      }
      this.#clear(seen, wanted);
    } catch (error) {
      runtime.log.warn({ problem: messageOf(error) }, 'cannot look after the jobs of runs');
    }
  }

  /** Aborts steps of runs that were cancelled or that another node drives now. */
  #abandon(wanted: ReadonlySet<JobName>): void {
    for (const [name, { controller }] of this.#steps) if (!wanted.has(name)) controller.abort();
  }

  #drive(row: OpenRow, job: SeenJob | undefined): void {
    const name = jobNameOf(row);
    const orders = ordersFor(row, this.#parts.tables);
    const circumstances = {
      troubledMs: this.#times.since(name),
      isSuspended: orders.state === 'paused',
      cancelledBy: orders.state === 'cancelled' ? orders.by : undefined,
      isResumed: row.begun !== undefined && isResumedSince(row, row.begun.at, this.#parts.tables),
    };
    const { action } = reconcile(row, job, circumstances);
    if (action === undefined) return;
    const controller = new AbortController();
    const ended = this.#take(action, { row, job, signal: controller.signal }).then(
      () => {
        this.#steps.delete(name);
        this.#recurring.ask();
      },
      (error: unknown) => {
        this.#steps.delete(name);
        if (controller.signal.aborted) return;
        this.#parts.runtime.log.warn(
          { job: name, step: action.do, problem: messageOf(error) },
          'a step of a run failed',
        );
      },
    );
    this.#steps.set(name, { controller, ended });
  }

  async #take(action: RunAction, { row, job, signal }: StepOf): Promise<void> {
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
  async #begin(row: OpenRow, signal: AbortSignal): Promise<void> {
    try {
      await beginJob(row, this.#parts, signal);
    } catch (error) {
      signal.throwIfAborted();
      const { message, fix } = asMeshError(error);
      await endRun(row, { outcome: 'failed', message: `${message}. ${fix}` }, this.#parts, signal);
    }
  }

  /** Requests the next attempt with the time of the first request, so that the run keeps its turn on its branches. */
  async #requestNext(row: OpenRow, lost: number): Promise<void> {
    const requested = await requestOf(row, this.#parts);
    const attempt = row.attempt + 1;
    await this.#parts.journal.append({ ...requested, attempt, lost });
    this.#parts.runtime.log.info(
      { run: runIdOf(row.eventId, row.slot), attempt },
      'job of a run lost: starting the next',
    );
  }

  #clear(seen: readonly SeenJob[], wanted: ReadonlySet<JobName>): void {
    const { keepMs } = this.#options;
    for (const job of seen) {
      if (!isSurplus(job, wanted, { endedMs: this.#times.since(job.name), keepMs })) continue;
      if (!this.#removing.has(job.name)) void this.#remove(job.name);
    }
  }

  /** A failed removal is retried at the next look. */
  async #remove(name: JobName): Promise<void> {
    this.#removing.add(name);
    try {
      await this.#parts.jobs.remove(name, this.#stopping.signal);
    } catch (error) {
      this.#parts.runtime.log.debug({ job: name, problem: messageOf(error) }, 'job not removed');
    }
    this.#removing.delete(name);
  }
}

interface StepOf {
  readonly row: OpenRow;
  readonly job: SeenJob | undefined;
  readonly signal: AbortSignal;
}
