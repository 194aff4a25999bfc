/** Limits of the indexes. Files that do not fit are reported by the update, never dropped silently. */
export interface RetrievalBounds {
  /** Number of files in a repository. */
  readonly files: number;
  /** Size of one file. Larger files are data, or generated without a marker. */
  readonly fileBytes: number;
  /** UTF-16 units in all files of a repository. */
  readonly indexChars: number;
  /** Number of indexes in memory. The least recently used one is dropped, and built again when it is needed. */
  readonly repositories: number;
}

export const DEFAULT_BOUNDS: RetrievalBounds = {
  files: 20_000,
  fileBytes: 262_144,
  indexChars: 64 * 2 ** 20,
  repositories: 8,
};
