import { MeshError, messageOf } from '../../../protocols/errors.ts';
import type { Hit, Retrieval } from '../../ports/retrieval.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { SourceOf, Sources } from '../../ports/sources.ts';
import type { CodeSearch, Question, Refusal, Searched } from '../context/code-search.ts';
import { endedBy } from '../workflow/analysis.ts';

export interface CodeSearchParts {
  readonly sources: Sources;
  readonly retrieval: Retrieval;
  readonly runtime: Pick<Runtime, 'monotonic' | 'after' | 'log'>;
}

/** Longest time that an agent waits for one search; it continues without a result. */
const WAIT_MS = 20_000;
/** Limit for reading a repository of any size. */
const READING_MS = 10 * 60_000;
/** An older index is updated before it is searched. */
const FRESH_MS = 5 * 60_000;
/** Pause after a failure before the repository is read again. */
const PAUSE_MS = 60_000;

/** One pass over a repository's files, finished or running. */
interface Reading {
  readonly begunAt: number;
  isOver: boolean;
  problem?: string;
  /** Never rejects. */
  ended: Promise<void>;
}

/** Searches repositories on demand: the first question builds an index, later ones update it. */
export class IndexedCodeSearch implements CodeSearch {
  readonly #parts: CodeSearchParts;
  /** Latest reading per repository. */
  readonly #readings = new Map<string, Reading>();
  /** Repositories that have been indexed completely. */
  readonly #whole = new Set<string>();

  constructor(parts: CodeSearchParts) {
    this.#parts = parts;
  }

  /** @param signal also ends the indexing; an agent's signal is aborted when the node shuts down */
  async search(of: Searched, question: Question, signal: AbortSignal): Promise<readonly Hit[] | Refusal> {
    const reading = this.#readingOf(of, signal);
    const late = Promise.withResolvers<Refusal>();
    const refusal = 'The code of this repository is still being read. Continue without a search, or ask again later.';
    const cancel = this.#parts.runtime.after(WAIT_MS, () => late.resolve({ refusal }));
    try {
      return await Promise.race([reading.ended.then(() => this.#ask(of, question, reading)), late.promise]);
    } finally {
      cancel();
    }
  }

  async #ask({ repository }: SourceOf, { query, limit }: Question, { problem }: Reading) {
    // An outdated index is better than none.
    if (this.#isIndexed(repository)) return this.#parts.retrieval.search(repository, query, limit);
    return { refusal: `The code of this repository cannot be searched here: ${problem ?? 'it has no index'}.` };
  }

  /** Returns the latest reading if it is recent enough, otherwise starts another. */
  #readingOf(of: Searched, signal: AbortSignal): Reading {
    const now = this.#parts.runtime.monotonic();
    const last = this.#readings.get(of.repository);
    if (last !== undefined && (!last.isOver || this.#willDo(last, of.repository, now))) return last;
    const reading: Reading = { begunAt: now, isOver: false, ended: Promise.resolve() };
    reading.ended = this.#read(of, reading, signal);
    this.#readings.set(of.repository, reading);
    return reading;
  }

  #willDo({ begunAt, problem }: Reading, repository: string, now: number): boolean {
    if (problem !== undefined) return now - begunAt < PAUSE_MS;
    return now - begunAt < FRESH_MS && this.#isIndexed(repository);
  }

  async #read({ isReadable = () => true, ...of }: Searched, reading: Reading, signal: AbortSignal): Promise<void> {
    const { sources, retrieval, runtime } = this.#parts;
    const late = (problem: string) => new MeshError('git-failed', { what: 'fetch', problem });
    try {
      const files = await endedBy((ended) => sources.files(of, ended), { ms: READING_MS, signal, late }, runtime);
      const { read, kept } = await retrieval.update(
        of.repository,
        files.filter(({ path }) => isReadable(path)),
      );
      this.#whole.add(of.repository);
      runtime.log.info({ repository: of.repository, read, kept }, 'repository indexed');
    } catch (error) {
      reading.problem = messageOf(error);
      runtime.log.warn({ repository: of.repository, problem: reading.problem }, 'repository not indexed');
    } finally {
      reading.isOver = true;
    }
  }

  /** Indexes are evicted when others are used more recently. */
  #isIndexed(repository: string): boolean {
    return this.#whole.has(repository) && this.#parts.retrieval.has(repository);
  }
}
