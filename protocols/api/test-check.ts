/** The result of `mindmesh review --check-tests`. */
export interface TestCheckView {
  /** `inconclusive`: no test ran and passed, or the settings have a mistake. Only `not-run` prevents proofs. */
  readonly result: 'works' | 'inconclusive' | 'not-run';
  /** The cause, and the setting that fixes it. Empty if the test works. */
  readonly reason: string;
  /** The source file, relative to the repository. */
  readonly file: string;
  /** Absent if nothing ran. */
  readonly test?: CheckedTest;
  /** As the runtime prints its version in the sandbox. */
  readonly runtime?: string;
  readonly notes: readonly string[];
  readonly durationMs: number;
}

interface CheckedTest {
  readonly path: string;
  /** Absent if the whole file ran. */
  readonly name?: string;
  readonly command: string;
  /** Where the command ran, relative to the repository. Empty for its root. */
  readonly directory: string;
  /** False if the command runs as configured, which may leave out the file. */
  readonly isNarrowed: boolean;
  readonly counts?: { readonly passed: number; readonly failed: number; readonly skipped: number };
  /** The end of the output. */
  readonly output: string;
}
