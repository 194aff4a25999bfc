import type { ForgeCommit, Listing } from '../forge/forge.ts';

/**
 * The commits on a repository's own branches and tags. A forge also serves those of forks and of unmerged pull requests,
 * which anybody can write. Methods throw `MeshError` `git-failed` or `workspace-full`.
 */
export interface OwnCommits {
  /**
   * Returns the full hash of each name; undefined for one that is no own commit, or is ambiguous.
   * @param names hashes of at least 7 digits, tags with or without their leading `v`, branches, or `HEAD`
   */
  resolve(repository: string, names: readonly string[], signal: AbortSignal): Promise<readonly (string | undefined)[]>;
  listTags(repository: string, signal: AbortSignal): Promise<readonly string[]>;
  /** @param range full hashes that `resolve` returned */
  between(repository: string, range: { from: string; to: string }, signal: AbortSignal): Promise<CommitDifference>;
}

/** Children come before their parents. */
export interface CommitDifference {
  /** The commits that only `to` has. */
  readonly added: Listing<LinkedCommit>;
  /** The commits that only `from` has. */
  readonly removed: Listing<LinkedCommit>;
}

/** `message` is the subject alone. */
export interface LinkedCommit extends ForgeCommit {
  readonly parents: readonly string[];
}

/** Digits of a hash in the results of tools. */
export const SHORT_HASH_CHARS = 12;
