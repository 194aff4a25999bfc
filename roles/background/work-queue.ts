import { errorMessage, MeshError } from '#protocols/errors.ts';
import { backoffMs } from '../policy/backoff.ts';
import type { Runtime } from '../ports/runtime.ts';
import { DelayQueue } from './delay-queue.ts';

export type QueueRuntime = Pick<Runtime, 'wall' | 'monotonic' | 'random' | 'after' | 'log'>;

/** Must be idempotent. If it returns a number, it runs again after that many milliseconds. */
export type Work = () => Promise<number | undefined> | Promise<void>;

interface WorkOptions {
  /** Replaces the key's earlier delay. Absent: the work is queued at once. */
  readonly delayMs?: number;
  /** Keeps the key's earlier delay if that ends sooner, so that frequent records do not postpone the work. */
  readonly keepsSooner?: boolean;
  /** Groups run concurrently. By default all work is in one, so each run sees the records of the previous one. */
  readonly group?: string;
  /** Limits the backoff, for work that is useless if it is late. */
  readonly maxBackoffMs?: number;
  /** Names the work in the log and in `status`. Default: its key. */
  readonly facts?: object;
}

interface Item extends WorkOptions {
  readonly work: Work;
  readonly failures: number;
}

/** Runs background work by key. Work that throws is repeated with backoff, and shows in `status` if it keeps failing. */
export class WorkQueue {
  readonly #failure: string;
  readonly #runtime: QueueRuntime;
  readonly #stopping = new AbortController();
  readonly #timers: DelayQueue;
  readonly #delayed = new Map<string, Item & { readonly at: number }>();
  /** Work that is due, but whose group is busy. */
  readonly #queued = new Map<string, Item>();
  readonly #active = new Set<string>();
  /** The end of the last work of each group. */
  readonly #tails = new Map<string, Promise<void>>();

  /** @param failure the log message for work that fails */
  constructor(failure: string, runtime: QueueRuntime) {
    this.#failure = failure;
    this.#runtime = runtime;
    this.#timers = new DelayQueue(runtime, (key) => {
      const item = this.#delayed.get(key);
      this.#delayed.delete(key);
      if (item !== undefined) this.#enqueue(key, item);
    });
  }

  /** Aborted by `stop`. */
  get signal(): AbortSignal {
    return this.#stopping.signal;
  }

  get isStopped(): boolean {
    return this.signal.aborted;
  }

  /** Newer work replaces older work with the same key that has not started. */
  schedule(key: string, work: Work, options: WorkOptions = {}): void {
    const item = { ...options, work, failures: 0 };
    if (options.delayMs === undefined) this.#enqueue(key, item);
    else this.#delay(key, item, options.delayMs);
  }

  /** Whether work with this key is pending or running, and so may still be repeated. */
  has(key: string): boolean {
    return this.#delayed.has(key) || this.#queued.has(key) || this.#active.has(key);
  }

  /** Resolves when the work that is due now has ended. */
  async drained(): Promise<void> {
    await Promise.all(this.#tails.values());
  }

  /** Drops pending work, and resolves when running work has ended. */
  stop(): Promise<void> {
    this.#stopping.abort();
    this.#timers.stop();
    this.#delayed.clear();
    return this.drained();
  }

  #delay(key: string, item: Item, ms: number): void {
    if (this.isStopped) return;
    const earlier = item.keepsSooner ? this.#delayed.get(key)?.at : undefined;
    const at = Math.min(this.#runtime.monotonic() + ms, earlier ?? Number.POSITIVE_INFINITY);
    this.#delayed.set(key, { ...item, at });
    this.#timers.set(key, at);
  }

  #enqueue(key: string, item: Item): void {
    const isQueued = this.#queued.has(key);
    this.#queued.set(key, item);
    if (isQueued) return;
    const { group = '' } = item;
    const tail = (this.#tails.get(group) ?? Promise.resolve()).then(async () => {
      await this.#run(key);
      if (this.#tails.get(group) === tail) this.#tails.delete(group);
    });
    this.#tails.set(group, tail);
  }

  async #run(key: string): Promise<void> {
    const item = this.#queued.get(key);
    this.#queued.delete(key);
    if (item === undefined || this.isStopped) return;
    this.#active.add(key);
    try {
      const againMs = await item.work();
      if (typeof againMs === 'number') this.#repeat(key, { ...item, failures: 0 }, againMs);
    } catch (error) {
      if (!this.isStopped) this.#retry(key, { ...item, failures: item.failures + 1 }, error);
    }
    this.#active.delete(key);
  }

  #retry(key: string, item: Item, error: unknown): void {
    const runtime = this.#runtime;
    const { fix, retryAt = 0 } = error instanceof MeshError ? error : {};
    const backoff = backoffMs(item.failures, runtime.random());
    const retryMs = Math.max(Math.min(backoff, item.maxBackoffMs ?? backoff), retryAt - runtime.wall());
    const facts = { ...(item.facts ?? { work: key }), problem: errorMessage(error), fix, retryMs };
    runtime.log.warn(facts, `${this.#failure}; will retry`);
    this.#repeat(key, item, retryMs);
  }

  /** Newer work with the same key that is already pending takes its place. */
  #repeat(key: string, item: Item, ms: number): void {
    if (item.keepsSooner || !(this.#delayed.has(key) || this.#queued.has(key))) this.#delay(key, item, ms);
  }
}

export interface Repeater {
  start(): void;
  stop(): Promise<void>;
}

/** Repeats one piece of work, with a pause before each run. */
export function repeatWork(
  failure: string,
  delayMs: number,
  runtime: QueueRuntime,
  work: (signal: AbortSignal) => Promise<unknown>,
): Repeater {
  const queue = new WorkQueue(failure, runtime);
  const run = () => work(queue.signal).then(() => delayMs);
  return { start: () => queue.schedule(failure, run, { delayMs, facts: {} }), stop: () => queue.stop() };
}
