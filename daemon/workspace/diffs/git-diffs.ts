import type { CommitHistory, DiffRequest, Diffs } from '../../../roles/ports/diffs.ts';
import type { ChangedFile, CommitRange, Listing } from '../../../roles/ports/forge.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import type { GitCredentialProvider } from '../git-workspaces.ts';
import { toCloneUrl, validateSha } from '../refs.ts';
import { type ChangeBounds, computeChanges } from './changes.ts';
import { loadCommitHistory } from './history.ts';
import { type ScratchClone, withScratchClone } from './scratch-clone.ts';

export interface GitDiffsOptions {
  /** Folder of the clone, readable only by this user. What an earlier process left there is deleted. */
  readonly dir: string;
  /** Git server of the forge, e.g. `https://github.com`. */
  readonly baseUrl: string;
  readonly bounds?: Partial<DiffBounds>;
}

export interface GitDiffsParts {
  readonly credentials: GitCredentialProvider;
  readonly clock: Pick<Runtime, 'after'>;
}

interface DiffBounds extends ChangeBounds {
  /** Size of what one clone fetches. */
  readonly diskBytes: number;
  /** Lifetime of one clone. */
  readonly timeMs: number;
}

export const DEFAULT_DIFF_BOUNDS: DiffBounds = {
  files: 20_000,
  fileBytes: 8 * 2 ** 20,
  patchBytes: 16 * 2 ** 20,
  diskBytes: 256 * 2 ** 20,
  timeMs: 120_000,
};

/** Compares commits in short-lived clones that hold only what the comparison needs, one at a time. */
export class GitDiffs implements Diffs {
  readonly #options: GitDiffsOptions;
  readonly #bounds: DiffBounds;
  readonly #parts: GitDiffsParts;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(options: GitDiffsOptions, parts: GitDiffsParts) {
    this.#options = options;
    this.#bounds = { ...DEFAULT_DIFF_BOUNDS, ...options.bounds };
    this.#parts = parts;
  }

  history(request: CommitRange & { readonly repository: string }, signal: AbortSignal): Promise<CommitHistory> {
    return this.#withClone(request, signal, (clone) => loadCommitHistory(clone, request));
  }

  files(request: DiffRequest, signal: AbortSignal): Promise<Listing<ChangedFile>> {
    return this.#withClone(request, signal, (clone) => computeChanges(clone, request, this.#bounds));
  }

  async #withClone<T>(
    { repository, base, head }: CommitRange & { readonly repository: string },
    signal: AbortSignal,
    work: (clone: ScratchClone) => Promise<T>,
  ): Promise<T> {
    const { dir, baseUrl } = this.#options;
    const { diskBytes, timeMs } = this.#bounds;
    const url = toCloneUrl(baseUrl, repository);
    for (const sha of [base, head]) validateSha(sha, 'diff');
    const done = this.#queue.then(async () => {
      signal.throwIfAborted();
      const login = await this.#parts.credentials(repository, signal);
      const options = { dir, repository, url, credential: login && { ...login, url }, diskBytes, timeMs };
      return withScratchClone(options, this.#parts.clock, signal, work);
    });
    this.#queue = Promise.allSettled([done]).then(() => undefined);
    return done;
  }
}
