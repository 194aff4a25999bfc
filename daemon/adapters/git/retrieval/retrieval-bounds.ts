/** Limits of the indexes. Files that do not fit are reported by the update, never dropped silently. */
export interface RetrievalBounds {
  /** Number of files in a repository. */
  readonly files: number;
  /** Size of one file. Larger files are data, or generated without a marker. */
  readonly fileBytes: number;
  /** Estimated memory of all indexes together. The least recently used one is dropped, and built again when needed. */
  readonly memoryBytes: number;
  /** An index is also dropped after this time without a search. */
  readonly idleMs: number;
}

export const DEFAULT_BOUNDS: RetrievalBounds = {
  files: 20_000,
  fileBytes: 262_144,
  // Leaves room for a review of the largest diff in a Pod of 512 MiB.
  memoryBytes: 96 * 2 ** 20,
  idleMs: 60 * 60_000,
};

/**
 * Drops other indexes until the index that is being updated can grow by this much.
 * @returns false if it would exceed the bound by itself
 */
export type MakeRoom = (moreBytes: number) => boolean;
