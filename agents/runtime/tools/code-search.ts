import { runWithTimeout, withTimeout } from '#lib/timeout.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { Retrieval, SearchHit } from '#roles/ports/code/retrieval.ts';
import type { SourceRef, Sources } from '#roles/ports/code/sources.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { maskKeys } from '#roles/text/secrets/mask-keys.ts';
import type { CodeSearch, SearchQuery, SearchTarget } from '../../context/task/code-search.ts';
import type { ToolRefusal } from '../../context/task/tool-refusal.ts';

export interface CodeSearchParts {
  readonly sources: Sources;
  readonly retrieval: Retrieval;
  readonly runtime: Pick<Runtime, 'monotonic' | 'after' | 'log'>;
}

/** Longest time that an agent waits for one search; it continues without a result. */
const SEARCH_TIMEOUT_MS = 20_000;
/** Limit for reading a repository of any size. */
const INDEXING_TIMEOUT_MS = 10 * 60_000;
/** An older index is updated before it is searched. */
const INDEX_TTL_MS = 5 * 60_000;
/** Pause after a failure before the repository is read again. */
const RETRY_DELAY_MS = 60_000;
const STILL_INDEXING: ToolRefusal = {
  refusal: 'This repository is still being indexed. Continue without the search, or retry later.',
};

/** One pass over a repository's files, finished or running. */
interface IndexingRun {
  readonly startedAt: number;
  isFinished: boolean;
  problem?: string;
  /** Never rejects. */
  ended: Promise<void>;
}

/** Searches repositories on demand: the first query builds an index, later ones update it. */
export class IndexedCodeSearch implements CodeSearch {
  readonly #parts: CodeSearchParts;
  /** Latest indexing run per repository. */
  readonly #runs = new Map<string, IndexingRun>();

  constructor(parts: CodeSearchParts) {
    this.#parts = parts;
  }

  /** @param signal also ends the indexing; an agent's signal is aborted when its task is stopped */
  async search(
    target: SearchTarget,
    question: SearchQuery,
    signal: AbortSignal,
  ): Promise<readonly SearchHit[] | ToolRefusal> {
    const run = this.#ensureIndexing(target, signal);
    const hits = run.ended.then(() => this.#query(target, question, run));
    return withTimeout(this.#parts.runtime, SEARCH_TIMEOUT_MS, hits, () => STILL_INDEXING);
  }

  async #query({ repository }: SourceRef, { query, limit }: SearchQuery, { problem }: IndexingRun) {
    const { retrieval } = this.#parts;
    // An outdated index is better than none.
    if (retrieval.has(repository)) return retrieval.search(repository, query, limit);
    // Another index has taken its room already. The next search builds it again.
    if (problem === undefined) return STILL_INDEXING;
    return { refusal: `The code of this repository cannot be searched here: ${problem}.`, isUnreadable: true };
  }

  /** Returns the latest indexing run if it is recent enough, otherwise starts another. */
  #ensureIndexing(target: SearchTarget, signal: AbortSignal): IndexingRun {
    const now = this.#parts.runtime.monotonic();
    const last = this.#runs.get(target.repository);
    if (last !== undefined && (!last.isFinished || this.#isReusable(last, target.repository, now))) return last;
    const run: IndexingRun = { startedAt: now, isFinished: false, ended: Promise.resolve() };
    run.ended = this.#index(target, run, signal);
    this.#runs.set(target.repository, run);
    return run;
  }

  #isReusable({ startedAt, problem }: IndexingRun, repository: string, now: number): boolean {
    if (problem !== undefined) return now - startedAt < RETRY_DELAY_MS;
    return now - startedAt < INDEX_TTL_MS && this.#parts.retrieval.has(repository);
  }

  async #index({ isReadable, ...target }: SearchTarget, run: IndexingRun, signal: AbortSignal): Promise<void> {
    const { sources, retrieval, runtime } = this.#parts;
    const late = (problem: string) => new MeshError('git-failed', { what: 'fetch', problem });
    try {
      const files = await runWithTimeout(
        (fetchSignal) => sources.files(target, fetchSignal),
        { ms: INDEXING_TIMEOUT_MS, signal, late },
        runtime,
      );
      const { read, kept } = await retrieval.update(
        target.repository,
        // Also the keys of a file that the repository names: the index outlives its settings.
        files
          .filter(({ path }) => isReadable(path))
          .map((file) => ({ ...file, read: async () => maskKeys(file.path, await file.read()) })),
      );
      runtime.log.info({ repository: target.repository, read, kept }, 'repository indexed');
    } catch (error) {
      run.problem = errorMessage(error);
      runtime.log.warn(
        { repository: target.repository, problem: run.problem },
        'cannot index a repository for code search; will retry on a later search',
      );
    } finally {
      run.isFinished = true;
    }
  }
}
