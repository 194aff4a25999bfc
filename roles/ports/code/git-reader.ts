import type { Listing } from '../forge/forge.ts';

/**
 * Reads commits with git. All texts are untrusted and unmasked. Methods throw `MeshError` `git-failed`, also at a time
 * limit, or `workspace-full`.
 */
export interface GitReader {
  /** Keeps a reader behind the gate, which hides files, from being used as this one (T17). */
  readonly isGated?: never;
  /** Returns the matching lines of text files, by path and line. */
  grep(query: GrepQuery, signal: AbortSignal): Promise<GrepResult>;
  /** Returns texts by path, without files that are missing, binary or too large. Earlier paths are read first. */
  readFiles(query: FilesQuery, signal: AbortSignal): Promise<ReadonlyMap<string, string>>;
  /** Returns the commits that changed a file or its lines, newest first, across renames. `cut`: older ones may exist. */
  lineHistory(query: LineHistoryQuery, signal: AbortSignal): Promise<Listing<LineCommit>>;
}

export interface Revision {
  /** `owner/name`. */
  readonly repository: string;
  /** A sha, a branch, or `HEAD`. */
  readonly ref: string;
}

export interface GrepQuery extends Revision {
  /** One line. */
  readonly pattern: string;
  /** `regex`: Perl's syntax, or the extended one of POSIX if git was built without PCRE. */
  readonly syntax: 'fixed' | 'regex';
  readonly ignoresCase?: boolean;
  /**
   * Searches files as an editor shows them: also in UTF-16, and with anchors that skip a byte order mark or a carriage
   * return. This reads all files twice.
   */
  readonly decodesText?: boolean;
  /** Git pathspecs, in which `*` also matches `/`. Default: all files. */
  readonly paths?: readonly string[];
  /** In place of `paths`: picks the files to search from the paths of all files. */
  readonly select?: (paths: readonly string[]) => readonly string[];
}

/** `cut`: there are more matches than the adapter reads, or files that it could not read. */
export interface GrepResult extends Listing<LineMatch> {
  /** The commit that `ref` resolved to. */
  readonly sha: string;
  /** Git has no PCRE, so it read the pattern as an extended regex of POSIX. */
  readonly isPosix?: boolean;
  /** `select` picked no file. */
  readonly isSelectionEmpty?: true;
  /** Texts of the searched files in UTF-16, which `readFiles` omits. */
  readonly decoded?: ReadonlyMap<string, string>;
  /**
   * Repeats the search in lines of which only parts may be seen. Returns the indexes of those that match within one
   * part, whatever is between the parts.
   */
  matchParts(lines: readonly (readonly string[])[]): Promise<readonly number[]>;
}

export interface LineMatch {
  readonly path: string;
  /** From 1. */
  readonly line: number;
  /** Without its line end. */
  readonly text: string;
}

export interface FilesQuery extends Revision {
  readonly paths: readonly string[];
}

export interface LineHistoryQuery extends Revision {
  readonly path: string;
  /** First and last line, from 1. Default: the whole file. */
  readonly lines?: { readonly from: number; readonly to: number };
  readonly limit: number;
}

export interface LineCommit {
  readonly sha: string;
  /** The author's date, as `2026-03-01`. */
  readonly date: string;
  readonly message: string;
  /** What it did to the lines of the query. Only for the newest commits, and not for merges or large files. */
  readonly change?: LineChange;
}

/** Has whole files, because a part of a file cannot be masked. */
export interface LineChange {
  /** Absent if the commit added the file. */
  readonly before?: FileVersion;
  readonly after: FileVersion;
  /** The rows of the hunks. `line` counts from 1, in `before` for a removed line, otherwise in `after`. */
  readonly rows: readonly { readonly sign: string; readonly line: number }[];
}

interface FileVersion {
  readonly path: string;
  readonly text: string;
}
