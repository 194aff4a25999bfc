import { getOrCreate } from '../../../lib/get-or-create.ts';
import type { Priority } from '../../../protocols/work/dispatch.ts';
import { effectiveRank, limitBackground } from '../../policy/priority.ts';

export interface QueueItem {
  readonly general: string;
  readonly subject: string;
  /** Number among the events of its subject, assigned by their owner. */
  readonly number: number;
  readonly priority: Priority;
  /** It goes last however long it has waited, and leaves places free for other tasks. */
  readonly isBackground?: boolean;
  /** While true, a background task begins only if another kind of task waits behind it in its subject. */
  isDeferred?(): boolean;
}

const BACKGROUND_RANK = Number.MAX_SAFE_INTEGER;

interface Entry<T> {
  readonly item: T;
  /** Order of arrival. */
  readonly arrived: number;
  /** Monotonic milliseconds. */
  readonly since: number;
}

/** Waiting and running tasks of one general. */
interface GeneralTasks<T> {
  readonly waiting: Set<Entry<T>>;
  /** Subject → running task: one at a time. */
  readonly running: Map<string, T>;
}

/**
 * Queues the tasks of each general (W2). At most `concurrency` run at once, and one of each subject, in the order of
 * their numbers. Between subjects the more urgent goes first, and waiting makes a task more urgent; ties go by arrival.
 * A subject is as urgent as its most urgent waiting task: otherwise that task would wait behind a low one of its own
 * subject, and that one behind all others.
 */
export class TaskQueue<T extends QueueItem> {
  readonly #concurrency: Pick<ReadonlyMap<string, number>, 'get'>;
  readonly #now: () => number;
  readonly #generals = new Map<string, GeneralTasks<T>>();
  #arrivals = 0;

  /** @param concurrency general → how many tasks it runs at once @param now returns monotonic milliseconds */
  constructor(concurrency: Pick<ReadonlyMap<string, number>, 'get'>, now: () => number) {
    this.#concurrency = concurrency;
    this.#now = now;
  }

  add(item: T): void {
    this.#tasksOf(item.general).waiting.add({ item, arrived: this.#arrivals++, since: this.#now() });
  }

  /** Marks a task as running if no waiting task has precedence. False: it has to wait. */
  beginAtOnce(item: T): boolean {
    const { general, subject } = item;
    const { running, waiting } = this.#tasksOf(general);
    if (!this.#hasRoom(general) || running.has(subject)) return false;
    if (item.isBackground && !this.#mayBeginBackground(item)) return false;
    for (const entry of waiting) if (entry.item.subject === subject || !running.has(entry.item.subject)) return false;
    running.set(subject, item);
    return true;
  }

  /** Returns the next task that may begin, and marks it as running. */
  next(general: string): T | undefined {
    const tasks = this.#tasksOf(general);
    if (tasks.waiting.size === 0 || !this.#hasRoom(general)) return undefined;
    const best = this.#heads(tasks)
      .sort((a, b) => a.rank - b.rank || a.entry.arrived - b.entry.arrived)
      .find(({ rank, entry }) => rank !== BACKGROUND_RANK || this.#mayBeginBackground(entry.item));
    if (best === undefined) return undefined;
    const { item } = best.entry;
    tasks.waiting.delete(best.entry);
    tasks.running.set(item.subject, item);
    return item;
  }

  /** Marks a task as ended. */
  end(item: T): void {
    const { running } = this.#tasksOf(item.general);
    if (running.get(item.subject) === item) running.delete(item.subject);
  }

  /** Removes waiting tasks: all, or those that match. */
  clear(matches: (item: T) => boolean = () => true): T[] {
    const found = [...this.#generals.values()]
      .flatMap(({ waiting }) => [...waiting])
      .filter(({ item }) => matches(item));
    for (const entry of found) this.#tasksOf(entry.item.general).waiting.delete(entry);
    return found.sort((a, b) => a.arrived - b.arrived).map(({ item }) => item);
  }

  running(general: string): number {
    return this.#tasksOf(general).running.size;
  }

  queued(general: string): number {
    return this.#tasksOf(general).waiting.size;
  }

  #hasRoom(general: string): boolean {
    return this.running(general) < (this.#concurrency.get(general) ?? 1);
  }

  #mayBeginBackground(item: T): boolean {
    const { general } = item;
    const running = [...this.#tasksOf(general).running.values()].filter(({ isBackground }) => isBackground);
    return running.length < limitBackground(this.#concurrency.get(general) ?? 1) && !item.isDeferred?.();
  }

  #tasksOf(general: string): GeneralTasks<T> {
    return getOrCreate(this.#generals, general, () => ({ waiting: new Set(), running: new Map() }));
  }

  /** Returns the first waiting task of each idle subject, with the best rank of all that wait for that subject. */
  #heads({ waiting, running }: GeneralTasks<T>): { entry: Entry<T>; rank: number }[] {
    const heads = new Map<string, { entry: Entry<T>; rank: number }>();
    const now = this.#now();
    for (const entry of waiting) {
      const { subject, number, priority } = entry.item;
      if (running.has(subject)) continue;
      const rank = entry.item.isBackground ? BACKGROUND_RANK : effectiveRank(priority, now - entry.since);
      const head = heads.get(subject) ?? { entry, rank };
      const order = number - head.entry.item.number || entry.arrived - head.entry.arrived;
      heads.set(subject, {
        entry: order < 0 ? entry : head.entry,
        rank: Math.min(head.rank, rank),
      });
    }
    return [...heads.values()];
  }
}
