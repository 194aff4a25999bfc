import type { Revision } from '../../../roles/ports/code/git-reader.ts';
import type { Git } from '../git.ts';

/** Provides a git directory that holds a commit. */
export interface GitDirectories {
  /**
   * Runs work that only reads. The directory stays until the work has ended.
   * @throws MeshError `git-failed`, `workspace-full`
   */
  use<T>(request: CommitRequest, signal: AbortSignal, work: (commit: LocalCommit) => Promise<T>): Promise<T>;
}

export interface CommitRequest extends Revision {
  /** Asks for earlier commits too. The history may still be shallow. */
  readonly wantsHistory?: boolean;
  /** Waits for a fetch however long it takes, as only work in the background can. */
  readonly isPatient?: boolean;
}

export interface LocalCommit {
  readonly git: Git;
  readonly sha: string;
}
