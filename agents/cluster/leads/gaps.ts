import { abortable } from '#lib/timeout.ts';
import { hasCode } from '#protocols/errors.ts';
import { formatSome } from '../render.ts';

/** Collects what could not be read, so that one refusal costs only its own evidence. */
export class Gaps {
  /** Subject → why it was not read, in the order in which the reads started. */
  readonly #reasons = new Map<string, string | undefined>();
  readonly #cancel: AbortSignal;

  constructor(cancel: AbortSignal) {
    this.#cancel = cancel;
  }

  add(subject: string, problem: string): void {
    // A refusal repeats the kind, and would get a line for each.
    const user = /is forbidden: User "([^"]*)" cannot/.exec(problem)?.[1];
    this.#reasons.set(subject, user === undefined ? problem : `forbidden for ${user}`);
  }

  /** Returns undefined if the read fails, or is not done when `deadline` aborts. */
  async read<T>(subject: string, deadline: AbortSignal, work: Promise<T>): Promise<T | undefined> {
    this.#reasons.set(subject, this.#reasons.get(subject));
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
    const groups = Map.groupBy(this.#reasons.keys(), (subject) => this.#reasons.get(subject));
    return [...groups].flatMap(([reason, subjects]) => (reason ? `${formatSome(subjects, 6)} (${reason})` : []));
  }
}
