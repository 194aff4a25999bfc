import { hasCode, type MeshError } from '#protocols/errors.ts';
import { isForbidden } from '#roles/ports/node-tools.ts';
import { formatSome } from '../../render.ts';

interface Gap {
  readonly reason: string;
  /** Otherwise it is only named. */
  readonly isNeeded: boolean;
}

export interface Attempt {
  /** `pods`, `the log of web` */
  readonly subject: string;
  readonly deadline: AbortSignal;
  /** Many roles may not read it, and some clusters lack it. So only an error that may pass makes the result partial. */
  readonly isOptional?: boolean;
}

/** Collects what could not be read, so that one refusal costs only its own evidence. */
export class Gaps {
  /** In the order in which the reads started. */
  readonly #gaps = new Map<string, Gap | undefined>();
  readonly #cancel: AbortSignal;

  constructor(cancel: AbortSignal) {
    this.#cancel = cancel;
  }

  add(subject: string, problem: string, isNeeded = true): void {
    // Several Pods or namespaces can share a subject, and a harmless refusal must not hide a failure.
    if (!isNeeded && this.#gaps.get(subject)?.isNeeded) return;
    // A refusal repeats the kind, and would get a line for each.
    const user = /is forbidden: User "([^"]*)" cannot/.exec(problem)?.[1];
    this.#gaps.set(subject, { reason: user === undefined ? problem : `forbidden for ${user}`, isNeeded });
  }

  addLate(subject: string): void {
    this.add(subject, 'Kubernetes did not respond in time');
  }

  /** A lead depends on this subject, so it is a gap even if it was optional. */
  need(subject: string): void {
    const gap = this.#gaps.get(subject);
    if (gap) this.add(subject, gap.reason);
  }

  /** Returns undefined if the read fails. It must end when the deadline aborts. */
  async read<T>({ subject, deadline, isOptional }: Attempt, work: Promise<T>): Promise<T | undefined> {
    this.#gaps.set(subject, this.#gaps.get(subject));
    try {
      return await work;
    } catch (error) {
      this.#cancel.throwIfAborted();
      if (deadline.aborted) this.addLate(subject);
      else if (!hasCode(error, 'tool-failed')) throw error;
      else if (isOptional) this.#addOptional(subject, error);
      else this.add(subject, String(error.facts.problem));
      return undefined;
    }
  }

  /** Returns one line for each reason. */
  list(isNeeded: boolean): string[] {
    const gaps = [...this.#gaps].filter(([, gap]) => gap?.isNeeded === isNeeded);
    return [...Map.groupBy(gaps, ([, gap]) => gap?.reason)].map(([reason, group]) => {
      const subjects = group.map(([subject]) => subject);
      return `${formatSome(subjects, 6)} (${reason})`;
    });
  }

  #addOptional(subject: string, error: MeshError<'tool-failed'>): void {
    const { cause } = error;
    const problem = String(error.facts.problem);
    if (isForbidden(error)) this.add(subject, 'forbidden', false);
    else if (!hasCode(cause, 'cluster-refused') || cause.facts.status !== 404)
      this.add(subject, problem, !problem.includes('tools.kubernetes.namespaces'));
  }
}
