import { createHash } from 'node:crypto';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { IndexedFile } from '../../roles/ports/retrieval.ts';
import type { SourceRef, Sources } from '../../roles/ports/sources.ts';
import { Git } from './git.ts';
import type { GitCredentialProvider } from './git-workspaces.ts';
import { toBranchRef, validateRepository } from './refs.ts';
import { checkOut, listCommitFiles } from './shallow-clone.ts';
import { DEFAULT_WORKSPACE_BOUNDS, type WorkspaceBounds } from './workspace-bounds.ts';

export interface GitSourcesOptions {
  /** Parent of the clones, readable only by this user. What an earlier process left there is deleted. */
  readonly dir: string;
  /** Git server of the forge, e.g. `https://github.com`. */
  readonly baseUrl: string;
  readonly bounds?: Partial<WorkspaceBounds>;
  /**
   * Number of clones to keep; the least recently used one is removed first. Default: 8, as many as there are indexes.
   */
  readonly clones?: number;
}

const DEFAULT_MAX_CLONES = 8;

/** Reads the files of repositories from one shallow clone each. */
export class GitSources implements Sources {
  readonly #options: GitSourcesOptions;
  readonly #credentials: GitCredentialProvider;
  /** By repository, the most recently used last. */
  readonly #clones = new Map<string, Git>();
  #cleared: Promise<void> | undefined;

  constructor(options: GitSourcesOptions, { credentials }: { readonly credentials: GitCredentialProvider }) {
    this.#options = options;
    this.#credentials = credentials;
  }

  async files(source: SourceRef, signal: AbortSignal): Promise<readonly IndexedFile[]> {
    const git = await this.#clone(source.repository, signal);
    try {
      const sha = await this.#checkOut(source, git, signal);
      const tree = join(this.#cloneDir(source.repository), 'tree');
      // No links to follow: git writes them as files (`core.symlinks`), and nothing else writes there.
      return (await listCommitFiles(sha, git)).map((file) => ({
        ...file,
        read: () => readFile(join(tree, file.path), 'utf8'),
      }));
    } catch (error) {
      // Git may have been interrupted at any point, so the next call starts with a new clone.
      this.#clones.delete(source.repository);
      throw error;
    }
  }

  async #checkOut({ repository, branch }: SourceRef, git: Git, signal: AbortSignal): Promise<string> {
    const url = `${this.#options.baseUrl.replace(/\/$/, '')}/${validateRepository(repository)}.git`;
    const ref = branch === undefined ? 'HEAD' : toBranchRef(branch);
    const login = await this.#credentials(repository, signal);
    const bounds = { ...DEFAULT_WORKSPACE_BOUNDS, ...this.#options.bounds };
    return checkOut({ repository, url, ref, credential: login && { ...login, url } }, git, bounds, signal);
  }

  /** Returns the repository's clone. Clones of an earlier process are not reused, because their state is unknown. */
  async #clone(repository: string, signal: AbortSignal): Promise<Git> {
    this.#cleared ??= rm(this.#options.dir, { recursive: true, force: true });
    await this.#cleared;
    const git = this.#clones.get(repository) ?? (await this.#create(repository, signal));
    this.#clones.delete(repository);
    this.#clones.set(repository, git);
    const [oldest] = this.#clones.keys();
    if (this.#clones.size > (this.#options.clones ?? DEFAULT_MAX_CLONES) && oldest !== undefined) {
      this.#clones.delete(oldest);
      await rm(this.#cloneDir(oldest), { recursive: true, force: true });
    }
    return git;
  }

  async #create(repository: string, signal: AbortSignal): Promise<Git> {
    const dir = this.#cloneDir(repository);
    const [home, workTree, gitDir] = [join(dir, 'home'), join(dir, 'tree'), join(dir, 'git')];
    await rm(dir, { recursive: true, force: true });
    for (const each of [home, workTree]) await mkdir(each, { recursive: true, mode: 0o700 });
    const protocol = this.#options.baseUrl.startsWith('http://') ? 'http' : 'https';
    const git = new Git({ home, gitDir, workTree, protocol });
    await git.run(['init', '--quiet'], { signal });
    return git;
  }

  #cloneDir(repository: string): string {
    return join(this.#options.dir, createHash('sha256').update(repository).digest('hex').slice(0, 32));
  }
}
