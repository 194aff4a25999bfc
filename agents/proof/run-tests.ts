import { shutdownError } from '#roles/policy/failure.ts';
import { runSuite, type SuiteRun, writeFiles } from '../develop/developer/workbench.ts';
import type { TestSuite } from '../repository/testing/suite.ts';
import { SandboxUnavailableError } from '../repository/testing/unavailable.ts';
import type { CheckoutStep } from './checkout.ts';
import type { Overlay } from './versions.ts';

/**
 * Runs a command on the head with these files. By default, it may take all remaining time.
 * @throws SandboxUnavailableError
 */
export type RunTests = (command: TestSuite, files: Overlay, maxMs?: number) => Promise<SuiteRun>;

const KEEP_BYTES = 262_144;

/** @param deadline wall-clock milliseconds */
export function createTestRunner(deadline: number, { task, parts }: CheckoutStep): RunTests {
  const { runtime, workspace } = parts;
  return async (command, files, maxMs = Number.POSITIVE_INFINITY) => {
    await writeFiles(files, workspace);
    const limits = {
      timeoutMs: Math.max(1, Math.floor(Math.min(maxMs, deadline - runtime.wall()))),
      keepBytes: KEEP_BYTES,
    };
    const outcome = await runSuite(command, { limits, signal: task.signal }, parts);
    // The command was killed by a shutdown, and runs again when the task continues.
    if (task.signal.aborted) throw shutdownError();
    if (outcome.report.unavailable !== undefined) throw new SandboxUnavailableError(outcome.report.unavailable);
    return outcome;
  };
}
