import { withTimeout } from '#lib/timeout.ts';
import type { CheckView } from '#protocols/api/doctor.ts';
import { asMeshError, errorMessage } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';

type Timers = Pick<Runtime, 'after'>;

/** A check of something that a node depends on. */
export interface DoctorCheck {
  readonly name: string;
  /** Resolves to a description of the healthy state. @throws CheckFailure or MeshError */
  readonly run: () => Promise<string>;
  /** Any failure, including a timeout, is only a warning. */
  readonly isWarning?: boolean;
}

/** A problem that a check found, with its fix. */
export class CheckFailure extends Error {
  readonly fix: string;
  /** The node works despite the problem. */
  readonly isWarning: boolean;
  readonly code: CheckView['code'];

  constructor(problem: string, fix: string, { isWarning = false, code }: { isWarning?: boolean; code?: string } = {}) {
    super(problem);
    this.fix = fix;
    this.isWarning = isWarning;
    this.code = code;
  }
}

/** Fails a check with one row for each failure, if there is any. */
export function assertNoFailures(failures: readonly unknown[]): void {
  if (failures.length > 0) throw new AggregateError(failures, failures.map(errorMessage).join('; '));
}

export const CHECK_TIMEOUT_MS = 20_000;

/** Runs all checks concurrently. */
export async function runDoctorChecks(checks: readonly DoctorCheck[], runtime: Timers): Promise<CheckView[]> {
  return (await Promise.all(checks.map((check) => runCheck(check, runtime)))).flat();
}

async function runCheck({ name, run, isWarning }: DoctorCheck, runtime: Timers): Promise<CheckView[]> {
  const onTimeout = () => {
    const fix = 'Check the service and the network to it, or for a local check the volume of node.dataDir.';
    throw new CheckFailure(`timed out after ${CHECK_TIMEOUT_MS / 1_000} s`, fix);
  };
  try {
    return [{ name, state: 'ok', about: await withTimeout(runtime, CHECK_TIMEOUT_MS, run(), onTimeout) }];
  } catch (thrown) {
    return (thrown instanceof AggregateError ? thrown.errors : [thrown]).map((error: unknown) => {
      const failure = error instanceof CheckFailure ? error : undefined;
      const { message, fix } = failure ?? asMeshError(error);
      const state = isWarning || failure?.isWarning ? 'warning' : 'error';
      return { name, state, about: message, fix, code: failure?.code };
    });
  }
}
