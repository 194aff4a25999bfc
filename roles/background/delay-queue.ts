import { HOUR_MS } from '#protocols/time.ts';
import type { Runtime } from '../ports/runtime.ts';

interface HeapEntry {
  readonly key: string;
  readonly at: number;
  /** Breaks ties: among equal times, the key that was set first comes first. */
  readonly order: number;
}

/** Longest single timer, because the platform's timers overflow at 24.8 days. */
const MAX_WAIT_MS = HOUR_MS;

/**
 * Any number of deadlines behind one timer. A binary heap with lazy deletion: moved and cancelled entries stay until
 * they are popped or compacted.
 */
export class DelayQueue {
  readonly #runtime: Pick<Runtime, 'after' | 'monotonic'>;
  readonly #run: (key: string) => void;
  readonly #deadlines = new Map<string, number>();
  #heap: HeapEntry[] = [];
  #order = 0;
  #cancel: (() => void) | undefined;
  #armedFor = Number.POSITIVE_INFINITY;

  /** @param run called once for each key that is due; may set the key again */
  constructor(runtime: Pick<Runtime, 'after' | 'monotonic'>, run: (key: string) => void) {
    this.#runtime = runtime;
    this.#run = run;
  }

  /** Replaces the key's earlier deadline. @param at monotonic milliseconds */
  set(key: string, at: number): void {
    if (this.#deadlines.get(key) === at) return;
    this.#deadlines.set(key, at);
    push(this.#heap, { key, at, order: this.#order++ });
    if (this.#heap.length > 64 && this.#heap.length > 4 * this.#deadlines.size) this.#compact();
    this.#arm();
  }

  clear(key: string): void {
    this.#deadlines.delete(key);
  }

  stop(): void {
    this.#deadlines.clear();
    this.#heap = [];
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #arm(): void {
    const next = this.#heap[0];
    if (next === undefined || next.at >= this.#armedFor) return;
    this.#cancel?.();
    this.#armedFor = next.at;
    const wait = Math.min(MAX_WAIT_MS, Math.max(0, next.at - this.#runtime.monotonic()));
    this.#cancel = this.#runtime.after(wait, () => this.#fire());
  }

  #fire(): void {
    this.#cancel = undefined;
    this.#armedFor = Number.POSITIVE_INFINITY;
    const now = this.#runtime.monotonic();
    const due: string[] = [];
    for (let next = this.#heap[0]; next !== undefined && next.at <= now; next = this.#heap[0]) {
      pop(this.#heap);
      if (this.#deadlines.get(next.key) !== next.at) continue;
      this.#deadlines.delete(next.key);
      due.push(next.key);
    }
    for (const key of due) this.#run(key);
    this.#arm();
  }

  #compact(): void {
    const live = this.#heap.filter(({ key, at }) => this.#deadlines.get(key) === at);
    this.#heap = [];
    for (const due of live) push(this.#heap, due);
  }
}

function push(heap: HeapEntry[], due: HeapEntry): void {
  let index = heap.push(due) - 1;
  while (index > 0) {
    const parent = (index - 1) >> 1;
    if (!isEarlier(heap, index, parent)) return;
    swap(heap, index, parent);
    index = parent;
  }
}

function pop(heap: HeapEntry[]): void {
  const last = heap.pop();
  if (last === undefined || heap.length === 0) return;
  heap[0] = last;
  for (let index = 0; ;) {
    const [left, right] = [2 * index + 1, 2 * index + 2];
    const child = isEarlier(heap, right, left) ? right : left;
    if (!isEarlier(heap, child, index)) return;
    swap(heap, child, index);
    index = child;
  }
}

function isEarlier(heap: readonly HeapEntry[], a: number, b: number): boolean {
  const [first, second] = [heap[a], heap[b]];
  if (first === undefined || second === undefined) return first !== undefined;
  return first.at < second.at || (first.at === second.at && first.order < second.order);
}

function swap(heap: HeapEntry[], a: number, b: number): void {
  const [first, second] = [heap[a], heap[b]];
  if (first === undefined || second === undefined) return;
  heap[a] = second;
  heap[b] = first;
}
