export interface Numbered<T> {
  readonly item: T;
  readonly at: number;
}

/**
 * Items sorted by number, equal ones in order of insertion. Optimised for adding at the end and removing at the front.
 */
export class SortedLine<T> implements Iterable<Numbered<T>> {
  readonly #places: Numbered<T>[] = [];

  get length(): number {
    return this.#places.length;
  }

  add(item: T, at: number): void {
    this.#places.splice(this.#behind(at), 0, { item, at });
  }

  /** @param at the number with which the item was added */
  remove(item: T, at: number): void {
    // Items with the same number lie directly before the insertion point.
    for (let index = this.#behind(at) - 1; this.#places[index]?.at === at; index--) {
      if (this.#places[index]?.item !== item) continue;
      this.#places.splice(index, 1);
      return;
    }
  }

  get(index: number): Numbered<T> | undefined {
    return this.#places[index];
  }

  [Symbol.iterator](): IterableIterator<Numbered<T>> {
    return this.#places.values();
  }

  /** Returns the index after all items whose number is not greater. */
  #behind(at: number): number {
    let [low, high] = [0, this.#places.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#places[middle]?.at ?? at) <= at) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
