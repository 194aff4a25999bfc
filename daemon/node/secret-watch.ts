import { asMeshError, type MeshError } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Secret } from './config/secret.ts';

export interface SecretWatchParts {
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
  /** Masks a new value, before anything uses it. */
  readonly learn: (value: string) => void;
  /** Called when at least one value is new. */
  readonly changed?: () => void;
}

/** Interval of the check for changed secrets. A file is read only if it may have changed. */
const POLL_MS = 5_000;

/** Checks the files of secrets every five seconds, so that a changed one is used without a restart. */
export class SecretWatch {
  readonly #secrets: readonly Secret[];
  readonly #parts: SecretWatchParts;
  /** The problems that the last check found. */
  #problems: ReadonlyMap<Secret, SecretProblem> = new Map();
  #cancel: () => void = () => {};
  #isStopped = false;

  constructor(secrets: readonly Secret[], parts: SecretWatchParts) {
    this.#secrets = secrets;
    this.#parts = parts;
  }

  start(): void {
    this.#cancel = this.#parts.runtime.after(POLL_MS, () => void this.#checkAndContinue(), 'poll');
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  async #checkAndContinue(): Promise<void> {
    await this.#check();
    if (!this.#isStopped) this.start();
  }

  async #check(): Promise<void> {
    const { runtime, learn, changed } = this.#parts;
    const problems = new Map<Secret, SecretProblem>();
    let isAnyNew = false;
    for (const secret of this.#secrets) {
      try {
        if (!(await secret.renew(learn))) continue;
        isAnyNew = true;
        runtime.log.info({ file: secret.origin }, 'a secret has changed');
      } catch (error) {
        problems.set(secret, this.#trackProblem(secret, asMeshError(error)));
      }
    }
    this.#problems = problems;
    if (isAnyNew) changed?.();
  }

  /** Warns only when two checks find the same problem, because the file may still be being written at the first. */
  #trackProblem(secret: Secret, { message, fix }: MeshError): SecretProblem {
    const previous = this.#problems.get(secret);
    const isRepeated = previous?.message === message;
    if (isRepeated && !previous.isReported) {
      this.#parts.runtime.log.warn(
        { problem: message, fix },
        'cannot load the changed secret: keeping the previous value',
      );
    }
    return { message, isReported: isRepeated };
  }
}

interface SecretProblem {
  readonly message: string;
  readonly isReported: boolean;
}
