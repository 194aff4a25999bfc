export interface WorkspaceBounds {
  /** Number of files in a repository. */
  readonly files: number;
  /** Total size of these files. */
  readonly treeBytes: number;
  /** Size of one file that is read or written. */
  readonly fileBytes: number;
}

export const DEFAULT_WORKSPACE_BOUNDS: WorkspaceBounds = {
  files: 50_000,
  treeBytes: 512 * 2 ** 20,
  fileBytes: 2 * 2 ** 20,
};
