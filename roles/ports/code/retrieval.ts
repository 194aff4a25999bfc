/** Finds the parts of a repository that are relevant to a text. */
export interface Retrieval {
  /**
   * Updates the index of a repository to `files`. Only changed files are read and split again.
   * @param index name of the index, such as `owner/name`
   */
  update(index: string, files: readonly IndexedFile[]): Promise<IndexUpdate>;
  /**
   * True if the index can be searched. It lives in memory, and is dropped when it is idle or others need its room.
   */
  has(index: string): boolean;
  /**
   * Returns the best hits first. Rejects unless `has` is true at the call.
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
  /** Paths of the files that no search finds. */
  readonly leftOut: readonly string[];
}

export interface SearchHit {
  readonly path: string;
  /** The best matching parts of the file: whole functions, classes or sections. */
  readonly snippets: readonly Snippet[];
}

export interface Snippet {
  /** First and last line, from 1. */
  readonly from: number;
  readonly to: number;
  readonly text: string;
}
