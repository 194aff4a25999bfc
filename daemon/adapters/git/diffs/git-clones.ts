import { KeyedMutex } from '#lib/keyed-mutex.ts';
import type { Clones } from '#roles/ports/forge/clones.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { GitCredentialProvider } from '../origin/forge-origin.ts';
import { toCloneUrl } from '../refs.ts';
import { type ScratchClone, withScratchClone } from './scratch-clone.ts';

export interface GitClonesOptions {
  /** Directory of the clone, readable only by this user. Leftovers of an earlier process are deleted. */
  readonly dir: string;
  /** Git server of the forge, e.g. `https://github.com`. */
  readonly baseUrl: string;
  readonly bounds?: Partial<CloneBounds>;
}

export interface GitClonesParts {
  readonly credentials: GitCredentialProvider;
  readonly clock: Pick<Runtime, 'after'>;
}

export interface CloneBounds {
  /** Maximum size that one clone may fetch. */
  readonly diskBytes: number;
  /** Lifetime of one clone. */
  readonly timeMs: number;
}

export const DEFAULT_BOUNDS: CloneBounds = { diskBytes: 256 * 2 ** 20, timeMs: 120_000 };

/** Creates one scratch clone at a time. */
export class GitClones implements Clones {
  readonly #options: GitClonesOptions;
  readonly #parts: GitClonesParts;
  readonly #mutex = new KeyedMutex();

  constructor(options: GitClonesOptions, parts: GitClonesParts) {
    this.#options = options;
    this.#parts = parts;
  }

  async withClone<T>(repository: string, signal: AbortSignal, work: (clone: ScratchClone) => Promise<T>): Promise<T> {
    const { dir, baseUrl, bounds } = this.#options;
    const { diskBytes, timeMs } = { ...DEFAULT_BOUNDS, ...bounds };
    const url = toCloneUrl(baseUrl, repository);
    return this.#mutex.run(dir, async () => {
      signal.throwIfAborted();
      const login = await this.#parts.credentials(repository, signal);
      const options = { dir, repository, url, credential: login && { ...login, url }, diskBytes, timeMs };
      return withScratchClone(options, this.#parts.clock, signal, work);
    });
  }
}
