import { LRUCache } from 'lru-cache';
import type { Node } from 'web-tree-sitter';
import { KeyedMutex } from '#lib/keyed-mutex.ts';
import { sumBy } from '#lib/sum.ts';
import { flatMapInTurns } from '#lib/turns.ts';
import { errorMessage, hasCode } from '#protocols/errors.ts';
import type { FileKind, IndexedFile, IndexUpdate, Retrieval, SearchHit } from '#roles/ports/code/retrieval.ts';
import type { CodeChunk } from './code-chunk.ts';
import { MAX_CHUNK_LINES, mergeSmallChunks, splitIntoBlocks } from './code-chunk.ts';
import { FileIndex } from './file-index.ts';
import type { Grammars } from './grammars.ts';
import { DEFAULT_BOUNDS, type RetrievalBounds } from './retrieval-bounds.ts';
import { chooseSnippets } from './snippets.ts';
import { withoutStopWords } from './stop-words.ts';
import { extractTerms } from './terms.ts';
import { type Embeddings, VectorIndex } from './vector-index.ts';

export interface RetrievalParts {
  readonly grammars: Grammars;
  /** Without embeddings, search is by keywords only, which gives better results than a small embedding model alone. */
  readonly embeddings?: Embeddings;
  /** Called with the reason when an update or a search falls back to keywords. */
  readonly onDegraded?: (problem: string) => void;
}

/**
 * Reduces the weight of the first ranks. 60 is the constant of Cormack, Clarke and Büttcher, Reciprocal Rank Fusion
 * (SIGIR 2009).
 */
const DAMPING = 60;

/** Number of results that each ranking contributes. */
const MAX_RANKED = 50;

interface RepositoryIndex {
  readonly files: FileIndex;
  readonly vectors: VectorIndex | undefined;
  readonly pieces: Map<string, { readonly hash: string; readonly pieces: readonly CodeChunk[] }>;
}

/**
 * Searches the files of repositories by words and, if there is an embedder, by vectors. Snippets are whole chunks of
 * code. The indexes are kept in memory, within one bound for their sum.
 */
export class CodeRetrieval implements Retrieval {
  readonly #bounds: RetrievalBounds;
  readonly #parts: RetrievalParts;
  /** By name. An index is absent while it is being updated. */
  readonly #repositories: LRUCache<string, RepositoryIndex>;
  /** Only one index grows at a time, so that it can take the room of any other. */
  readonly #updates = new KeyedMutex();

  constructor(bounds: Partial<RetrievalBounds>, parts: RetrievalParts) {
    this.#bounds = { ...DEFAULT_BOUNDS, ...bounds };
    this.#parts = parts;
    this.#repositories = new LRUCache({ ttl: this.#bounds.idleMs, ttlAutopurge: true });
  }

  update(name: string, files: readonly IndexedFile[]): Promise<IndexUpdate> {
    return this.#updates.run('', async () => {
      const earlier = this.#repositories.get(name);
      const repository = earlier ?? this.#create();
      this.#repositories.delete(name);
      try {
        const update = await this.#update(repository, files);
        this.#repositories.set(name, repository);
        return update;
      } catch (error) {
        // An outdated index is better than none, but half of a first one would pass for the whole.
        if (earlier !== undefined) this.#repositories.set(name, earlier);
        throw error;
      }
    });
  }

  has(name: string): boolean {
    return this.#repositories.has(name);
  }

  async search(name: string, query: string, limit: number, kinds?: readonly FileKind[]): Promise<readonly SearchHit[]> {
    const repository = this.#repositories.get(name);
    if (repository === undefined) throw new Error(`${name} has no search index`);
    // Restarts the timer that drops an idle index.
    this.#repositories.set(name, repository);
    const ranked = await this.#rank(repository, query, kinds);
    const question = new Set(extractTerms(withoutStopWords(query)));
    return flatMapInTurns(ranked.slice(0, limit), async (path) => {
      const pieces = await this.#getChunks(repository, path);
      const lines = (repository.files.text(path) ?? '').split('\n');
      return [{ path, snippets: chooseSnippets(lines, pieces, question) }];
    });
  }

  async #update(repository: RepositoryIndex, files: readonly IndexedFile[]): Promise<IndexUpdate> {
    const { files: index, vectors, pieces } = repository;
    const makeRoom = (moreBytes: number) => this.#makeRoom(measureIndex(repository) + moreBytes);
    const update = await index.update(files, makeRoom);
    for (const path of pieces.keys()) if (index.hash(path) === undefined) pieces.delete(path);
    await this.#ifAvailable(vectors?.update(index, makeRoom));
    makeRoom(0);
    return update;
  }

  #makeRoom(bytes: number): boolean {
    const spare = this.#bounds.memoryBytes - bytes;
    if (spare < 0) return false;
    while (sumBy([...this.#repositories.values()], measureIndex) > spare) this.#repositories.pop();
    return true;
  }

  async #rank({ files, vectors }: RepositoryIndex, query: string, kinds?: readonly FileKind[]) {
    const byWords = files.search(query, kinds);
    const byVectors = await this.#ifAvailable(vectors?.search(query, MAX_RANKED));
    if (byVectors === undefined) return byWords;
    const isWanted = (path: string) => kinds === undefined || kinds.includes(files.kind(path) ?? 'code');
    const lists = [byWords.slice(0, MAX_RANKED), byVectors.filter(isWanted)];
    return fuseRankings(lists).map(([path]) => path);
  }

  /** Returns undefined if the embeddings server is unavailable, so that indexing and search continue without it. */
  async #ifAvailable<T>(operation: Promise<T> | undefined): Promise<T | undefined> {
    try {
      return await operation;
    } catch (error) {
      if (!hasCode(error, 'embeddings-unavailable')) throw error;
      this.#parts.onDegraded?.(errorMessage(error));
      return undefined;
    }
  }

  async #getChunks({ files, pieces }: RepositoryIndex, path: string): Promise<readonly CodeChunk[]> {
    const hash = files.hash(path) ?? '';
    const cached = pieces.get(path);
    if (cached?.hash === hash) return cached.pieces;
    const chunks = await chunkFile(this.#parts.grammars, path, files.text(path) ?? '');
    pieces.set(path, { hash, pieces: chunks });
    return chunks;
  }

  #create(): RepositoryIndex {
    const { embeddings } = this.#parts;
    return {
      files: new FileIndex(this.#bounds),
      vectors: embeddings && new VectorIndex(embeddings),
      pieces: new Map(),
    };
  }
}

function measureIndex({ files, vectors }: RepositoryIndex): number {
  return files.bytes + (vectors?.bytes ?? 0);
}

/** Splits a file along its syntax: into whole functions and classes, or into their parts if they are too long. */
async function chunkFile(grammars: Grammars, path: string, text: string): Promise<CodeChunk[]> {
  const byGrammar = await grammars.parse(path, text, ({ rootNode }) => mergeSmallChunks(chunkNode(rootNode)));
  return byGrammar === undefined || byGrammar.length === 0 ? splitIntoBlocks(text.split('\n')) : byGrammar;
}

function chunkNode(node: Node): CodeChunk[] {
  const chunk = toChunk(node);
  if (chunk.to - chunk.from < MAX_CHUNK_LINES) return [chunk];
  const children = node.namedChildren.filter((child) => child !== null);
  const inner = children.flatMap(chunkNode);
  if (inner.length === 0) return [chunk];
  // Text before the first part, such as the head of a class, belongs to that part.
  const [first, ...rest] = inner;
  return first === undefined ? [chunk] : [{ from: Math.min(chunk.from, first.from), to: first.to }, ...rest];
}

function toChunk({ startPosition, endPosition }: Node): CodeChunk {
  // A node that ends with its line ends at column 0 of the next.
  const to = endPosition.column === 0 && endPosition.row > startPosition.row ? endPosition.row - 1 : endPosition.row;
  return { from: startPosition.row, to };
}

/**
 * Merges several rankings whose scores cannot be compared.
 * @param lists names, best first
 * @returns names with their merged scores, best first; with equal scores, names of earlier lists come first
 */
export function fuseRankings(
  lists: readonly (readonly string[])[],
): readonly (readonly [name: string, score: number])[] {
  const scores = new Map<string, number>();
  for (const list of lists) {
    for (const [rank, name] of list.entries()) {
      scores.set(name, (scores.get(name) ?? 0) + 1 / (DAMPING + rank + 1));
    }
  }
  return [...scores].sort(([, a], [, b]) => b - a);
}
