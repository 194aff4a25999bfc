import type { Revision } from '#roles/ports/code/git-reader.ts';
import type { Git } from '../git.ts';
import type { TreeFile } from '../shallow-clone.ts';

/** Provides a git directory that holds a commit. */
export interface GitDirectories {
  /**
   * Runs read-only work. The directory is kept until the work has finished.
   * @throws MeshError `git-failed`, `workspace-full`
   */
  use<T>(request: CommitRequest, signal: AbortSignal, work: (commit: LocalCommit) => Promise<T>): Promise<T>;
}

export interface CommitRequest extends Revision {
  /** Asks for earlier commits too. The history may still be shallow. */
  readonly wantsHistory?: boolean;
  /** Waits for the fetch without a timeout. Only for background work. */
  readonly isPatient?: boolean;
}

export interface LocalCommit {
  readonly git: Git;
  readonly sha: string;
  /** All its files, if they have been listed already. Starting git takes a node longer than most reads. */
  readonly files?: readonly TreeFile[];
}
