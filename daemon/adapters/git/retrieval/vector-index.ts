import type { Embedder } from './embeddings.ts';

/** The start of a file shows its topic. The embedder truncates further if its model accepts less. */
const MAX_EMBEDDED_CHARS = 2_000;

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

  constructor({ embedder, redact }: Embeddings) {
    this.#embedder = embedder;
    this.#redact = redact;
  }

  /** @throws MeshError `embeddings-unavailable`; earlier vectors are kept */
  async update(
    files: readonly { readonly path: string; readonly hash: string; readonly text: string }[],
  ): Promise<void> {
    const paths = new Set(files.map(({ path }) => path));
    for (const path of [...this.#vectors.keys()].filter((each) => !paths.has(each))) this.#vectors.delete(path);
    const changed = files.filter(({ path, hash }) => this.#vectors.get(path)?.hash !== hash);
    // Redacted before truncation, because half a secret would not be recognised.
    const inputs = changed.map(
      ({ path, text }) => `${this.#redact(path)}\n${this.#redact(text).slice(0, MAX_EMBEDDED_CHARS)}`,
    );
    const vectors = await this.#embedder.embed(inputs);
    for (const [index, { path, hash }] of changed.entries()) {
      const vector = vectors[index];
      if (vector !== undefined) this.#vectors.set(path, { hash, vector });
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
