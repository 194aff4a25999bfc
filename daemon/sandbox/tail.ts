/** Keeps the last bytes of a stream of any length. */
export class Tail {
  readonly #limit: number;
  #chunks: Buffer[] = [];
  #bytes = 0;
  #dropped = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Whether the start of the stream was dropped. */
  get isTruncated(): boolean {
    return this.#dropped > 0 || this.#bytes > this.#limit;
  }

  add(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    // Joining chunks is expensive, so it is done rarely.
    if (this.#bytes > 2 * this.#limit + 65_536) this.#trim();
  }

  /** Returns the end of the stream, after a note of how much was omitted. A character that was split is replaced. */
  text(): string {
    this.#trim();
    const kept = Buffer.concat(this.#chunks).toString('utf8');
    return this.#dropped === 0 ? kept : `[${this.#dropped} bytes before this are left out]\n${kept}`;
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
