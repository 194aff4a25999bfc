import { LIMITS } from '#protocols/names.ts';

/** One item to write. A received batch counts with all its records. */
export interface GroupItem {
  readonly records: number;
  readonly bytes: number;
}

export interface GroupLimits {
  readonly records: number;
  readonly bytes: number;
}

interface Waiter<T> {
  readonly item: T;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export interface CommitQueueOptions extends Partial<GroupLimits> {
  /**
   * Calls back once everything that has arrived by now is queued; the next group starts then. So reactions to the
   * previous group, and records that peers sent meanwhile, join it instead of forming a group of their own. Default: a
   * microtask later, and immediately after a group.
   */
  readonly soon?: (run: () => void) => void;
}

/**
 * Group commit without a timer (L7): while one group is being synced, new items form the next one. Waiting 5 ms for
 * more records cost a quarter of the rate under load, because events of one subject wait for one another. `add()`
 * resolves once the item's own group is synced. The first failed commit fails everything that waits and everything
 * added later (L8).
 */
export class CommitQueue<T extends GroupItem> {
  readonly #limits: GroupLimits;
  readonly #soon: CommitQueueOptions['soon'];
  readonly #commit: (items: readonly T[]) => Promise<void>;
  #waiting: Waiter<T>[] = [];
  #running: Promise<void> | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor({ soon, ...limits }: CommitQueueOptions, commit: (items: readonly T[]) => Promise<void>) {
    this.#soon = soon;
    this.#limits = { records: LIMITS.groupRecords, bytes: LIMITS.groupBytes, ...limits };
    this.#commit = commit;
  }

  /** Resolves once the group that holds the item is synced. Items are written in the order in which they were added. */
  add(item: T): Promise<void> {
    if (this.#failure) return Promise.reject(this.#failure.error);
    return new Promise((resolve, reject) => {
      this.#waiting.push({ item, resolve, reject });
      // Deferred, so that everything added in one turn of the event loop forms one group.
      this.#running ??= this.#gather().then(() => this.#run());
    });
  }

  /** True if any item is queued behind the group in flight. */
  get isAnyWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** Resolves once nothing is in flight and nothing waits, even after a failure. */
  async idle(): Promise<void> {
    while (this.#running !== undefined) await this.#running;
  }

  /** Fails all waiting items and all that are added later. Does not affect the group in flight. */
  fail(error: unknown): void {
    this.#failure ??= { error };
    for (const waiter of this.#waiting.splice(0)) waiter.reject(this.#failure.error);
  }

  async #run(): Promise<void> {
    while (this.#waiting.length > 0) {
      await this.#commitNext();
      if (this.#soon !== undefined && this.#waiting.length > 0) await this.#gather();
    }
    this.#running = undefined;
  }

  #gather(): Promise<void> {
    const soon = this.#soon;
    return soon === undefined ? Promise.resolve() : new Promise((resolve) => soon(resolve));
  }

  async #commitNext(): Promise<void> {
    const group = this.#waiting.splice(0, countGroupItems(this.#waiting, this.#limits));
    try {
      await this.#commit(group.map((waiter) => waiter.item));
      for (const waiter of group) waiter.resolve();
    } catch (error) {
      for (const waiter of group) waiter.reject(error);
      this.fail(error);
    }
  }
}

/** Returns how many of the first items form one group: as many as fit the limits, and at least one. */
function countGroupItems(waiting: readonly { readonly item: GroupItem }[], limits: GroupLimits): number {
  let records = 0;
  let bytes = 0;
  let length = 0;
  for (const { item } of waiting) {
    records += item.records;
    bytes += item.bytes;
    if (length > 0 && (records > limits.records || bytes > limits.bytes)) break;
    length += 1;
  }
  return length;
}
