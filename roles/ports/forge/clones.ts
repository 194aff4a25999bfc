/** Short-lived clones, for operations that a forge's API does not support. */
export interface Clones {
  /**
   * Runs work in an empty clone whose `origin` is the repository, and deletes that afterwards.
   * @throws MeshError `git-failed`, also at the time limit, or `workspace-full` at the disk limit
   */
  withClone<T>(repository: string, signal: AbortSignal, work: (clone: Clone) => Promise<T>): Promise<T>;
}

export interface Clone {
  /** Runs git and returns its output. */
  run(args: readonly [string, ...string[]], input?: string): Promise<string>;
  /** Like `run`, but returns the exit code of a command that fails. */
  attempt(args: readonly [string, ...string[]]): Promise<{ code: number; stdout: string; problem: string }>;
  /** Fetches objects by their ids, with the options given. */
  fetch(ids: readonly string[], ...options: readonly string[]): Promise<void>;
}
