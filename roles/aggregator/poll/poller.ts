import { asMeshError, errorMessage, hasCategory } from '#protocols/errors.ts';
import type { PollReport } from '#protocols/presence.ts';
import { MINUTE_MS, timestamp } from '#protocols/time.ts';
import type { Feed } from '../../ports/forge/feed.ts';
import type { Meter } from '../../ports/runtime.ts';
import { RepositoryPoll, type RepositoryPollOptions, type RepositoryPollParts } from './repository-poll.ts';

/** Failed requests count against the rate limit, so a repository that keeps failing skips up to this many rounds. */
const MAX_SKIPPED_ROUNDS = 4;

/** After this time a busy repository waits until the others were polled. */
const TURN_MS = 10_000;
/** A repository is late if its poll has not ended this long after its round began. */
const LATE_MS = 10 * MINUTE_MS;

export interface PollerOptions extends Omit<RepositoryPollOptions, 'repository'> {
  readonly repositories: readonly string[];
  /** Pause between two rounds. */
  readonly intervalMs: number;
}

export interface PollerParts extends Omit<RepositoryPollParts, 'feed' | 'signal'> {
  openFeed(repository: string): Promise<Feed>;
  /** Deletes the cursors of all other repositories, so that one that is added again starts at the present. */
  retainCursors?(repositories: readonly string[]): Promise<void>;
  readonly meter: Meter;
  /** True once this node has caught up with the logs, and so knows which acts have an event. */
  isReady(): boolean;
}

export interface PollProblem {
  readonly repository: string;
  readonly problem: string;
  readonly fix: string;
}

interface Watch {
  readonly repository: string;
  poll?: RepositoryPoll;
  /** A poll that has used up its turn. */
  unfinished?: ReturnType<RepositoryPoll['run']> | undefined;
  /** Start of the round since which it waits for a poll to end, in monotonic milliseconds. */
  waitsSince?: number | undefined;
  /** End of the last complete poll, in wall-clock milliseconds. */
  polledAt?: number;
  /** `retryAt` is in monotonic milliseconds. */
  failure?: (Omit<PollProblem, 'repository'> & { readonly count: number; readonly retryAt: number }) | undefined;
}

/** Polls repositories in rounds, sequentially, as forges recommend (I5). */
export class Poller {
  readonly #options: PollerOptions;
  readonly #parts: PollerParts;
  #watches: readonly Watch[];
  readonly #shutdown = new AbortController();
  /** Idle pull requests take turns, one in each round, so that their number does not raise the cost of a round. */
  #idlePulls: { readonly watch: Watch; readonly number: number }[] = [];
  #round: Promise<void> = Promise.resolve();
  #cancel: () => void = () => undefined;
  #state: 'new' | 'polling' | 'pausing' = 'new';
  #isOutdated = false;
  #lastRoundMs = 0;

  constructor(options: PollerOptions, parts: PollerParts) {
    this.#options = options;
    this.#parts = parts;
    this.#watches = options.repositories.map((repository) => ({ repository }));
  }

  start(): void {
    this.#state = 'polling';
    this.#isOutdated = false;
    this.#round = this.#runRound().then((pauseMs) => {
      if (this.#shutdown.signal.aborted) return;
      if (this.#isOutdated) {
        this.start();
        return this.#round;
      }
      this.#state = 'pausing';
      if (this.#watches.length > 0) this.#cancel = this.#parts.runtime.after(pauseMs, () => this.start());
      return undefined;
    });
  }

  /** Replaces the list and polls at once, because a new repository reports only acts after its first poll. */
  setRepositories(repositories: readonly string[]): void {
    const known = new Map(this.#watches.map((watch) => [watch.repository, watch]));
    this.#watches = repositories.map((repository) => known.get(repository) ?? { repository });
    this.#isOutdated = true;
    if (this.#state !== 'pausing') return;
    this.#cancel();
    this.start();
  }

  async stop(): Promise<void> {
    this.#shutdown.abort();
    await this.#round;
    this.#cancel();
  }

  /** Resolves when the current round has ended. */
  drained(): Promise<void> {
    return this.#round;
  }

  /** Returns the repositories that are polled now. */
  repositories(): readonly string[] {
    return this.#watches.map(({ repository }) => repository);
  }

  reports(): PollReport[] {
    return this.#watches.map(({ repository, polledAt, failure }) => ({
      repository,
      at: polledAt,
      isFailing: failure && true,
    }));
  }

  problems(): PollProblem[] {
    return this.#watches.flatMap(({ repository, failure }) =>
      failure === undefined ? [] : [{ repository, problem: failure.problem, fix: failure.fix }],
    );
  }

  /** Returns the repositories whose polls do not fail, but take too long or wait for others. */
  listLate(): string[] {
    const now = this.#parts.runtime.monotonic();
    const isLate = ({ waitsSince = now, failure }: Watch) =>
      !failure && Math.max(this.#lastRoundMs, now - waitsSince) > LATE_MS;
    return this.#watches.filter(isLate).map(({ repository }) => repository);
  }

  /** Returns the repositories in which updates were recently skipped. */
  listGaps(): string[] {
    return this.#watches.filter(({ poll }) => poll?.hasGap()).map(({ repository }) => repository);
  }

  /** @returns the milliseconds until the next round */
  async #runRound(): Promise<number> {
    const { runtime } = this.#parts;
    const start = runtime.monotonic();
    for (const watch of this.#watches) watch.waitsSince ??= start;
    if (this.#idlePulls.length === 0) {
      this.#idlePulls = this.#watches.flatMap(
        (watch) => watch.poll?.listIdlePulls().map((number) => ({ watch, number })) ?? [],
      );
    }
    const idle = this.#idlePulls.shift();
    for (const watch of this.#watches) {
      if (this.#shutdown.signal.aborted) break;
      if (watch.failure !== undefined && this.#parts.runtime.monotonic() < watch.failure.retryAt) continue;
      const idlePull = idle?.watch === watch ? idle.number : undefined;
      await this.#poll(watch, idlePull).catch((error: unknown) => this.#recordFailure(watch, error));
    }
    await this.#parts
      .retainCursors?.(this.repositories())
      .catch((error: unknown) =>
        runtime.log.warn({ problem: errorMessage(error) }, 'cannot delete unused poll cursors'),
      );
    this.#lastRoundMs = runtime.monotonic() - start;
    const next = runtime.monotonic() + this.#options.intervalMs;
    // Busy repositories take turns during the pause.
    const busy = this.#watches.filter(({ unfinished }) => unfinished);
    for (const watch of busy) {
      if (this.#shutdown.signal.aborted || this.#isOutdated || runtime.monotonic() >= next) break;
      await this.#continue(watch).catch((error: unknown) => this.#recordFailure(watch, error));
      if (watch.unfinished) busy.push(watch);
    }
    return Math.max(0, next - runtime.monotonic());
  }

  async #poll(watch: Watch, idlePull: number | undefined): Promise<void> {
    const { repository } = watch;
    watch.poll ??= new RepositoryPoll(
      { ...this.#options, repository },
      { ...this.#parts, feed: await this.#parts.openFeed(repository), signal: this.#shutdown.signal },
    );
    await watch.poll.open();
    if (!this.#parts.isReady()) return;
    watch.unfinished ??= watch.poll.run(idlePull);
    await this.#continue(watch);
  }

  async #continue(watch: Watch): Promise<void> {
    const { runtime } = this.#parts;
    for (const until = runtime.monotonic() + TURN_MS; watch.unfinished && runtime.monotonic() < until;) {
      const step = await watch.unfinished.next();
      if (step.done) this.#recordEnd(watch, step.value);
    }
  }

  #recordEnd(watch: Watch, [failure]: readonly unknown[]): void {
    [watch.unfinished, watch.waitsSince] = [undefined, undefined];
    // The rest of the repository works, so it does not back off.
    if (failure !== undefined) {
      this.#recordFailure(watch, failure, 1);
      return;
    }
    watch.failure = undefined;
    watch.polledAt = timestamp(this.#parts.runtime);
    this.#parts.meter.count('mindmesh_polls_total', { outcome: 'done' });
  }

  #recordFailure(watch: Watch, error: unknown, count = (watch.failure?.count ?? 0) + 1): void {
    [watch.unfinished, watch.waitsSince] = [undefined, undefined];
    if (this.#shutdown.signal.aborted) return;
    const { runtime, meter } = this.#parts;
    const backoffMs = Math.min(count - 1, MAX_SKIPPED_ROUNDS) * this.#options.intervalMs;
    const waitMs = Math.max(backoffMs, (asMeshError(error).retryAt ?? 0) - runtime.wall());
    const failure = { problem: errorMessage(error), fix: suggestFix(error) };
    if (failure.problem !== watch.failure?.problem)
      runtime.log.warn({ repository: watch.repository, ...failure }, 'cannot poll repository; will retry');
    watch.failure = { ...failure, count, retryAt: runtime.monotonic() + waitMs };
    meter.count('mindmesh_polls_total', { outcome: 'failed' });
  }
}

function suggestFix(error: unknown): string {
  if (hasCategory(error, 'not-found'))
    return 'Check the repository name in ingest.poll.repositories, and grant this node’s App or token access to it.';
  if (hasCategory(error, 'forbidden'))
    return 'Grant this node’s App or token read access to issues, pull requests, checks and statuses. See docs/polling.md.';
  return asMeshError(error).fix;
}
