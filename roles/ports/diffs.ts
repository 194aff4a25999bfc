import type { ChangedFile, CommitRange, ForgeCommit, Listed } from './forge.ts';

/**
 * Compares commits without a forge's API, which cuts large diffs. Methods throw `MeshError` `git-failed`, or
 * `workspace-full` at a limit of disk or time.
 */
export interface Diffs {
  /** Returns where two commits parted, and the commits that only `head` has, oldest first. */
  history(of: CommitRange & { readonly repository: string }, signal: AbortSignal): Promise<History>;
  /** Returns what changed from `base` itself to `head`. */
  files(of: DiffRequest, signal: AbortSignal): Promise<Listed<ChangedFile>>;
}

export interface History {
  readonly mergeBase: string;
  readonly commits: Listed<ForgeCommit>;
}

export interface DiffRequest extends CommitRange {
  readonly repository: string;
  /** A changed file that is not wanted is listed as omitted, with no lines counted. */
  readonly isWanted: (file: Pick<ChangedFile, 'path' | 'previousPath'>) => boolean;
}
