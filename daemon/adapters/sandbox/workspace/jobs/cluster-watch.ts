import type { JobSandboxes } from './job-sandboxes.ts';

interface ClusterWatchParts {
  readonly sandboxes: Pick<JobSandboxes, 'check' | 'isAdmitted'>;
  /** Gets the error of each check; undefined if a sandbox ran. */
  onResult(error: unknown): void;
}

export const RECHECK_MS = 60_000;

/**
 * Checks that sandboxes start, because a cluster may break or be repaired at any time. A cluster that works gets only
 * dry runs, so that it has no Pod without work.
 */
export class ClusterWatch {
  readonly #parts: ClusterWatchParts;
  #timer: NodeJS.Timeout | undefined;
  #needsPod = true;
  #isChecking = false;
  #isStopped = false;

  constructor(parts: ClusterWatchParts) {
    this.#parts = parts;
  }

  /** Checks with a real Pod, and then keeps watching. */
  check(): void {
    this.#needsPod = true;
    void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  async #run(): Promise<void> {
    if (this.#isChecking || this.#isStopped) return;
    const { sandboxes, onResult } = this.#parts;
    clearTimeout(this.#timer);
    this.#isChecking = true;
    if (this.#needsPod || (!(await sandboxes.isAdmitted()) && !this.#isStopped)) {
      const error = await sandboxes.check().catch((cause: unknown) => cause);
      this.#needsPod = error !== undefined;
      if (!this.#isStopped) onResult(error);
    }
    this.#isChecking = false;
    if (!this.#isStopped) this.#timer = setTimeout(() => void this.#run(), RECHECK_MS);
  }
}
