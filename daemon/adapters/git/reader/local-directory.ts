import { join } from 'node:path';
import { Git } from '../git.ts';
import { isSha } from '../refs.ts';
import type { CommitRequest, GitDirectories, LocalCommit } from './git-directories.ts';

export interface LocalDirectoryOptions {
  /** Absolute, as `git rev-parse --absolute-git-dir` prints it. */
  readonly gitDir: string;
  /** Additional environment variables for git, such as `GIT_ALTERNATE_OBJECT_DIRECTORIES`. */
  readonly env?: Readonly<Record<string, string>>;
}

/** Serves one existing git directory for every repository. Never writes to it and never fetches. */
export class LocalDirectory implements GitDirectories {
  readonly #git: Git;

  constructor({ gitDir, env }: LocalDirectoryOptions) {
    // Without the files and the index, no `.gitattributes` can hide a file by calling it binary.
    const withoutFiles = { home: gitDir, workTree: gitDir, gitDir };
    // A partial clone would otherwise fetch missing objects.
    const offline = { GIT_ALLOW_PROTOCOL: 'none', GIT_NO_LAZY_FETCH: '1' };
    const variables = { GIT_INDEX_FILE: join(gitDir, 'no-index'), ...offline, ...env };
    this.#git = new Git({ ...withoutFiles, protocol: 'https', env: variables });
  }

  async use<T>({ ref }: CommitRequest, signal: AbortSignal, work: (commit: LocalCommit) => Promise<T>): Promise<T> {
    const git = this.#git;
    if (isSha(ref)) return work({ git, sha: ref });
    const sha = await git.run(['rev-parse', '--verify', '--end-of-options', `${ref}^{commit}`], { signal });
    return work({ git, sha: sha.trim() });
  }
}
