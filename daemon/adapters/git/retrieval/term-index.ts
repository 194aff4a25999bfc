/** The constants of BM25+ (Lv and Zhai, Lower-Bounding Term Frequency Normalization, CIKM 2011). */
const [K, B, DELTA] = [1.2, 0.7, 0.5];
/** A posting is one number: that of its document times this, plus the term's count, which no file is large enough to reach. */
const COUNTS = 2 ** 20;
/** Memory in V8, with the spare capacity of arrays and maps. */
const [TERM_BYTES, POSTING_BYTES] = [200, 11];

/**
 * Finds documents by whole terms. The libraries for this also serve prefixes, so they walk a tree for every word that
 * they add, which takes several times as long.
 */
export class TermIndex {
  /** By term. Includes removed documents. */
  readonly #postings = new Map<string, number[]>();
  /** The number of distinct terms of each document that was not removed. */
  readonly #lengths = new Map<number, number>();
  #totalLength = 0;
  #removedLength = 0;

  get bytes(): number {
    return this.#postings.size * TERM_BYTES + (this.#totalLength + this.#removedLength) * POSTING_BYTES;
  }

  /** @param document a higher number than any earlier document had */
  add(document: number, terms: readonly string[]): void {
    let length = 0;
    for (const term of terms) {
      const postings = this.#postings.get(term);
      const last = postings?.at(-1) ?? -1;
      if (postings !== undefined && last > document * COUNTS) postings[postings.length - 1] = last + 1;
      else {
        if (postings === undefined) this.#postings.set(term, [document * COUNTS + 1]);
        else postings.push(document * COUNTS + 1);
        length += 1;
      }
    }
    this.#lengths.set(document, length);
    this.#totalLength += length;
  }

  remove(document: number): void {
    const length = this.#lengths.get(document) ?? 0;
    this.#lengths.delete(document);
    this.#totalLength -= length;
    this.#removedLength += length;
    if (this.#removedLength > this.#totalLength) this.#compact();
  }

  /** Returns the score of each document that has the term. */
  score(term: string): (readonly [document: number, score: number])[] {
    const found = this.#listLive(term);
    const rarity = Math.log(1 + (this.#lengths.size - found.length + 0.5) / (found.length + 0.5));
    const meanLength = this.#totalLength / this.#lengths.size;
    return found.map((posting) => {
      const [document, count] = [Math.floor(posting / COUNTS), posting % COUNTS];
      const saturation = K * (1 - B + (B * (this.#lengths.get(document) ?? 0)) / meanLength);
      return [document, rarity * (DELTA + (count * (K + 1)) / (count + saturation))];
    });
  }

  #listLive(term: string): number[] {
    return (this.#postings.get(term) ?? []).filter((posting) => this.#lengths.has(Math.floor(posting / COUNTS)));
  }

  #compact(): void {
    for (const term of this.#postings.keys()) {
      const live = this.#listLive(term);
      if (live.length === 0) this.#postings.delete(term);
      else this.#postings.set(term, live);
    }
    this.#removedLength = 0;
  }
}
