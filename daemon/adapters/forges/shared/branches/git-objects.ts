import type { CommittedFile } from '#protocols/effects/effect-bodies.ts';
import type { Clone } from '#roles/ports/forge/clones.ts';

/** A tree entry to write: with its content, with the sha of an existing object, or with null to delete the file. */
export interface TreeEntry {
  readonly path: string;
  readonly mode: string;
  readonly type: string;
  readonly content?: string;
  readonly sha?: string | null;
}

export interface NewCommit {
  readonly message: string;
  readonly tree: string;
  readonly parents: readonly string[];
  readonly author?: { readonly name: string; readonly email: string; readonly date: string };
}

interface ObjectRef {
  readonly sha: string;
}

export interface ListedCommit extends ObjectRef {
  readonly commit: { readonly message: string; readonly tree: ObjectRef };
  readonly parents: readonly ObjectRef[];
}

/** The objects and branches of one repository. A rejected branch update throws `refused` or `forbidden`. */
export interface GitObjects {
  /** Returns the sha of the tree of a commit with these changes. */
  writeTree(parent: string, entries: readonly TreeEntry[]): Promise<string>;
  writeCommit(
    commit: NewCommit,
  ): Promise<ObjectRef & { readonly author: { readonly name: string; readonly email: string } }>;
  /** Lists the commits in `base..tip`, oldest first. */
  listCommitsSince(base: string, tip: string): Promise<readonly ListedCommit[]>;
  /** Returns the sha of a branch's tip, or undefined if the branch does not exist. */
  tip(branch: string): Promise<string | undefined>;
  isAncestor(sha: string, tip: string): Promise<boolean>;
  createBranch(branch: string, sha: string): Promise<void>;
  /** Fast-forwards a branch whose tip is `from`. */
  moveBranch(branch: string, sha: string, from: string): Promise<void>;
  withClone<T>(work: (clone: Clone) => Promise<T>): Promise<T>;
}

export function toTreeEntry({ path, text, executable = false }: CommittedFile): TreeEntry {
  const entry = { path, mode: executable ? '100755' : '100644', type: 'blob' };
  return text === null ? { ...entry, sha: null } : { ...entry, content: text };
}
