import { PRIORITIES, type Priority } from '../../../protocols/dispatch.ts';
import type { SlotId } from '../../../protocols/ids.ts';
import { effectiveRank, priorityRank } from '../../policy/priority.ts';
import { SortedLine } from './sorted-line.ts';

export interface BlockedTask {
  readonly key: string;
  readonly priority: Priority;
  /** Monotonic milliseconds at which the wait began. A task that finds no room again keeps its place. */
  readonly since: number;
}

/**
 * Tasks that found no room, by slot. When room appears, the most urgent task goes first; waiting makes a task more
 * urgent.
 */
export class BlockedTasks {
  readonly #now: () => number;
  /** One line per priority, each with the longest wait first. */
  readonly #rooms = new Map<SlotId, readonly SortedLine<string>[]>();

  /** @param now monotonic milliseconds */
  constructor(now: () => number) {
    this.#now = now;
  }

  add(slot: SlotId, { key, priority, since }: BlockedTask): void {
    const room = this.#rooms.get(slot) ?? PRIORITIES.map(() => new SortedLine<string>());
    this.#rooms.set(slot, room);
    room[priorityRank(priority)]?.add(key, since);
  }

  remove(slot: SlotId, { key, priority, since }: BlockedTask): void {
    const room = this.#rooms.get(slot);
    room?.[priorityRank(priority)]?.remove(key, since);
    if (room?.every(({ length }) => length === 0)) this.#rooms.delete(slot);
  }

  /** Slots that tasks wait for. */
  slots(): SlotId[] {
    return [...this.#rooms.keys()];
  }

  /** Returns at most `limit` keys, in the order in which they should be tried. */
  waitingFor(slot: SlotId, limit: number): string[] {
    const lines = this.#rooms.get(slot) ?? [];
    const next = lines.map(() => 0);
    const keys: string[] = [];
    while (keys.length < limit) {
      const best = mostUrgent(lines, next, this.#now());
      if (best === undefined) break;
      keys.push(best.key);
      next[best.line] = (next[best.line] ?? 0) + 1;
    }
    return keys;
  }
}

/** Compares the heads of the lines, where `next` is the position of each head. */
function mostUrgent(lines: readonly SortedLine<string>[], next: readonly number[], now: number) {
  let best: { readonly key: string; readonly line: number; readonly rank: number } | undefined;
  for (const [line, priority] of PRIORITIES.entries()) {
    const head = lines[line]?.get(next[line] ?? 0);
    if (head === undefined) continue;
    const rank = effectiveRank(priority, now - head.at);
    if (best === undefined || rank < best.rank) best = { key: head.item, line, rank };
  }
  return best;
}
