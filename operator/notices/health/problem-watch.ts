import { CONCERN_IDS, isExplained } from '#protocols/api/concern-ids.ts';
import type { Concern } from '#protocols/api/operator.ts';
import { MINUTE_MS } from '#protocols/time.ts';

/** The concerns of `status` that share an id, the most severe first. */
export type Problem = readonly [Concern, ...Concern[]];

/** Outlasts a rolling restart, and the first retries of any service. */
export const LASTING_MS = 15 * MINUTE_MS;
/** The most severe ones are posted. */
export const MAX_PROBLEMS = 30;

const OVERFLOW = {
  id: 'overflow',
  level: 'warning',
  about: 'notices',
  problem: `there are more than ${MAX_PROBLEMS} problems, so not all are posted`,
  fix: 'Run `mindmesh status` to list all.',
} as const satisfies Concern;

interface Episode {
  readonly since: number;
  seenAt: number;
  /** Looks that found the problem, less those that did not. */
  balance: number;
}

/** Follows the concerns of `status` over time. Times are wall-clock milliseconds. */
export class ProblemWatch {
  readonly #episodes = new Map<string, Episode>();
  #concerns: readonly Concern[] = [];
  #problems: ReadonlyMap<string, Problem> = new Map();
  #startedAt = Number.POSITIVE_INFINITY;
  #now = 0;

  observe(concerns: readonly Concern[], now: number): void {
    if (now < this.#now) this.#episodes.clear();
    [this.#concerns, this.#now, this.#startedAt] = [concerns, now, Math.min(now, this.#startedAt)];
    // The notice that a node has more problems than it can announce has no id.
    const groups = Map.groupBy(concerns, ({ id, level, about }) => id ?? `${level}/${about}`);
    if (groups.size > MAX_PROBLEMS) groups.set(OVERFLOW.id, [OVERFLOW]);
    this.#problems = new Map(
      [...groups].flatMap(([id, [first, ...others]]) => (first ? [[id, [first, ...others]] as const] : [])),
    );
    for (const id of groups.keys()) this.#episodes.getOrInsert(id, { since: now, seenAt: now, balance: 0 });
    for (const [id, episode] of this.#episodes) {
      if (groups.has(id)) episode.seenAt = now;
      episode.balance += groups.has(id) ? 1 : -1;
      if (episode.balance < 0 || now - episode.seenAt >= LASTING_MS) this.#episodes.delete(id);
    }
  }

  /** Returns a problem that is reported now. */
  find(id: string): Problem | undefined {
    return this.#problems.get(id);
  }

  /** Returns the ids of the problems that have been reported for long enough, at least half of the time. */
  listLasting(): string[] {
    const isLasting = (id: string) => this.#now - (this.#episodes.get(id)?.since ?? this.#now) >= LASTING_MS;
    return [...this.#problems.keys()].filter(isLasting).filter((id, rank) => rank < MAX_PROBLEMS || id === OVERFLOW.id);
  }

  /** Whether a problem may still exist: it is reported, or its cause is, or its nodes cannot report it. */
  mayExist(id: string, nodes: readonly string[]): boolean {
    const ids = [id, ...nodes.map((name) => `${CONCERN_IDS.unheardNode}/${name}`)];
    return ids.some((each) => this.#problems.has(each) || isExplained(each, this.#concerns));
  }

  /** Whether this node has itself watched for long enough without a report of the problem. */
  isQuiet(id: string): boolean {
    return this.#now - this.#startedAt >= LASTING_MS && !this.#episodes.has(id);
  }
}
