import type { FileMode } from '#protocols/repositories/file-mode.ts';

export interface Tree {
  /** By path, without directories. */
  readonly entries: ReadonlyMap<string, { readonly hash?: string; readonly mode?: FileMode }>;
  readonly cut: boolean;
}

/** Lists the files of commits from a node's clones, which is cheaper than a forge's API. */
export interface ClonedTrees {
  /**
   * Fetches the commit if necessary. Returns undefined if the repository has no clone, if the fetch fails, and for a
   * branch, which may have moved since it was fetched.
   */
  tree(at: { readonly repository: string; readonly ref: string }, signal: AbortSignal): Promise<Tree | undefined>;
}
