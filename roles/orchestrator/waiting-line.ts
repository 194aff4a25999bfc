import type { Priority } from '#protocols/work/dispatch.ts';
import { comparePriority } from '../policy/priority.ts';
import type { OpenEvent } from './open-events.ts';
import { SortedQueue } from './task/sorted-queue.ts';

interface Wait {
  readonly event: OpenEvent;
  readonly subject: string;
  /** Position among the events of the subject (W2). */
  readonly number: number;
  readonly priority: Priority;
}

/**
 * The events that wait for one general. When its nodes change, their decisions are outdated. They are then woken
 * subject by subject, so that a newer event can still supersede an older one (W2).
 */
export class WaitingLine {
  /** In the order in which they began to wait. */
  readonly #waits = new Map<OpenEvent, Wait>();
  /** By subject, until the event has been decided again. */
  readonly #outdated = new Map<string, SortedQueue<OpenEvent>>();
  /** The waits that were outdated, the most urgent last. */
  #backlog: Wait[] = [];
  readonly #calledSubjects = new Set<string>();
  /** Events whose subjects have their turn, and that have not been woken yet. */
  readonly #called = new Set<OpenEvent>();
  #woken: OpenEvent[] = [];

  get size(): number {
    return this.#waits.size;
  }

  get hasOutdated(): boolean {
    return this.#outdated.size > 0;
  }

  /** An event that already waits keeps its position. */
  set(wait: Wait): void {
    this.#waits.set(wait.event, wait);
  }

  delete(event: OpenEvent): void {
    this.#waits.delete(event);
  }

  outdate(): void {
    for (const each of [this.#outdated, this.#calledSubjects, this.#called]) each.clear();
    this.#woken = [];
    const waits = [...this.#waits.values()];
    for (const { event, subject, number } of waits)
      this.#outdated.getOrInsertComputed(subject, () => new SortedQueue<OpenEvent>()).add(event, number);
    this.#backlog = waits.sort((a, b) => comparePriority(a.priority, b.priority)).reverse();
  }

  hasOutdatedBefore(subject: string, number: number): boolean {
    return (this.#outdated.get(subject)?.get(0)?.at ?? number) < number;
  }

  /** Queues the outdated events of a subject for `take`, once for each call of `outdate`. */
  call(subject: string): void {
    const outdated = this.#outdated.get(subject);
    if (outdated === undefined || this.#calledSubjects.has(subject)) return;
    this.#calledSubjects.add(subject);
    for (const { item } of outdated) this.#called.add(item);
  }

  /** Returns how many of the events that were taken are still queued, and forgets the others. */
  countWoken(isQueued: (event: OpenEvent) => boolean): number {
    this.#woken = this.#woken.filter(isQueued);
    return this.#woken.length;
  }

  /**
   * Returns the next events to wake.
   * @param hasRoom whether further subjects may have their turn
   */
  take(limit: number, hasRoom: boolean): OpenEvent[] {
    while (hasRoom && this.#called.size < limit) {
      const next = this.#backlog.pop();
      if (next === undefined) break;
      this.call(next.subject);
    }
    const taken = this.#called.values().take(limit).toArray();
    for (const event of taken) this.#called.delete(event);
    this.#woken.push(...taken);
    return taken;
  }

  /** Call before `set` and `delete`. Returns false if no event of its subject was outdated. */
  clearOutdated(event: OpenEvent): boolean {
    const wait = this.#waits.get(event);
    const outdated = wait && this.#outdated.get(wait.subject);
    if (wait === undefined || outdated === undefined) return false;
    this.#called.delete(event);
    outdated.remove(event, wait.number);
    if (outdated.length === 0) for (const each of [this.#outdated, this.#calledSubjects]) each.delete(wait.subject);
    return true;
  }
}
