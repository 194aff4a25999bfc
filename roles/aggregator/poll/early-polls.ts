import { MINUTE_MS } from '#protocols/time.ts';

/** Writes come in groups, such as a branch and its pull request, and lists show them a moment later. */
const FIRST_DELAY_MS = 1_000;
/** The pauses below are for this interval. A longer one stretches them in proportion. */
const BASE_INTERVAL_MS = 30_000;
/**
 * The pause between early polls, by the time since the mesh's last write. First the forge lists the write itself, then
 * people and CI respond. A poll is sent only while the debt is at most `maxDebtMs`, so that repositories that wait for
 * people cannot use up the budget of one that was just written to.
 */
const EARLY_PHASES = [
  { untilMs: 4_000, pauseMs: 2_000, maxDebtMs: 60_000 },
  { untilMs: 12_000, pauseMs: 2_000, maxDebtMs: 45_000 },
  { untilMs: 5 * MINUTE_MS, pauseMs: 5_000, maxDebtMs: 40_000 },
  { untilMs: 15 * MINUTE_MS, pauseMs: 10_000, maxDebtMs: 40_000 },
] as const;
/** The average over all repositories. GitHub allows 900 requests a minute. */
export const EARLY_REQUESTS_PER_MINUTE = 300;
/** On a slow forge, the rest of the time is left for the rounds. */
const MAX_TIME_SHARE = 1 / 2;

interface Plan {
  readonly writtenAt: number;
  readonly dueAt: number;
  readonly maxDebtMs: number;
}

/** Schedules the additional polls of repositories that the mesh has written to. Times are monotonic milliseconds. */
export class EarlyPolls<T> {
  readonly #stretch: number;
  /** The latest write is last. */
  readonly #plans = new Map<T, Plan>();
  /** The time at which the polls so far will fit the budget. Until then, the difference is the debt. */
  #paidAt = 0;

  constructor(intervalMs: number) {
    this.#stretch = Math.max(1, intervalMs / BASE_INTERVAL_MS);
  }

  /** Starts the early polls of a repository, or starts them again. */
  recordWrite(repository: T, now: number): void {
    const dueAt = Math.min(this.#plans.get(repository)?.dueAt ?? Infinity, now + FIRST_DELAY_MS);
    this.#plans.delete(repository);
    this.#plans.set(repository, { writtenAt: now, dueAt, maxDebtMs: EARLY_PHASES[0].maxDebtMs });
  }

  /** Schedules the next early poll of a repository whose poll begins now or is skipped, or ends its early polls. */
  postpone(repository: T, now: number): void {
    const writtenAt = this.#plans.get(repository)?.writtenAt ?? -Infinity;
    const phase = EARLY_PHASES.find(({ untilMs }) => now - writtenAt < untilMs);
    if (phase === undefined) this.cancel(repository);
    else
      this.#plans.set(repository, {
        writtenAt,
        dueAt: now + phase.pauseMs * this.#stretch,
        maxDebtMs: phase.maxDebtMs,
      });
  }

  cancel(repository: T): void {
    this.#plans.delete(repository);
  }

  /** Counts an early poll against the budget. */
  charge(requests: number, startedAt: number, now: number): void {
    const costMs = Math.max((requests * MINUTE_MS) / EARLY_REQUESTS_PER_MINUTE, (now - startedAt) / MAX_TIME_SHARE);
    this.#paidAt = Math.max(this.#paidAt, startedAt) + costMs;
  }

  /** Returns the repository to poll now. A write that was just made is the most likely to be news; the others take turns. */
  findDue(now: number): T | undefined {
    const due = [...this.#plans].filter(([, plan]) => this.#getStart(plan) <= now);
    const fresh = due.findLast(([, { writtenAt }]) => now - writtenAt < EARLY_PHASES[0].untilMs);
    return (fresh ?? due.sort(([, a], [, b]) => a.dueAt - b.dueAt)[0])?.[0];
  }

  /** Returns when the next early poll may start, or infinity. */
  findNextStart(): number {
    return Math.min(...this.#plans.values().map((plan) => this.#getStart(plan)));
  }

  #getStart({ dueAt, maxDebtMs }: Plan): number {
    return Math.max(dueAt, this.#paidAt - maxDebtMs);
  }
}
