/** Finds the parts of a repository that are relevant to a text. */
export interface Retrieval {
  /**
   * Updates the index of a repository to `files`. Only changed files are read and split again.
   * @param index name of the index, such as `owner/name`
   */
  update(index: string, files: readonly IndexedFile[]): Promise<IndexUpdate>;
  /**
   * True if the index exists. An index lives in memory, so a caller with the files must build it again after a restart.
   */
  has(index: string): boolean;
  /**
   * Returns the best hits first; none if the repository is not indexed.
   * @param among restricts the search to files of these kinds. Absent: all files.
   */
  search(index: string, query: string, limit: number, among?: readonly FileKind[]): Promise<readonly SearchHit[]>;
}

const FILE_KINDS = ['code', 'test', 'document', 'settings'] as const;
/**
 * Kind of a file, by its path:
 * - code: source code in a programming language
 * - test: source code in the usual places and with the usual names of tests
 * - document: prose
 * - settings: JSON, YAML, TOML and similar files
 */
export type FileKind = (typeof FILE_KINDS)[number];

export interface IndexedFile {
  readonly path: string;
  /** Hash of the content: git's blob sha, or any other hash. A file with the same hash is not read again. */
  readonly hash: string;
  /** Length of the content, if known. A file that is too large is then not even read. */
  readonly bytes?: number;
  read(): Promise<string>;
}

export interface IndexUpdate {
  /** Number of files that were read. */
  readonly read: number;
  /** Number of files that were indexed already. */
  readonly kept: number;
  /** Files that no search finds, each with the reason. */
  readonly leftOut: readonly SkippedFile[];
}

export interface SkippedFile {
  readonly path: string;
  readonly why: SkipReason;
}

/**
 * Reason why a file is not in the index:
 * - binary: no text, by name or content
 * - lock: versions written by a package manager
 * - generated: marked as such by its name or its first lines
 * - vendored: third-party code
 * - minified: lines that nobody reads
 * - too-large, too-many, index-full: a limit of the index
 */
export type SkipReason =
  | 'binary'
  | 'lock'
  | 'generated'
  | 'vendored'
  | 'minified'
  | 'too-large'
  | 'too-many'
  | 'index-full';

export interface SearchHit {
  readonly path: string;
  readonly score: number;
  /** The best matching parts of the file: whole functions, classes or sections. */
  readonly snippets: readonly Snippet[];
}

export interface Snippet {
  /** First and last line, from 1. */
  readonly from: number;
  readonly to: number;
  readonly text: string;
}
