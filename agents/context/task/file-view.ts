import type { GrepQuery, GrepResult, LineCommit, LineHistoryQuery, Revision } from '#roles/ports/code/git-reader.ts';
import type { ChangedFile, Listing } from '#roles/ports/forge/forge.ts';
import type { ToolRefusal } from './tool-refusal.ts';

interface FileText {
  readonly text: string;
  /** The file is a symbolic link, and the text its target, as in a diff. The target may be excluded. */
  readonly isLink?: true;
}

/** Lines count from 1. */
export interface ShownLines {
  readonly from: number;
  readonly to: number;
  readonly of: number;
}

interface SearchResult extends GrepResult {
  /** Reads the searched version of these files. */
  readFiles(paths: readonly string[]): Promise<ReadonlyMap<string, string>>;
}

/**
 * The files that an agent sees: a commit, or the developer's working copy. It is behind the gate (T17).
 * Methods throw `MeshError`.
 */
export interface FileView {
  readonly isGated: true;
  listPaths(): Promise<Listing<string>>;
  /** Returns undefined if there is no such file. */
  read(path: string): Promise<FileText | ToolRefusal | undefined>;
  /** Returns what differs from the base of the change. */
  listChanges(): Promise<Listing<ChangedFile>>;
  grep(query: Omit<GrepQuery, keyof Revision>): Promise<SearchResult>;
  listCommits(query: Omit<LineHistoryQuery, keyof Revision>): Promise<Listing<LineCommit>>;
  /** Records that the model was shown these lines. */
  noteRead?(path: string, lines: ShownLines): void;
}
