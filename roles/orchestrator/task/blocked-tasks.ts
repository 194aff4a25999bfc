import type { SlotId } from '#protocols/ids.ts';
import type { Priority } from '#protocols/work/dispatch.ts';
import { effectiveRank } from '../../policy/priority.ts';
import { Turns } from '../../policy/turns.ts';
import { SortedQueue } from './sorted-queue.ts';

export interface BlockedTask {
  readonly key: string;
  readonly repository: string;
  readonly priority: Priority;
  /** Monotonic milliseconds at which the wait began. A task that again finds no capacity keeps its position. */
  readonly since: number;
}

/** The tasks of one priority and repository, with the longest wait first. */
interface Line extends Pick<BlockedTask, 'priority' | 'repository'> {
  readonly tasks: SortedQueue<string>;
}

/**
 * Tasks that wait for capacity, by slot. When capacity is freed, the most urgent priority goes first, and its
 * repositories take turns. Urgency grows with the wait.
 */
export class BlockedTasks {
  readonly #now: () => number;
  readonly #queues = new Map<SlotId, Map<string, Line>>();
  readonly #turns = new Map<SlotId, Turns>();

  /** @param now monotonic milliseconds */
  constructor(now: () => number) {
    this.#now = now;
  }

  add(slot: SlotId, task: BlockedTask): void {
    const { key, priority, repository, since } = task;
    const lines = this.#queues.getOrInsertComputed(slot, () => new Map<string, Line>());
    const create = () => ({ priority, repository, tasks: new SortedQueue<string>() });
    lines.getOrInsertComputed(lineKey(task), create).tasks.add(key, since);
  }

  remove(slot: SlotId, task: BlockedTask): void {
    const lines = this.#queues.get(slot);
    const tasks = lines?.get(lineKey(task))?.tasks;
    tasks?.remove(task.key, task.since);
    if (tasks?.length === 0) lines?.delete(lineKey(task));
    if (lines?.size === 0) this.#queues.delete(slot);
  }

  /** Slots that tasks wait for. */
  slots(): SlotId[] {
    return [...this.#queues.keys()];
  }

  /**
   * Yields at most `limit` keys, in the order in which they should be tried. A repository has had its turn when the
   * caller asks for the next key.
   */
  *iterateWaiting(slot: SlotId, limit: number): Iterable<string> {
    const turns = this.#turns.getOrInsertComputed(slot, () => new Turns());
    const tried = new Set<string>();
    while (tried.size < limit) {
      const now = this.#now();
      const heads = [...(this.#queues.get(slot)?.values() ?? [])].flatMap(({ priority, repository, tasks }) => {
        const head = tasks[Symbol.iterator]().find(({ item }) => !tried.has(item));
        if (head === undefined) return [];
        return { key: head.item, priority, repository, since: head.at, rank: effectiveRank(priority, now - head.at) };
      });
      const next = turns.pick(heads);
      if (next === undefined) return;
      tried.add(next.key);
      yield next.key;
      turns.take(next.repository, now);
    }
  }
}

function lineKey({ priority, repository }: BlockedTask): string {
  return `${priority} ${repository}`;
}
