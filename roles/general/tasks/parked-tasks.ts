import type { TaskId } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { WAITS, type WaitKind, type WaitParts, type WaitRule } from '../workflow/waits.ts';
import { taskKey } from './inbox.ts';
import type { InboxJob } from './inbox-job.ts';

export interface ParkedTasksParts extends WaitParts {
  /** Everything in the inbox, by event and slot. */
  readonly jobs: ReadonlyMap<string, InboxJob>;
  /** Unparks the task and continues it, or ends it if it was cancelled. */
  readonly resume: (job: InboxJob) => void;
}

const RULES = Object.entries(WAITS) as readonly (readonly [WaitKind, WaitRule])[];

/** Resumes parked tasks by the rules of `WAITS`. */
export class ParkedTasks {
  readonly #parts: ParkedTasksParts;
  /** Wake-ups during an execution: its step may have read the tables just before them. */
  readonly #earlyWakeUps = new WeakMap<object, Set<WaitKind>>();

  constructor(parts: ParkedTasksParts) {
    this.#parts = parts;
  }

  /** Call this when an execution begins. */
  began(job: object): void {
    this.#earlyWakeUps.set(job, new Set());
  }

  /** Call this when an execution has parked its task: the wait may be over already. */
  parked(job: InboxJob): void {
    const isWoken = job.parkedFor !== undefined && this.#earlyWakeUps.get(job)?.has(job.parkedFor) === true;
    if (isWoken || job.orders().state === 'cancelled') this.#resume(job);
    else this.poll(job);
  }

  /** Call this with each committed record. */
  note(record: MeshRecord): void {
    if (record.type === 'session-order') for (const job of this.#findJobs(record)) this.#resume(job);
    for (const [kind, { wakes, isNews }] of RULES) {
      if (isNews?.(record))
        for (const job of [...this.#parts.jobs.values()]) if (job.parkedFor === kind) this.poll(job);
      const target = wakes?.(record);
      if (target === undefined) continue;
      for (const job of this.#findJobs(target)) {
        if (job.parkedFor === kind) this.#resume(job);
        else this.#earlyWakeUps.get(job)?.add(kind);
      }
    }
  }

  /** Call this with each heartbeat. */
  poll(job: InboxJob): void {
    if (job.parkedFor !== undefined && WAITS[job.parkedFor].isOver?.(job.task, this.#parts, job.awaited))
      this.#resume(job);
  }

  #resume(job: InboxJob): void {
    if (job.parkedFor !== undefined && job.orders().state !== 'paused') this.#parts.resume(job);
  }

  #findJobs(target: TaskId | { readonly subject: string }): readonly InboxJob[] {
    const { jobs } = this.#parts;
    if (!('eventId' in target)) return [...jobs.values()].filter(({ subject }) => subject === target.subject);
    const job = jobs.get(taskKey(target));
    return job === undefined ? [] : [job];
  }
}
