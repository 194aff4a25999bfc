import type { Git } from '../git.ts';

/** Provides what a commit refers to but does not contain: a local checkout, or the configured forge. */
export interface Origin {
  /**
   * Checks out a submodule's commit into an empty repository, and returns its origin.
   * @throws MeshError `git-failed`, `workspace-full`
   */
  checkOutSubmodule(submodule: Submodule, target: SubmoduleTarget, signal: AbortSignal): Promise<Origin | Skipped>;
  /** Returns the available objects by `oid`. Their content is not verified. */
  locateLfsObjects(objects: readonly LfsObject[], signal: AbortSignal): Promise<ReadonlyMap<string, OpenLfsObject>>;
  /** What to do about a missing LFS object, as a sentence. */
  readonly lfsFix: string;
  /** Returns the tags as `git show-ref` or `git ls-remote` prints them. @throws MeshError `git-failed` */
  listTags(signal: AbortSignal): Promise<string>;
  /** Returns a commit and its ancestors, newest first. @throws MeshError `git-failed`, `workspace-full` */
  listAncestors(sha: string, limit: number, signal: AbortSignal): Promise<readonly string[]>;
}

export interface Submodule {
  /** Relative to the repository that contains it. */
  readonly path: string;
  readonly sha: string;
  /** From `.gitmodules`; empty if it has none. */
  readonly url: string;
}

export interface SubmoduleTarget {
  readonly git: Git;
  readonly gitDir: string;
}

export interface Skipped {
  /** The cause as a clause, then the fix. */
  readonly skipped: string;
}

export interface LfsObject {
  /** SHA-256 of the content. */
  readonly oid: string;
  readonly size: number;
}

export type OpenLfsObject = () => Promise<AsyncIterable<Uint8Array>>;
