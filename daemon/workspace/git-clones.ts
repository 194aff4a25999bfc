import type { Clone, Clones } from '../../roles/ports/clones.ts';
import { DEFAULT_DIFF_BOUNDS, type GitDiffsOptions, type GitDiffsParts } from './diffs/git-diffs.ts';
import { withScratchClone } from './diffs/scratch-clone.ts';
import { validateRepository } from './refs.ts';

/** Makes one scratch clone at a time, within the bounds of a diff. */
export class GitClones implements Clones {
  readonly #options: GitDiffsOptions;
  readonly #parts: GitDiffsParts;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(options: GitDiffsOptions, parts: GitDiffsParts) {
    this.#options = options;
    this.#parts = parts;
  }

  withClone<T>(repository: string, signal: AbortSignal, work: (clone: Clone) => Promise<T>): Promise<T> {
    const { dir, baseUrl, bounds } = this.#options;
    const done = this.#queue.then(async () => {
      const url = `${baseUrl}/${validateRepository(repository)}.git`;
      const login = await this.#parts.credentials(repository, signal);
      const options = {
        ...DEFAULT_DIFF_BOUNDS,
        ...bounds,
        dir,
        repository,
        url,
        credential: login && { ...login, url },
      };
      return withScratchClone(options, this.#parts.clock, signal, work);
    });
    this.#queue = Promise.allSettled([done]);
    return done;
  }
}
