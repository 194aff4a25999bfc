import type { DiffRequest, Diffs, History } from '../../../roles/ports/diffs.ts';
import type { ChangedFile, CommitRange, Listed } from '../../../roles/ports/forge.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import type { Credentials } from '../git-workspaces.ts';
import { checkedRepository, checkedSha } from '../refs.ts';
import { type ChangeBounds, changesIn } from './changes.ts';
import { historyIn } from './history.ts';
import { inScratchClone, type ScratchClone } from './scratch-clone.ts';

export interface GitDiffsOptions {
  /** Folder of the clone, readable only by this user. What an earlier process left there is deleted. */
  readonly dir: string;
  /** Git server of the forge, e.g. `https://github.com`. */
  readonly baseUrl: string;
  readonly bounds?: Partial<DiffBounds>;
}

export interface GitDiffsParts {
  readonly credentials: Credentials;
  readonly clock: Pick<Runtime, 'after'>;
}

interface DiffBounds extends ChangeBounds {
  /** Size of what one clone fetches. */
  readonly diskBytes: number;
  /** Lifetime of one clone. */
  readonly timeMs: number;
}

const BOUNDS: DiffBounds = {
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
  #turn: Promise<unknown> = Promise.resolve();

  constructor(options: GitDiffsOptions, parts: GitDiffsParts) {
    this.#options = options;
    this.#bounds = { ...BOUNDS, ...options.bounds };
    this.#parts = parts;
  }

  history(of: CommitRange & { readonly repository: string }, signal: AbortSignal): Promise<History> {
    return this.#inClone(of, signal, (clone) => historyIn(clone, of));
  }

  files(of: DiffRequest, signal: AbortSignal): Promise<Listed<ChangedFile>> {
    return this.#inClone(of, signal, (clone) => changesIn(clone, of, this.#bounds));
  }

  async #inClone<T>(
    { repository, base, head }: CommitRange & { readonly repository: string },
    signal: AbortSignal,
    work: (clone: ScratchClone) => Promise<T>,
  ): Promise<T> {
    const { dir, baseUrl } = this.#options;
    const { diskBytes, timeMs } = this.#bounds;
    const url = `${baseUrl.replace(/\/$/, '')}/${checkedRepository(repository)}.git`;
    for (const sha of [base, head]) checkedSha(sha, 'diff');
    const done = this.#turn.then(async () => {
      signal.throwIfAborted();
      const login = await this.#parts.credentials(repository, signal);
      const options = { dir, repository, url, credential: login && { ...login, url }, diskBytes, timeMs };
      return inScratchClone(options, this.#parts.clock, signal, work);
    });
    this.#turn = Promise.allSettled([done]).then(() => undefined);
    return done;
  }
}
