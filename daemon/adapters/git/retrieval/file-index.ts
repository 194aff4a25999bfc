import { yieldIfDue } from '#lib/turns.ts';
import type { FileKind, IndexedFile, IndexUpdate } from '#roles/ports/code/retrieval.ts';
import { classifyFile, isExcludedByName, isExcludedByText } from './file-kinds.ts';
import type { MakeRoom, RetrievalBounds } from './retrieval-bounds.ts';
import { withoutStopWords } from './stop-words.ts';
import { TermIndex } from './term-index.ts';
import { extractTerms } from './terms.ts';

/**
 * Weight of a word in the path of a file, which says more about the file than a word inside. Measured on js-libp2p and
 * bullmq (`npm run bench -- retrieval`): 1 is much worse, 3 and 5 are slightly worse. None of these helped: other BM25
 * constants, fields for file names or declared names, a prior for the main language, a share of the score for nearby
 * files.
 */
const PATH_BOOST = 2;
/** Memory of a file's path, hash, chunks and entries in maps. */
const FILE_BYTES = 1_000;
/** Limits the memory of `#identifiers`. Evicting single entries makes an update take a fifth longer. */
const MAX_IDENTIFIERS = 50_000;

interface StoredFile {
  readonly number: number;
  readonly hash: string;
  readonly kind: FileKind;
  /** As UTF-8, which is outside V8's small heap, and half the size of a string with one wide character. */
  readonly content: Uint8Array;
}

/** Full-text index of one repository's files, in memory. */
export class FileIndex {
  readonly #bounds: RetrievalBounds;
  readonly #pathTerms = new TermIndex();
  readonly #textTerms = new TermIndex();
  /** By the number of the file. */
  readonly #paths = new Map<number, string>();
  readonly #files = new Map<string, StoredFile>();
  /** Hashes of the files that were excluded because of their text, by path. They are not read again until they change. */
  readonly #excluded = new Map<string, string>();
  /** The terms of identifiers, kept during an update. */
  readonly #identifiers = new Map<string, readonly string[]>();
  #fileBytes = 0;
  #added = 0;

  constructor(bounds: RetrievalBounds) {
    this.#bounds = bounds;
  }

  get bytes(): number {
    return this.#fileBytes + this.#pathTerms.bytes + this.#textTerms.bytes;
  }

  async update(files: readonly IndexedFile[], makeRoom: MakeRoom): Promise<IndexUpdate> {
    this.#retainOnly(new Set(files.map(({ path }) => path)));
    const leftOut: string[] = [];
    const counts = { read: 0, kept: 0 };
    for (const file of files) {
      await yieldIfDue();
      if (!this.#isExcluded(file) && (await this.#indexFile(file, counts, makeRoom))) continue;
      this.#remove(file.path);
      leftOut.push(file.path);
    }
    this.#identifiers.clear();
    return { ...counts, leftOut };
  }

  /** Returns every file that contains a term of the query, best first. */
  search(question: string, kinds?: readonly FileKind[]): readonly string[] {
    const matches = new Map<number, { score: number; readonly terms: Set<string> }>();
    for (const term of extractTerms(withoutStopWords(question))) {
      const inPaths = this.#pathTerms.score(term).map(([number, score]) => [number, score * PATH_BOOST] as const);
      for (const [number, score] of [...inPaths, ...this.#textTerms.score(term)]) {
        const match = matches.getOrInsertComputed(number, () => ({ score: 0, terms: new Set<string>() }));
        match.score += score;
        match.terms.add(term);
      }
    }
    // A file with several terms of the query goes before one that repeats a single term.
    return [...matches]
      .sort(([, a], [, b]) => b.score * b.terms.size - a.score * a.terms.size)
      .flatMap(([number]) => this.#paths.get(number) ?? [])
      .filter((path) => kinds === undefined || kinds.includes(this.kind(path) ?? 'code'));
  }

  text(path: string): string | undefined {
    const file = this.#files.get(path);
    return file && new TextDecoder('utf-8', { ignoreBOM: true }).decode(file.content);
  }

  hash(path: string): string | undefined {
    return this.#files.get(path)?.hash;
  }

  kind(path: string): FileKind | undefined {
    return this.#files.get(path)?.kind;
  }

  paths(): readonly string[] {
    return [...this.#files.keys()];
  }

  #isExcluded({ path, hash, bytes }: IndexedFile): boolean {
    if (isExcludedByName(path) || this.#excluded.get(path) === hash) return true;
    if (bytes !== undefined && bytes > this.#bounds.fileBytes) return true;
    return !this.#files.has(path) && this.#files.size >= this.#bounds.files;
  }

  /** Returns whether the file is in the index afterwards. */
  async #indexFile(file: IndexedFile, counts: { read: number; kept: number }, makeRoom: MakeRoom): Promise<boolean> {
    const { path, hash } = file;
    if (this.#files.get(path)?.hash === hash) {
      counts.kept += 1;
      return true;
    }
    const text = await file.read();
    counts.read += 1;
    this.#remove(path);
    if (text.length > this.#bounds.fileBytes || isExcludedByText(text)) this.#excluded.set(path, hash);
    // A file that does not fit is not cached as excluded, because the removal of another file may make room.
    else if (makeRoom(FILE_BYTES + Buffer.byteLength(text))) this.#add(file, text);
    return this.#files.has(path);
  }

  #add({ path, hash }: IndexedFile, text: string): void {
    const file = { number: this.#added++, hash, content: new TextEncoder().encode(text), kind: classifyFile(path) };
    this.#files.set(path, file);
    this.#paths.set(file.number, path);
    this.#pathTerms.add(file.number, extractTerms(path));
    if (this.#identifiers.size > MAX_IDENTIFIERS) this.#identifiers.clear();
    this.#textTerms.add(file.number, extractTerms(text, this.#identifiers));
    this.#fileBytes += FILE_BYTES + file.content.length;
  }

  #remove(path: string): void {
    const file = this.#files.get(path);
    if (file === undefined) return;
    this.#pathTerms.remove(file.number);
    this.#textTerms.remove(file.number);
    this.#paths.delete(file.number);
    this.#files.delete(path);
    this.#fileBytes -= FILE_BYTES + file.content.length;
  }

  #retainOnly(paths: ReadonlySet<string>): void {
    for (const path of [...this.#files.keys()].filter((each) => !paths.has(each))) this.#remove(path);
    for (const path of [...this.#excluded.keys()].filter((each) => !paths.has(each))) this.#excluded.delete(path);
  }
}
