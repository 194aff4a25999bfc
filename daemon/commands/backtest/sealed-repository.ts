import { appendFile, mkdir, writeFile } from 'node:fs/promises';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import { Checkout, type CheckoutOptions } from '../review/checkout/checkout.ts';
import { withTemporaryDirectory } from '../review/temporary-directory.ts';

export interface SealedChange {
  /** `owner/name`, for routes and budgets. */
  readonly repository: string;
  readonly base: string;
  readonly commit: string;
}

/** A checkout with two branches, and the environment in which git finds nothing else. */
export interface SealedRepository extends Pick<CheckoutOptions, 'cwd' | 'env'> {
  readonly base: string;
  readonly head: string;
}

const BASE_BRANCH = 'main';
const HEAD_BRANCH = 'change';

/**
 * Provides a temporary repository that ends at a commit. It borrows the objects of the user's checkout, so it costs the
 * same at any size, but has none of its refs, notes, logs, files or settings. No commit points to a later one, and no
 * tool of a reviewer takes a hash.
 * @throws MeshError `git-failed`
 */
export function withSealedRepository<T>(
  change: SealedChange,
  options: Omit<CheckoutOptions, 'dir'>,
  work: (sealed: SealedRepository) => Promise<T>,
): Promise<T> {
  return withTemporaryDirectory(tmpdir(), async (dir) => {
    const checkout = await Checkout.open({ ...options, dir });
    const { gitDir, workTree } = checkout.scratch;
    const tips = { [BASE_BRANCH]: change.base, [HEAD_BRANCH]: change.commit };
    await mkdir(join(gitDir, 'refs', 'heads'), { recursive: true });
    for (const [branch, sha] of Object.entries(tips))
      await writeFile(join(gitDir, 'refs', 'heads', branch), `${sha}\n`);
    await writeFile(join(gitDir, 'HEAD'), `ref: refs/heads/${HEAD_BRANCH}\n`);
    await appendFile(join(gitDir, 'config'), `[remote "origin"]\n\turl = sealed:${change.repository}\n`);
    await writeFile(join(workTree, '.git'), `gitdir: ${gitDir}\n`);
    // Variables such as GIT_DIR would lead back to the user's repository.
    const neutral = Object.entries(options.env).filter(([name]) => !name.startsWith('GIT_'));
    const env = { ...Object.fromEntries(neutral), GIT_CONFIG_GLOBAL: devNull, GIT_CONFIG_NOSYSTEM: '1' };
    return work({ cwd: workTree, env, base: BASE_BRANCH, head: HEAD_BRANCH });
  });
}
