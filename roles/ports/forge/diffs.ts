import type { ChangedFile, CommitRange, ForgeCommit, Listing } from './forge.ts';

/**
 * Compares commits without a forge's API, which truncates large diffs. Methods throw `MeshError` `git-failed`, or
 * `workspace-full` at the disk limit.
 */
export interface Diffs {
  /** Returns the merge base of two commits, and the commits that only `head` has, oldest first. */
  history(range: CommitRange & { readonly repository: string }, signal: AbortSignal): Promise<CommitHistory>;
  /** Returns what changed from `base` itself to `head`. */
  files(request: DiffRequest, signal: AbortSignal): Promise<Listing<ChangedFile>>;
}

export interface CommitHistory {
  readonly mergeBase: string;
  readonly commits: Listing<ForgeCommit>;
}

export interface DiffRequest extends CommitRange {
  readonly repository: string;
  /** A changed file that is not wanted is listed as omitted, with no lines counted. */
  readonly isWanted: (file: Pick<ChangedFile, 'path' | 'previousPath' | 'mode'>) => boolean;
}
