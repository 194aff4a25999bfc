import type { Priority } from '#protocols/work/dispatch.ts';
import { effectiveRank, isInteractive, limitBackground } from '../../policy/priority.ts';
import { type Contender, Turns } from '../../policy/turns.ts';

export interface QueueItem {
  readonly general: string;
  readonly repository: string;
  readonly subject: string;
  /** Number among the events of its subject, assigned by their owner. */
  readonly number: number;
  readonly priority: Priority;
  /** It goes last however long it has waited, and leaves places free for other tasks. */
  readonly isBackground?: boolean;
  /** While true, a background task begins only if another kind of task waits behind it in its subject. */
  isDeferred?(): boolean;
  /** It will not call its general's service, so it needs no place, and waits only within its subject. */
  readonly isExempt?: boolean;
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
  readonly turns: Turns;
  /** Number of accepted tasks that are added when their record is written. */
  expected: number;
  /** Whether a person waited for the task that last left the queue. */
  wasInteractive?: boolean;
}

/** The next task of a subject, with the urgency of the most urgent task that waits for that subject. */
type Head<T> = Contender & { readonly entry: Entry<T> };

/**
 * Queues the tasks of each general (W2). At most `concurrency` run at once, and one of each subject, in the order of
 * their numbers. Between subjects the more urgent goes first, and waiting makes a task more urgent. Within a priority,
 * repositories take turns. A subject is as urgent as its most urgent waiting task: otherwise that task would wait behind a low one of its own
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

  /** Counts a task as held before it is added, until the returned function is called. */
  expect(general: string): () => void {
    const tasks = this.#tasksOf(general);
    tasks.expected++;
    return () => {
      tasks.expected--;
    };
  }

  /** Marks a task as running if no waiting task has precedence. False: it has to wait. */
  beginAtOnce(item: T): boolean {
    const { general, subject } = item;
    const { running, waiting } = this.#tasksOf(general);
    if (!(item.isExempt || this.#hasRoom(general)) || running.has(subject)) return false;
    if (item.isBackground && !this.#mayBeginBackground(item)) return false;
    for (const { item: other } of waiting)
      if (other.subject === subject || (!item.isExempt && !running.has(other.subject))) return false;
    running.set(subject, item);
    return true;
  }

  /** Returns the next task that may begin, and marks it as running. */
  next(general: string): T | undefined {
    const tasks = this.#tasksOf(general);
    const hasRoom = this.#hasRoom(general);
    if (!tasks.waiting.values().some(({ item }) => hasRoom || item.isExempt)) return undefined;
    const heads = this.#heads(tasks)
      .filter(({ entry }) => hasRoom || entry.item.isExempt)
      .filter(({ rank, entry }) => rank !== BACKGROUND_RANK || this.#mayBeginBackground(entry.item))
      .sort((a, b) => a.entry.arrived - b.entry.arrived);
    const best = tasks.turns.pick(heads);
    if (best === undefined) return undefined;
    const { item } = best.entry;
    tasks.turns.take(item.repository, this.#now());
    tasks.wasInteractive = isInteractive(item);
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

  /** Number of places that are taken. */
  running(general: string): number {
    return [...this.#tasksOf(general).running.values()].filter(({ isExempt }) => !isExempt).length;
  }

  queued(general: string): number {
    return this.#tasksOf(general).waiting.size;
  }

  /** Number of tasks that count against the general's capacity: all, or those that match or are not added yet. */
  held(general: string, matches: (item: QueueItem) => boolean = () => true): number {
    const { running, waiting, expected } = this.#tasksOf(general);
    const placed = [...running.values()].filter(({ isExempt }) => !isExempt);
    return [...placed, ...[...waiting].map(({ item }) => item)].filter(matches).length + expected;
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
    return this.#generals.getOrInsertComputed(general, () => ({
      waiting: new Set(),
      running: new Map(),
      turns: new Turns(),
      expected: 0,
    }));
  }

  /** Returns the first waiting task of each idle subject. */
  #heads({ waiting, running, wasInteractive }: GeneralTasks<T>): Head<T>[] {
    const heads = new Map<string, Head<T>>();
    const now = this.#now();
    for (const entry of waiting) {
      const { subject, number, repository, priority, isBackground } = entry.item;
      if (running.has(subject)) continue;
      // A question also overtakes tasks that have aged, but not twice in a row, so that they do not starve.
      const isFirst = !wasInteractive && isInteractive(entry.item);
      const urgency = isBackground
        ? { priority: 'background work', rank: BACKGROUND_RANK }
        : { priority, rank: isFirst ? -Infinity : effectiveRank(priority, now - entry.since) };
      const own = { entry, repository, since: entry.since, ...urgency };
      const head = heads.get(subject) ?? own;
      const order = number - head.entry.item.number || entry.arrived - head.entry.arrived;
      heads.set(subject, { ...(own.rank < head.rank ? own : head), entry: order < 0 ? entry : head.entry });
    }
    return [...heads.values()];
  }
}
