import { PRIORITIES, type Priority } from '../../protocols/work/dispatch.ts';
import { effectiveRank, priorityRank } from '../policy/priority.ts';

interface QueuedJob {
  readonly work: () => Promise<void>;
  /** Monotonic milliseconds. */
  readonly since: number;
}

interface Lane {
  running: number;
  /** One FIFO queue per priority, most urgent first. */
  readonly waiting: QueuedJob[][];
}

/**
 * Limits how many jobs run at once for each key. Waiting jobs go by priority and waiting time, then in order of
 * arrival.
 */
export class PriorityLimiter {
  readonly #concurrency: number;
  readonly #now: () => number;
  readonly #lanes = new Map<string, Lane>();

  /** @param now monotonic milliseconds */
  constructor(concurrency: number, now: () => number) {
    this.#concurrency = concurrency;
    this.#now = now;
  }

  /** @param work must not reject, because nobody awaits it */
  run(key: string, priority: Priority, work: () => Promise<void>): void {
    const lane = this.#lanes.get(key) ?? { running: 0, waiting: PRIORITIES.map(() => []) };
    this.#lanes.set(key, lane);
    lane.waiting[priorityRank(priority)]?.push({ work, since: this.#now() });
    this.#advance(key, lane);
  }

  #advance(key: string, lane: Lane): void {
    while (lane.running < this.#concurrency) {
      const next = this.#nextQueue(lane)?.shift();
      if (next === undefined) break;
      lane.running++;
      void next.work().finally(() => {
        lane.running--;
        this.#advance(key, lane);
      });
    }
    if (lane.running === 0) this.#lanes.delete(key);
  }

  /** Returns the queue whose head goes next. */
  #nextQueue({ waiting }: Lane): QueuedJob[] | undefined {
    const now = this.#now();
    let best: { readonly line: QueuedJob[]; readonly rank: number } | undefined;
    for (const [index, line] of waiting.entries()) {
      const [priority, head] = [PRIORITIES[index], line[0]];
      if (priority === undefined || head === undefined) continue;
      const rank = effectiveRank(priority, now - head.since);
      if (best === undefined || rank < best.rank) best = { line, rank };
    }
    return best?.line;
  }
}
