import type { IndexedFile } from './retrieval.ts';

/** Current files of repositories, to read and search. Nothing in them is trusted. */
export interface Sources {
  /**
   * Returns the files at the tip of a branch. Files that were read before are not fetched again.
   * @throws MeshError `git-failed`, `workspace-full`
   */
  files(source: SourceRef, signal: AbortSignal): Promise<readonly IndexedFile[]>;
}

export interface SourceRef {
  /** `owner/name`. */
  readonly repository: string;
  /** Default: the repository's default branch. */
  readonly branch?: string;
}
