import type { MeshRecord } from '../../../protocols/records/record.ts';
import { type Tables, tableKey } from '../../ports/tables.ts';
import { getRow } from '../../replica/tables/rows.ts';
import { type InboxTask, type TaskId, taskKey } from './inbox.ts';
import type { InboxJob } from './inbox-job.ts';

export interface ParkedTasksParts {
  /** Everything in the inbox, by event and slot. */
  readonly jobs: ReadonlyMap<string, InboxJob>;
  readonly tables: Pick<Tables, 'get'>;
  /** Whether a person of another org has decided about the task. Default: yes. */
  readonly isDecided?: ((task: InboxTask) => boolean) | undefined;
  /** Takes the task out of parking and continues it, or ends it if it was cancelled. */
  readonly resume: (job: InboxJob) => void;
}

/** Resumes parked tasks once the person, the approval or the run that they wait for has come. */
export class ParkedTasks {
  readonly #parts: ParkedTasksParts;
  /** Approvals and decisions seen so far, and how many there were when each execution began. */
  #approvals = 0;
  readonly #approvalsAtBegin = new WeakMap<object, number>();

  constructor(parts: ParkedTasksParts) {
    this.#parts = parts;
  }

  /** An execution begins: approvals from now on may be what it will wait for. */
  began(job: object): void {
    this.#approvalsAtBegin.set(job, this.#approvals);
  }

  /** Call this when an execution has parked its task. What the task waits for may have come in the meantime. */
  parked(job: InboxJob): void {
    if (this.#canResume(job)) this.#parts.resume(job);
  }

  /** Resumes what a new record concerns. */
  note(record: MeshRecord): void {
    if (record.type === 'session-order') this.#ordered(record);
    if (record.type === 'run-ended') this.check(this.#parts.jobs.get(taskKey(record)));
    // The owner's decision to start a development may arrive after the offer that follows from it.
    const startsDevelopment = record.type === 'distribution' && record.development !== undefined;
    if (record.type === 'approval' || startsDevelopment) this.#approved(record.subject);
  }

  /**
   * Call this repeatedly: table rows of received records may appear a little later than their commit, and no record here
   * tells what happens in another org.
   */
  check(job: InboxJob | undefined): void {
    const isOutside = job?.parkedFor === 'run' || job?.parkedFor === 'org';
    if (isOutside && this.#canResume(job)) this.#parts.resume(job);
  }

  #ordered(order: TaskId): void {
    const job = this.#parts.jobs.get(taskKey(order));
    if (job?.parkedFor !== undefined && !isPaused(job)) this.#parts.resume(job);
  }

  #approved(subject: string): void {
    this.#approvals += 1;
    for (const job of [...this.#parts.jobs.values()]) {
      if (job.parkedFor !== undefined && job.subject === subject && !isPaused(job)) this.#parts.resume(job);
    }
  }

  #canResume(job: InboxJob): boolean {
    switch (job.parkedFor) {
      case 'orders':
        return !isPaused(job);
      case 'approval':
        return this.#approvalsAtBegin.get(job) !== this.#approvals;
      case 'org':
        return this.#parts.isDecided?.(job.task) ?? true;
      case 'run':
        return getRow(this.#parts.tables, 'runs', tableKey(job.task.eventId, job.task.slot))?.ended !== undefined;
      case undefined:
        return false;
    }
  }
}

function isPaused(job: InboxJob): boolean {
  return job.orders().state === 'paused';
}
