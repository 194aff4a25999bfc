import { createReadStream, existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Git } from '../git.ts';
import { checkOutLocally } from '../shallow-clone.ts';
import type { WorkspaceBounds } from '../workspace-bounds.ts';
import type { LfsObject, OpenLfsObject, Origin, Skipped, Submodule, SubmoduleTarget } from './origin.ts';

export interface LocalCheckout {
  readonly root: string;
  /** Default: `.git` in `root`. */
  readonly gitDir?: string;
  /** A git object directory that has the commits. Default: the checkout's. */
  readonly objectsDir?: string;
}

const DEFAULT_BRANCHES = ['refs/remotes/origin/HEAD', 'refs/heads/main', 'refs/heads/master'];
const SUBMODULE_FIX = 'Run `git submodule update --init --recursive`.';

/** Reads from a user's checkout. Writes nothing there, and contacts no server. */
export class CheckoutOrigin implements Origin {
  readonly lfsFix = 'Run `git lfs pull`.';
  readonly #root: string;
  readonly #home: string;
  readonly #bounds: WorkspaceBounds;
  readonly #git: Git;

  constructor({ root, gitDir = join(root, '.git'), objectsDir }: LocalCheckout, home: string, bounds: WorkspaceBounds) {
    this.#root = root;
    this.#home = home;
    this.#bounds = bounds;
    // A partial clone would fetch the objects that it is missing.
    const env = { GIT_ALLOW_PROTOCOL: 'none', ...(objectsDir && { GIT_OBJECT_DIRECTORY: objectsDir }) };
    this.#git = new Git({ home, gitDir, workTree: root, protocol: 'https', env });
  }

  async checkOutSubmodule(
    { path, sha }: Submodule,
    target: SubmoduleTarget,
    signal: AbortSignal,
  ): Promise<Origin | Skipped> {
    const root = join(this.#root, path);
    if (!existsSync(join(root, '.git'))) return { skipped: `it is not initialised in the checkout. ${SUBMODULE_FIX}` };
    const origin = new CheckoutOrigin({ root }, this.#home, this.#bounds);
    if ((await origin.#git.attempt(['cat-file', '-e', `${sha}^{commit}`], { signal })).code !== 0)
      return { skipped: `the checkout does not have its commit ${sha.slice(0, 7)}. ${SUBMODULE_FIX}` };
    const objectsDir = join(await origin.#findCommonDir(), 'objects');
    await checkOutLocally({ repository: path, objectsDir, sha }, target, this.#bounds, signal);
    return origin;
  }

  async locateLfsObjects(objects: readonly LfsObject[]): Promise<ReadonlyMap<string, OpenLfsObject>> {
    const storage = (await this.#git.attempt(['config', 'lfs.storage'])).stdout.trim() || 'lfs';
    const dir = resolve(await this.#findCommonDir(), storage, 'objects');
    const located = new Map<string, OpenLfsObject>();
    for (const { oid } of objects) {
      const file = join(dir, oid.slice(0, 2), oid.slice(2, 4), oid);
      if (existsSync(file)) located.set(oid, async () => createReadStream(file));
    }
    return located;
  }

  async listTags(signal: AbortSignal): Promise<string> {
    // Exits with 1 if there is no tag.
    return (await this.#git.attempt(['show-ref', '--tags', '--dereference'], { signal })).stdout;
  }

  async listAncestors(sha: string, limit: number, signal: AbortSignal): Promise<readonly string[]> {
    return (await this.#git.run(['rev-list', `--max-count=${limit}`, sha], { signal })).split('\n');
  }

  /**
   * Returns a name for the history that a commit belongs to: the empty string for the default branch, else the branch
   * `ref`, else the commit itself.
   */
  async nameHistory(
    { ref, sha }: { readonly ref: string; readonly sha: string },
    signal: AbortSignal,
  ): Promise<string> {
    const patterns = [...DEFAULT_BRANCHES, `refs/heads/${ref}`, `refs/remotes/*/${ref}`];
    const list = ['--format=%(refname)', `--contains=${sha}`, ...patterns];
    const names = (await this.#git.attempt(['for-each-ref', ...list], { signal })).stdout.split('\n').slice(0, -1);
    if (names.some((name) => DEFAULT_BRANCHES.includes(name))) return '';
    return names.length > 0 ? ref : sha;
  }

  /** Returns the git directory that all linked worktrees share. */
  async #findCommonDir(): Promise<string> {
    return resolve(this.#root, (await this.#git.run(['rev-parse', '--git-common-dir'])).trim());
  }
}
