/** A map that evicts the least recently set entry when it exceeds `maxEntries`. Reading does not change the order. */
export class BoundedMap<K, V> extends Map<K, V> {
  readonly #maxEntries: number;
  readonly #onEvict: ((value: V, key: K) => void) | undefined;

  /** @param onEvict is called for an evicted entry, not for one that was deleted or replaced */
  constructor(maxEntries: number, onEvict?: (value: V, key: K) => void) {
    super();
    this.#maxEntries = maxEntries;
    this.#onEvict = onEvict;
  }

  override set(key: K, value: V): this {
    this.delete(key);
    super.set(key, value);
    for (const [oldestKey, oldestValue] of this) {
      if (this.size <= this.#maxEntries) break;
      this.delete(oldestKey);
      this.#onEvict?.(oldestValue, oldestKey);
    }
    return this;
  }

  // The inherited methods insert without calling `set`, so they would never evict.
  override getOrInsert(key: K, value: V): V {
    return this.getOrInsertComputed(key, () => value);
  }

  override getOrInsertComputed(key: K, create: (key: K) => V): V {
    if (this.has(key)) return this.get(key) as V;
    const value = create(key);
    this.set(key, value);
    return value;
  }
}
