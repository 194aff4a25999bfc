/** Keeps the last bytes of a stream of any length, and optionally its first ones. */
export class Tail {
  readonly #limit: number;
  readonly #startLimit: number;
  #start = Buffer.alloc(0);
  #chunks: Buffer[] = [];
  #bytes = 0;
  #dropped = 0;

  constructor(limit: number, startLimit = 0) {
    this.#startLimit = startLimit;
    this.#limit = limit;
  }

  /** Whether a part of the stream was dropped. */
  get isTruncated(): boolean {
    return this.#dropped > 0 || this.#bytes > this.#limit;
  }

  add(chunk: Buffer): void {
    const start = chunk.subarray(0, this.#startLimit - this.#start.length);
    if (start.length > 0) this.#start = Buffer.concat([this.#start, start]);
    this.#chunks.push(chunk.subarray(start.length));
    this.#bytes += chunk.length - start.length;
    // Joining chunks is expensive, so it is done rarely.
    if (this.#bytes > 2 * this.#limit + 65_536) this.#trim();
  }

  /** Returns what was kept, with a note where bytes were omitted. A character that was split is replaced. */
  text(): string {
    this.#trim();
    if (this.#dropped === 0) return String(Buffer.concat([this.#start, ...this.#chunks]));
    const start = this.#start.length === 0 ? '' : `${this.#start}\n`;
    return `${start}[${this.#dropped} bytes before this are left out]\n${Buffer.concat(this.#chunks)}`;
  }

  #trim(): void {
    const joined = Buffer.concat(this.#chunks);
    const kept = joined.subarray(Math.max(0, joined.length - this.#limit));
    this.#dropped += joined.length - kept.length;
    // Copied, so that the memory of the dropped part can be freed.
    this.#chunks = [Buffer.from(kept)];
    this.#bytes = kept.length;
  }
}
