import type { CheckView } from '../../protocols/api/doctor.ts';
import { asMeshError, MeshError } from '../../protocols/errors.ts';
import type { Runtime } from '../ports/runtime.ts';

/** Something that a node depends on. */
export interface Check {
  readonly name: string;
  /** Resolves to what is well. @throws Ailment or MeshError */
  readonly look: () => Promise<string>;
  /** Whatever goes wrong, also a timeout, is only a warning. */
  readonly isMild?: boolean;
}

/** A problem that a check found, with its remedy. */
export class Ailment extends Error {
  readonly fix: string;
  /** The node works all the same. */
  readonly isMild: boolean;

  constructor(problem: string, fix: string, { isMild = false } = {}) {
    super(problem);
    this.fix = fix;
    this.isMild = isMild;
  }
}

/** Longest time for one check. */
const CHECK_MS = 20_000;

/** Tries everything at once. */
export function examine(checks: readonly Check[], runtime: Pick<Runtime, 'after'>): Promise<CheckView[]> {
  return Promise.all(checks.map((check) => resultOf(check, runtime)));
}

async function resultOf({ name, look, isMild }: Check, runtime: Pick<Runtime, 'after'>): Promise<CheckView> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const cancel = runtime.after(CHECK_MS, () => {
    const fix = 'Check the network between this node and the service.';
    reject(new Ailment(`timed out after ${CHECK_MS / 1_000} s`, fix));
  });
  try {
    return { name, state: 'ok', about: await Promise.race([look(), late]) };
  } catch (error) {
    const { message, fix } = error instanceof Ailment || error instanceof MeshError ? error : asMeshError(error);
    const state = isMild || (error instanceof Ailment && error.isMild) ? 'warning' : 'error';
    return { name, state, about: message, fix };
  } finally {
    cancel();
  }
}
