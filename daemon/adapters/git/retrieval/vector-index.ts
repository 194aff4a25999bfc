import { flatMapInTurns } from '#lib/turns.ts';
import type { Embedder } from './embeddings.ts';
import type { FileIndex } from './file-index.ts';
import type { MakeRoom } from './retrieval-bounds.ts';

/** The start of a file shows its topic. The embedder truncates further if its model accepts less. */
const MAX_EMBEDDED_CHARS = 2_000;
/** Files whose texts and responses are in memory at once. */
const BATCH_FILES = 256;
/** Memory of a vector besides its numbers. */
const ENTRY_BYTES = 300;

export interface Embeddings {
  readonly embedder: Embedder;
  /** Removes secrets from everything that is sent to the embedder. */
  readonly redact: (text: string) => string;
}

interface StoredVector {
  readonly hash: string;
  readonly vector: Float32Array;
}

/** Keeps one vector per file and compares them all, which takes milliseconds for tens of thousands of files. */
export class VectorIndex {
  readonly #embedder: Embedder;
  readonly #redact: Embeddings['redact'];
  readonly #vectors = new Map<string, StoredVector>();
  /** Unknown until the first response. */
  #vectorBytes = 0;

  constructor({ embedder, redact }: Embeddings) {
    this.#embedder = embedder;
    this.#redact = redact;
  }

  get bytes(): number {
    return this.#vectors.size * this.#vectorBytes;
  }

  /**
   * Files whose vectors do not fit are found by their words only.
   * @throws MeshError `embeddings-unavailable`; earlier vectors are kept
   */
  async update(files: FileIndex, makeRoom: MakeRoom): Promise<void> {
    for (const path of this.#vectors.keys()) if (files.hash(path) === undefined) this.#vectors.delete(path);
    const changed = files.paths().filter((path) => this.#vectors.get(path)?.hash !== files.hash(path));
    while (changed.length > 0) {
      const batch = changed.splice(0, BATCH_FILES);
      if (!makeRoom(batch.filter((path) => !this.#vectors.has(path)).length * this.#vectorBytes)) return;
      // Redacted before truncation, because half a secret would not be recognised.
      const inputs = await flatMapInTurns(batch, (path) => [
        `${this.#redact(path)}\n${this.#redact(files.text(path) ?? '').slice(0, MAX_EMBEDDED_CHARS)}`,
      ]);
      for (const [index, vector] of (await this.#embedder.embed(inputs)).entries()) {
        const path = batch[index] ?? '';
        this.#vectors.set(path, { hash: files.hash(path) ?? '', vector });
        this.#vectorBytes = ENTRY_BYTES + vector.byteLength;
      }
    }
  }

  /**
   * Returns the paths of the most similar files, best first.
   * @throws MeshError `embeddings-unavailable`
   */
  async search(question: string, limit: number): Promise<readonly string[]> {
    const [queryVector] = await this.#embedder.embed([this.#redact(question)]);
    if (queryVector === undefined) return [];
    return [...this.#vectors]
      .map(([path, { vector }]) => [path, dot(vector, queryVector)] as const)
      .sort(([, a], [, b]) => b - a)
      .slice(0, limit)
      .map(([path]) => path);
  }
}

function dot(a: Float32Array, b: Float32Array): number {
  let sum = 0;
  for (let i = 0; i < a.length; i += 1) sum += (a[i] ?? 0) * (b[i] ?? 0);
  return sum;
}
