import { withTimeout } from '../lib/timeout.ts';
import type { CheckView } from '../protocols/api/doctor.ts';
import { asMeshError, MeshError } from '../protocols/errors.ts';
import type { Runtime } from '../roles/ports/runtime.ts';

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

const CHECK_TIMEOUT_MS = 20_000;

/** Runs all checks concurrently. */
export function runDoctorChecks(checks: readonly DoctorCheck[], runtime: Pick<Runtime, 'after'>): Promise<CheckView[]> {
  return Promise.all(checks.map((check) => runCheck(check, runtime)));
}

async function runCheck({ name, run, isWarning }: DoctorCheck, runtime: Pick<Runtime, 'after'>): Promise<CheckView> {
  const onTimeout = () => {
    const fix = 'Check the service and the network to it, or for a local check the volume of node.dataDir.';
    throw new CheckFailure(`timed out after ${CHECK_TIMEOUT_MS / 1_000} s`, fix);
  };
  try {
    return { name, state: 'ok', about: await withTimeout(runtime, CHECK_TIMEOUT_MS, run(), onTimeout) };
  } catch (error) {
    const { message, fix } = error instanceof CheckFailure || error instanceof MeshError ? error : asMeshError(error);
    const failure = error instanceof CheckFailure ? error : undefined;
    const state = isWarning || failure?.isWarning ? 'warning' : 'error';
    return { name, state, about: message, fix, code: failure?.code };
  }
}
