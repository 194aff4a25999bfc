import { abortable } from '#lib/timeout.ts';
import { hasCode } from '#protocols/errors.ts';

/** Collects what could not be read, so that one refusal costs only its own evidence. */
export class Gaps {
  readonly #subjects = new Map<string, Set<string>>();
  readonly #cancel: AbortSignal;

  constructor(cancel: AbortSignal) {
    this.#cancel = cancel;
  }

  add(subject: string, reason: string): void {
    const key = toReason(reason);
    this.#subjects.set(key, (this.#subjects.get(key) ?? new Set()).add(subject));
  }

  /** Returns undefined if the read fails, or is not done when `deadline` aborts. */
  async read<T>(subject: string, deadline: AbortSignal, work: Promise<T>): Promise<T | undefined> {
    try {
      return await abortable(work, deadline);
    } catch (error) {
      this.#cancel.throwIfAborted();
      if (deadline.aborted) this.add(subject, 'Kubernetes did not respond in time');
      else if (hasCode(error, 'tool-failed')) this.add(subject, String(error.facts.problem));
      else throw error;
      return undefined;
    }
  }

  list(): string[] {
    return [...this.#subjects].map(([reason, subjects]) => `${[...subjects].join(', ')} (${reason})`);
  }
}

/** A refusal repeats the kind, and would get a line for each. */
function toReason(problem: string): string {
  const user = /is forbidden: User "([^"]*)" cannot/.exec(problem)?.[1];
  return user === undefined ? problem : `forbidden for ${user}`;
}
