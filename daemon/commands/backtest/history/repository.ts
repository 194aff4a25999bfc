import { MeshError } from '#protocols/errors.ts';
import { Git } from '../../../adapters/git/git.ts';
import type { Checkout } from '../../review/checkout/checkout.ts';
import { GIT_TIMEOUT_MS, MAX_OUTPUT_BYTES } from './limits.ts';
import { Skip } from './skip-reasons.ts';

type GitArgs = readonly [what: string, ...string[]];

/** Without these, resolving a name follows grafts, and a partial clone fetches a commit that it does not have. */
const OFFLINE_ENV = { GIT_GRAFT_FILE: '/dev/null', GIT_NO_LAZY_FETCH: '1', GIT_ALLOW_PROTOCOL: '' };

/**
 * The objects of a checkout, read through its scratch repository. That has none of the user's configuration,
 * attributes, replacements or remotes, so git runs no other program and fetches nothing.
 */
export class Repository {
  readonly isShallow: boolean;
  readonly isPartial: boolean;
  /** A directory for files that git is to read. */
  readonly scratchDir: string;
  readonly #checkout: Checkout;
  readonly #git: Git;
  readonly #signal: AbortSignal;
  #timeouts = 0;

  static async open(checkout: Checkout, signal: AbortSignal): Promise<Repository> {
    return new Repository(checkout, await checkout.isPartial(), signal);
  }

  private constructor(checkout: Checkout, isPartial: boolean, signal: AbortSignal) {
    this.isShallow = checkout.isShallow;
    this.isPartial = isPartial;
    this.scratchDir = checkout.scratch.gitDir;
    this.#checkout = checkout;
    this.#git = new Git(checkout.scratch);
    this.#signal = signal;
  }

  get timeouts(): number {
    return this.#timeouts;
  }

  /** Returns the sha of the commit that a revision names, if any. */
  async findCommit(revision: string): Promise<string | undefined> {
    const args = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${revision}^{commit}`] as const;
    const { code, stdout } = await this.#checkout.attempt(args, { env: OFFLINE_ENV });
    return code === 0 ? /^[0-9a-f]+$/.exec(stdout.toString().trim())?.[0] : undefined;
  }

  /**
   * Returns the first `maxBytes` of the output.
   * @throws Skip `timeout`, `missing-objects`
   * @throws MeshError `git-failed`
   */
  async read(args: GitArgs, maxBytes = MAX_OUTPUT_BYTES): Promise<{ text: string; isCut: boolean }> {
    const { code, output, isCut, problem } = await this.#attempt(args, maxBytes);
    if (code === 0 || isCut) return { text: output.toString(), isCut };
    if (this.isPartial) throw new Skip('missing-objects');
    const fix = `Check the repository with \`git fsck\` in ${this.#checkout.root}.`;
    throw new MeshError('git-failed', { what: args[0], problem }, { fix });
  }

  /** Returns undefined if git exits with an error. @throws Skip `timeout` */
  async query(args: GitArgs): Promise<string | undefined> {
    const { code, output } = await this.#attempt(args, MAX_OUTPUT_BYTES);
    return code === 0 ? output.toString() : undefined;
  }

  async #attempt(args: GitArgs, maxBytes: number) {
    const timeout = AbortSignal.timeout(GIT_TIMEOUT_MS);
    try {
      return await this.#git.read(args, maxBytes, { signal: AbortSignal.any([this.#signal, timeout]) });
    } catch (error) {
      this.#signal.throwIfAborted();
      if (!timeout.aborted) throw error;
      this.#timeouts += 1;
      throw new Skip('timeout');
    }
  }
}
