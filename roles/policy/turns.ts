/** Orders turns that are taken within the same millisecond. */
const TIE_MS = 0.001;

/** A task that waits. Times are monotonic milliseconds. */
export interface Contender {
  readonly priority: string;
  readonly repository: string;
  readonly since: number;
  /** Its priority, less what it has gained by waiting. The lowest is the most urgent. */
  readonly rank: number;
}

/**
 * Lets the repositories of one priority take turns, so that a burst in one does not hold up the others. A repository
 * that has had a turn goes behind every task that waits at that moment.
 */
export class Turns {
  readonly #takenAt = new Map<string, number>();
  #lastAt = 0;

  /** The most urgent task decides the priority that is served. Of equal tasks, the first in the list goes first. */
  pick<T extends Contender>(tasks: readonly T[]): T | undefined {
    const priority = findLowest(tasks, ({ rank }) => rank)?.priority;
    return findLowest(
      tasks.filter((task) => task.priority === priority),
      ({ repository, since }) => Math.max(since, this.#takenAt.get(repository) ?? since),
    );
  }

  take(repository: string, now: number): void {
    this.#lastAt = Math.max(now, this.#lastAt) + TIE_MS;
    this.#takenAt.set(repository, this.#lastAt);
  }
}

function findLowest<T>(items: readonly T[], measure: (item: T) => number): T | undefined {
  return items.reduce<T | undefined>(
    (best, item) => (best === undefined || measure(item) < measure(best) ? item : best),
    undefined,
  );
}
