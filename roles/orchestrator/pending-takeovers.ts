import type { OpenEvent } from './open-events.ts';

/**
 * Events that existed when this node became the owner of their subject and that it has not read since. Until it has
 * read all events of a subject, it cannot know which goes first or which node already works on them (W2, W5).
 */
export class PendingTakeovers {
  readonly #bySubject = new Map<string, Set<OpenEvent>>();

  /** @param event must have a subject */
  add(event: OpenEvent): void {
    const { subject } = event;
    if (subject === undefined) return;
    const events = this.#bySubject.get(subject) ?? new Set();
    this.#bySubject.set(subject, events.add(event));
  }

  has(subject: string): boolean {
    return this.#bySubject.has(subject);
  }

  /** Removes an event that was read or is no longer owned here. Returns true if it was the last of its subject. */
  delete(event: OpenEvent): boolean {
    const { subject } = event;
    const events = subject === undefined ? undefined : this.#bySubject.get(subject);
    if (subject === undefined || !events?.delete(event) || events.size > 0) return false;
    return this.#bySubject.delete(subject);
  }
}
