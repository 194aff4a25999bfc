import { LRUCache } from 'lru-cache';
import { SingleFlight } from '#lib/single-flight.ts';
import { parseGitMode } from '#protocols/repositories/file-mode.ts';
import type { ClonedTrees, Tree } from '#roles/ports/forge/trees.ts';
import { splitRepository } from '../../shared/rest.ts';
import type { GitHub } from '../client.ts';
import { fetchOne } from '../fetch-one.ts';
import { TreeSchema } from '../forge-shapes.ts';

const TREE = 'GET /repos/{owner}/{repo}/git/trees/{tree_sha}';
const MAX_CACHED_TREES = 32;
/** Two trees of the size at which GitHub truncates them. */
const MAX_CACHED_ENTRIES = 200_000;

/** Lists the files of commits from the clone. Without one, diffs and lists of paths share one request for each commit. */
export class GitHubTrees {
  readonly #github: GitHub;
  readonly #cloned: ClonedTrees | undefined;
  readonly #flights = new SingleFlight<Tree>();
  readonly #cache = new LRUCache<string, Tree>({
    max: MAX_CACHED_TREES,
    maxSize: MAX_CACHED_ENTRIES,
    sizeCalculation: ({ entries }) => entries.size || 1,
  });

  constructor(github: GitHub, cloned: ClonedTrees | undefined) {
    this.#cloned = cloned;
    this.#github = github;
  }

  async read(repository: string, ref: string, signal: AbortSignal): Promise<Tree> {
    if (!/^[0-9a-f]{40}$/.test(ref)) return this.#fetch(repository, ref, signal);
    const key = `${repository} ${ref}`;
    const cloned = this.#cache.has(key) ? undefined : await this.#cloned?.tree({ repository, ref }, signal);
    if (cloned !== undefined) return cloned;
    const tree =
      this.#cache.get(key) ?? (await this.#flights.run(key, (shared) => this.#fetch(repository, ref, shared), signal));
    this.#cache.set(key, tree);
    return tree;
  }

  async #fetch(repository: string, ref: string, signal: AbortSignal): Promise<Tree> {
    const query = { ...splitRepository(repository), tree_sha: ref, recursive: '1' };
    const { tree, truncated } = await fetchOne(this.#github, TREE, query, TreeSchema, signal);
    const entries = tree
      .filter(({ type }) => type !== 'tree')
      .map(({ path, sha, mode }) => [path, { hash: sha, mode: mode ? parseGitMode(mode) : 'unknown' }] as const);
    return { entries: new Map(entries), cut: truncated };
  }
}
