/** Added to the size of each entry, so that the number of small entries is bounded too. */
const ENTRY_OVERHEAD_BYTES = 1_024;

/** An LRU cache bounded by total size. */
export class BoundedCache<T> {
  readonly #maxBytes: number;
  /** The most recently used last. */
  readonly #entries = new Map<string, { readonly value: T; readonly bytes: number }>();
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get(key: string): T | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.value;
  }

  /** Ignores a value that is larger than the whole cache. */
  set(key: string, value: T, size = 0): void {
    this.delete(key);
    const bytes = size + ENTRY_OVERHEAD_BYTES;
    if (bytes > this.#maxBytes) return;
    this.#entries.set(key, { value, bytes });
    this.#bytes += bytes;
    for (const oldest of this.#entries.keys()) {
      if (this.#bytes <= this.#maxBytes) return;
      this.delete(oldest);
    }
  }

  delete(key: string): void {
    this.#bytes -= this.#entries.get(key)?.bytes ?? 0;
    this.#entries.delete(key);
  }
}
