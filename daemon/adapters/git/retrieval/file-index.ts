import MiniSearch, { type SearchResult } from 'minisearch';
import type { FileKind, IndexedFile, IndexUpdate } from '#roles/ports/code/retrieval.ts';
import { classifyFile, isExcludedByName, isExcludedByText } from './file-kinds.ts';
import type { RetrievalBounds } from './retrieval-bounds.ts';
import { withoutStopWords } from './stop-words.ts';
import { extractTerms } from './terms.ts';

/**
 * Weight of a word in the path of a file, which says more about the file than a word inside. Measured on js-libp2p and
 * bullmq (`npm run bench -- retrieval`): 1 is much worse, 3 and 5 are slightly worse. None of these helped: other BM25
 * constants, fields for file names or declared names, a prior for the main language, a share of the score for nearby
 * files.
 */
const PATH_BOOST = 2;

interface StoredFile {
  readonly hash: string;
  readonly kind: FileKind;
  readonly text: string;
}

interface SearchDocument {
  readonly path: string;
  readonly text: string;
}

/** Full-text index of one repository's files, in memory. */
export class FileIndex {
  readonly #bounds: RetrievalBounds;
  /**
   * Documents are removed by `remove`, which needs their text, and not by `discard`: minisearch 7.2 cleans up after a
   * `discard` in the background, and breaks if a document is added in the meantime.
   */
  readonly #words = new MiniSearch<SearchDocument>({
    idField: 'path',
    fields: ['path', 'text'],
    tokenize: extractTerms,
    processTerm: (word) => word,
    searchOptions: { boost: { path: PATH_BOOST }, tokenize: (question) => extractTerms(withoutStopWords(question)) },
    autoVacuum: false,
  });
  readonly #files = new Map<string, StoredFile>();
  /** Hashes of the files that were excluded because of their text, by path. They are not read again until they change. */
  readonly #excluded = new Map<string, string>();
  #chars = 0;

  constructor(bounds: RetrievalBounds) {
    this.#bounds = bounds;
  }

  async update(files: readonly IndexedFile[]): Promise<IndexUpdate> {
    this.#retainOnly(new Set(files.map(({ path }) => path)));
    const leftOut: string[] = [];
    const counts = { read: 0, kept: 0 };
    for (const file of files) {
      if (!this.#isExcluded(file) && (await this.#indexFile(file, counts))) continue;
      this.#remove(file.path);
      leftOut.push(file.path);
    }
    return { ...counts, leftOut };
  }

  /** Returns every file that contains a term of the query, best first. */
  search(question: string, kinds?: readonly FileKind[]): readonly string[] {
    const isWanted = ({ id }: SearchResult) => kinds === undefined || kinds.includes(this.kind(String(id)) ?? 'code');
    return this.#words.search(question, { filter: isWanted }).map(({ id }) => String(id));
  }

  text(path: string): string | undefined {
    return this.#files.get(path)?.text;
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
  async #indexFile(file: IndexedFile, counts: { read: number; kept: number }): Promise<boolean> {
    const { path, hash } = file;
    if (this.#files.get(path)?.hash === hash) {
      counts.kept += 1;
      return true;
    }
    const text = await file.read();
    counts.read += 1;
    this.#remove(path);
    if (text.length > this.#bounds.fileBytes || isExcludedByText(text)) this.#excluded.set(path, hash);
    // Not cached as excluded, because the removal of another file may make room.
    else if (this.#chars + text.length > this.#bounds.indexChars) return false;
    else this.#add(path, { hash, text, kind: classifyFile(path) });
    return this.#files.has(path);
  }

  #add(path: string, file: StoredFile): void {
    this.#files.set(path, file);
    this.#words.add({ path, text: file.text });
    this.#chars += file.text.length;
  }

  #remove(path: string): void {
    const file = this.#files.get(path);
    if (file === undefined) return;
    this.#words.remove({ path, text: file.text });
    this.#files.delete(path);
    this.#chars -= file.text.length;
  }

  #retainOnly(paths: ReadonlySet<string>): void {
    for (const path of [...this.#files.keys()].filter((each) => !paths.has(each))) this.#remove(path);
    for (const path of [...this.#excluded.keys()].filter((each) => !paths.has(each))) this.#excluded.delete(path);
  }
}
