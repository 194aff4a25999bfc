export interface SortedEntry<T> {
  readonly item: T;
  readonly at: number;
}

/**
 * Items sorted by number, equal ones in order of insertion. Optimised for adding at the end and removing at the front.
 */
export class SortedQueue<T> implements Iterable<SortedEntry<T>> {
  readonly #entries: SortedEntry<T>[] = [];

  get length(): number {
    return this.#entries.length;
  }

  add(item: T, at: number): void {
    this.#entries.splice(this.#upperBound(at), 0, { item, at });
  }

  /** @param at the number with which the item was added */
  remove(item: T, at: number): void {
    // Items with the same number lie directly before the insertion point.
    for (let index = this.#upperBound(at) - 1; this.#entries[index]?.at === at; index--) {
      if (this.#entries[index]?.item !== item) continue;
      this.#entries.splice(index, 1);
      return;
    }
  }

  get(index: number): SortedEntry<T> | undefined {
    return this.#entries[index];
  }

  /** Returns the last item with a lower number. */
  findBelow(at: number): SortedEntry<T> | undefined {
    return this.#entries.findLast((entry) => entry.at < at);
  }

  [Symbol.iterator](): ArrayIterator<SortedEntry<T>> {
    return this.#entries.values();
  }

  /** Returns the index after all items whose number is not greater. */
  #upperBound(at: number): number {
    let [low, high] = [0, this.#entries.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#entries[middle]?.at ?? at) <= at) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
