import type { ErrorCode, MeshError } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';

/** Without this limit, a sender with a wrong secret could fill the log. */
const LOG_THROTTLE_MS = 10_000;

/** Logs rejected webhooks: the first of each error code at once, then at most one line with a count every 10 s. */
export class RefusalLog {
  readonly #runtime: Pick<Runtime, 'monotonic' | 'log'>;
  readonly #kinds = new Map<ErrorCode, { until: number; unsaid: number }>();

  constructor(runtime: Pick<Runtime, 'monotonic' | 'log'>) {
    this.#runtime = runtime;
  }

  note(error: MeshError, source: string): void {
    const now = this.#runtime.monotonic();
    const kind = this.#kinds.get(error.code);
    if (kind !== undefined && now < kind.until) {
      kind.unsaid += 1;
      return;
    }
    this.#kinds.set(error.code, { until: now + LOG_THROTTLE_MS, unsaid: 0 });
    const facts = { code: error.code, source, problem: error.message, fix: error.fix, unsaid: kind?.unsaid ?? 0 };
    if (error.http >= 500) this.#runtime.log.error({ ...facts, error }, 'webhook refused');
    else this.#runtime.log.warn(facts, 'webhook refused');
  }
}
