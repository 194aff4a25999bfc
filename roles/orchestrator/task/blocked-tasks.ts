import type { SlotId } from '../../../protocols/ids.ts';
import { PRIORITIES, type Priority } from '../../../protocols/work/dispatch.ts';
import { effectiveRank, priorityRank } from '../../policy/priority.ts';
import { SortedQueue } from './sorted-queue.ts';

export interface BlockedTask {
  readonly key: string;
  readonly priority: Priority;
  /** Monotonic milliseconds at which the wait began. A task that again finds no capacity keeps its position. */
  readonly since: number;
}

/**
 * Tasks that wait for capacity, by slot. When capacity is freed, the most urgent task goes first; urgency grows with
 * the wait.
 */
export class BlockedTasks {
  readonly #now: () => number;
  /** One queue per priority, each with the longest wait first. */
  readonly #queues = new Map<SlotId, readonly SortedQueue<string>[]>();

  /** @param now monotonic milliseconds */
  constructor(now: () => number) {
    this.#now = now;
  }

  add(slot: SlotId, { key, priority, since }: BlockedTask): void {
    const queues = this.#queues.get(slot) ?? PRIORITIES.map(() => new SortedQueue<string>());
    this.#queues.set(slot, queues);
    queues[priorityRank(priority)]?.add(key, since);
  }

  remove(slot: SlotId, { key, priority, since }: BlockedTask): void {
    const queues = this.#queues.get(slot);
    queues?.[priorityRank(priority)]?.remove(key, since);
    if (queues?.every(({ length }) => length === 0)) this.#queues.delete(slot);
  }

  /** Slots that tasks wait for. */
  slots(): SlotId[] {
    return [...this.#queues.keys()];
  }

  /** Returns at most `limit` keys, in the order in which they should be tried. */
  listWaiting(slot: SlotId, limit: number): string[] {
    const lines = this.#queues.get(slot) ?? [];
    const next = lines.map(() => 0);
    const keys: string[] = [];
    while (keys.length < limit) {
      const best = findMostUrgent(lines, next, this.#now());
      if (best === undefined) break;
      keys.push(best.key);
      next[best.line] = (next[best.line] ?? 0) + 1;
    }
    return keys;
  }
}

/** Compares the heads of the queues, where `next` is the position of each head. */
function findMostUrgent(lines: readonly SortedQueue<string>[], next: readonly number[], now: number) {
  let best: { readonly key: string; readonly line: number; readonly rank: number } | undefined;
  for (const [line, priority] of PRIORITIES.entries()) {
    const head = lines[line]?.get(next[line] ?? 0);
    if (head === undefined) continue;
    const rank = effectiveRank(priority, now - head.at);
    if (best === undefined || rank < best.rank) best = { key: head.item, line, rank };
  }
  return best;
}
