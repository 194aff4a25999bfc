import type { DistributionRecord } from '#protocols/records/record.ts';
import { type QueueRuntime, WorkQueue } from '../background/work-queue.ts';
import { parsePriority } from '../policy/priority.ts';
import type { ClusterView } from './cluster-view.ts';
import type { OpenEvent } from './open-events.ts';
import type { TaskScheduler } from './task/scheduler.ts';
import { WaitingLine } from './waiting-line.ts';

export interface AwaitedGeneralsParts {
  readonly runtime: QueueRuntime;
  readonly clusterView: Pick<ClusterView, 'isFull'>;
  readonly scheduler: Pick<TaskScheduler, 'isWaiting'>;
  /** Decides about the events again. */
  readonly wake: (events: readonly OpenEvent[]) => Promise<void>;
}

/** Events that are woken together, and so share a commit. Results and new events wait for one batch at most. */
export const WAKE_BATCH = 32;
/**
 * While a general is full, events wake until this many of them are queued for it: enough to last until the next check.
 * New events do not count, or a busy general would never get to its backlog.
 */
export const MAX_QUEUED_TASKS = 256;
const ROOM_CHECK_MS = 100;

/** Knows which events wait for which general, and wakes them as the general has room for their tasks. */
export class AwaitedGenerals {
  readonly #parts: AwaitedGeneralsParts;
  readonly #lines = new Map<string, WaitingLine>();
  readonly #work: WorkQueue;

  constructor(parts: AwaitedGeneralsParts) {
    this.#parts = parts;
    this.#work = new WorkQueue('cannot resume the events that wait for a general', parts.runtime);
  }

  /**
   * Returns true if the event's last decision was outdated, so that it may have held back tasks.
   * @param decision must be current; undefined if the event waits for nothing
   */
  set(event: OpenEvent, decision?: DistributionRecord): boolean {
    let wasOutdated = false;
    for (const [general, line] of this.#lines) {
      if (line.clearOutdated(event)) wasOutdated = true;
      if (!decision?.waiting.some((each) => each.general === general)) line.delete(event);
      if (line.size === 0) this.#lines.delete(general);
    }
    if (decision === undefined) return wasOutdated;
    const { subject, number } = decision;
    for (const { general, priority = decision.priority } of decision.waiting) {
      const line = this.#lines.getOrInsertComputed(general, () => new WaitingLine());
      line.set({ event, subject, number, priority: parsePriority(priority) });
    }
    return wasOutdated;
  }

  generals(): string[] {
    return [...this.#lines.keys()];
  }

  /** Call when the nodes of a general have changed. */
  outdate(general: string): void {
    this.#lines.get(general)?.outdate();
    this.#work.schedule(general, () => this.#wakeBatch(general));
  }

  /**
   * True if an earlier event of the subject may still get a task of the general (W2). That event is then woken ahead of
   * its turn, or an urgent task would wait for the whole backlog.
   */
  holdsBack(general: string, subject: string, number: number): boolean {
    const line = this.#lines.get(general);
    if (!line?.hasOutdatedBefore(subject, number)) return false;
    line.call(subject);
    return true;
  }

  stop(): Promise<void> {
    return this.#work.stop();
  }

  /** Returns the delay until the next batch. Even 0 lets the event loop run, which cached reads do not. */
  async #wakeBatch(general: string): Promise<number | undefined> {
    const line = this.#lines.get(general);
    if (!line?.hasOutdated) return undefined;
    const { clusterView, scheduler, wake } = this.#parts;
    const queued = line.countWoken(({ id }) => scheduler.isWaiting(id, general));
    const events = line.take(WAKE_BATCH, !clusterView.isFull(general) || queued < MAX_QUEUED_TASKS);
    await wake(events);
    if (!line.hasOutdated) return undefined;
    return events.length > 0 ? 0 : ROOM_CHECK_MS;
  }
}
