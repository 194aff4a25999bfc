import { CodeRetrieval } from '../../daemon/adapters/git/retrieval/code-retrieval.ts';
import type { Embedder } from '../../daemon/adapters/git/retrieval/embeddings.ts';
import { classifyFile, isExcludedByName } from '../../daemon/adapters/git/retrieval/file-kinds.ts';
import { Grammars } from '../../daemon/adapters/git/retrieval/grammars.ts';
import type { FileKind, IndexedFile } from '../../roles/ports/code/retrieval.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import type { Commit } from './git-history.ts';
import { isQuestion, recallOf } from './queries.ts';

const TOP = 10;
/** Ten results cannot cover more changed files than this. */
const MOST_CHANGED = 10;
const INDEX = 'measured';

/** An index of some files of a repository that is queried with the subjects of commits. */
export class AskedIndex {
  readonly #retrieval: CodeRetrieval;
  readonly #isIn: (path: string) => boolean;
  #paths: ReadonlySet<string> = new Set();
  #asked = 0;
  #askedMs = 0;
  #filesRead = 0;

  constructor(embedder: Embedder | undefined, isIn: (path: string) => boolean = () => true) {
    const onDegraded = (problem: string) => {
      // A node would go on with words alone, whose figure must not pass for that of the embeddings.
      throw new Error(problem);
    };
    const embeddings = embedder && { embeddings: { embedder, redact: maskSecrets }, onDegraded };
    this.#retrieval = new CodeRetrieval({}, { grammars: new Grammars(), ...embeddings });
    this.#isIn = isIn;
  }

  get files(): number {
    return this.#paths.size;
  }

  get filesRead(): number {
    return this.#filesRead;
  }

  /** Mean over all queries. */
  get queryMs(): number {
    return this.#askedMs / Math.max(1, this.#asked);
  }

  /** Returns the duration in milliseconds. */
  async update(all: readonly IndexedFile[]): Promise<number> {
    const files = all.filter(({ path }) => this.#isIn(path));
    const began = performance.now();
    const { read, leftOut } = await this.#retrieval.update(INDEX, files);
    const ms = performance.now() - began;
    this.#filesRead += read;
    const out = new Set(leftOut);
    this.#paths = new Set(files.map(({ path }) => path).filter((path) => !out.has(path)));
    return ms;
  }

  /** Returns the recall, or nothing if the commit is not a usable query for these kinds of files. */
  async ask({ subject, changed }: Commit, among: readonly FileKind[]): Promise<readonly number[]> {
    const isWanted = (path: string) => !isExcludedByName(path) && among.includes(classifyFile(path));
    const wanted = changed.filter((path) => isWanted(path) && this.#paths.has(path));
    if (!isQuestion(subject) || wanted.length === 0 || wanted.length > MOST_CHANGED) return [];
    const began = performance.now();
    const hits = await this.#retrieval.search(INDEX, subject, TOP, among);
    this.#askedMs += performance.now() - began;
    this.#asked += 1;
    return [
      recallOf(
        wanted,
        hits.map(({ path }) => path),
      ),
    ];
  }
}
