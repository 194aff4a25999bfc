import type { OpenEvent } from './open-events.ts';

/** An event whose number is unknown may be the first of its subject. */
const UNKNOWN_NUMBER = -1;

/**
 * Owned events that may have tasks which the scheduler does not know yet. Events are read concurrently, so a later one
 * can reach the scheduler first, and must wait there for these (W2, W5).
 */
export class UnscheduledEvents {
  /** The lowest number that each event may have, by subject. */
  readonly #bySubject = new Map<string, Map<OpenEvent, number>>();

  /** @param event must have a subject */
  add(event: OpenEvent, number = UNKNOWN_NUMBER): void {
    if (event.subject === undefined) return;
    const numbers = this.#bySubject.getOrInsertComputed(event.subject, () => new Map());
    numbers.set(event, Math.min(number, numbers.get(event) ?? number));
  }

  /** Whether one of them may go before the event with this number. */
  hasBefore(subject: string, number: number): boolean {
    const numbers = this.#bySubject.get(subject);
    return numbers?.values().some((each) => each < number) === true;
  }

  /** Removes an event whose tasks are scheduled, or that is no longer owned here. Returns false if it was not listed. */
  delete(event: OpenEvent): boolean {
    const { subject } = event;
    const numbers = subject === undefined ? undefined : this.#bySubject.get(subject);
    if (subject === undefined || !numbers?.delete(event)) return false;
    if (numbers.size === 0) this.#bySubject.delete(subject);
    return true;
  }
}
