import { getOrCreate } from '#lib/get-or-create.ts';

/** The constants of BM25+ (Lv and Zhai, Lower-Bounding Term Frequency Normalization, CIKM 2011). */
const [K, B, DELTA] = [1.2, 0.7, 0.5];

/**
 * Finds documents by whole terms. The libraries for this also serve prefixes, so they walk a tree for every word that
 * they add, which takes several times as long.
 */
export class TermIndex {
  /** For each term, pairs of a document's number and the term's count in it. Includes removed documents. */
  readonly #postings = new Map<string, number[]>();
  /** The number of distinct terms of each document that was not removed. */
  readonly #lengths = new Map<number, number>();
  #totalLength = 0;
  #removedLength = 0;

  /** @param document a number that no earlier document had */
  add(document: number, terms: readonly string[]): void {
    let length = 0;
    for (const term of terms) {
      const pairs = getOrCreate(this.#postings, term, () => []);
      if (pairs.at(-2) === document) pairs[pairs.length - 1] = (pairs.at(-1) ?? 0) + 1;
      else {
        pairs.push(document, 1);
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
    return found.map(([document, count]) => {
      const saturation = K * (1 - B + (B * (this.#lengths.get(document) ?? 0)) / meanLength);
      return [document, rarity * (DELTA + (count * (K + 1)) / (count + saturation))];
    });
  }

  #listLive(term: string): [document: number, count: number][] {
    const pairs = this.#postings.get(term) ?? [];
    const live: [number, number][] = [];
    for (let at = 0; at < pairs.length; at += 2) {
      const document = pairs[at] ?? -1;
      if (this.#lengths.has(document)) live.push([document, pairs[at + 1] ?? 0]);
    }
    return live;
  }

  #compact(): void {
    for (const term of this.#postings.keys()) {
      const live = this.#listLive(term);
      if (live.length === 0) this.#postings.delete(term);
      else this.#postings.set(term, live.flat());
    }
    this.#removedLength = 0;
  }
}
