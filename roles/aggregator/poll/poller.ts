import { asMeshError, errorMessage, hasCategory } from '#protocols/errors.ts';
import type { PollReport } from '#protocols/presence.ts';
import { MINUTE_MS, timestamp } from '#protocols/time.ts';
import type { Feed } from '../../ports/forge/feed.ts';
import type { Meter } from '../../ports/runtime.ts';
import type { CommittedRecord } from '../../ports/store/journal.ts';
import { resolveKnownName } from '../../replica/tables/repository-names.ts';
import { EarlyPolls } from './early-polls.ts';
import { readPollHint } from './poll-hints.ts';
import {
  type PollScope,
  RepositoryPoll,
  type RepositoryPollOptions,
  type RepositoryPollParts,
} from './repository-poll.ts';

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
  /** Whether the forge's rate limits leave room for early polls. Default: they do. */
  hasSpareQuota?(repository: string): boolean;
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
  /** Its latest event about a thread arrived by webhook, so early polls would only find duplicates. */
  hasWebhook?: boolean;
  /** `retryAt` is in monotonic milliseconds. */
  failure?: (Omit<PollProblem, 'repository'> & { readonly count: number; readonly retryAt: number }) | undefined;
}

/**
 * Polls repositories in rounds, sequentially, as forges recommend (I5). A repository that the mesh has written to also
 * gets early polls, during a round and between two.
 */
export class Poller {
  readonly #options: PollerOptions;
  readonly #parts: PollerParts;
  #watches: readonly Watch[] = [];
  /** By name in lower case. */
  #watchesByName: ReadonlyMap<string, Watch> = new Map();
  readonly #early: EarlyPolls<Watch>;
  readonly #shutdown = new AbortController();
  /** Idle pull requests take turns, one in each round, so that their number does not raise the cost of a round. */
  #idlePulls: { readonly watch: Watch; readonly number: number }[] = [];
  #round: Promise<void> = Promise.resolve();
  #cancel: () => void = () => undefined;
  #state: 'new' | 'polling' | 'pausing' = 'new';
  #isOutdated = false;
  #lastRoundMs = 0;
  /** In monotonic milliseconds. */
  #nextRoundAt = 0;

  constructor(options: PollerOptions, parts: PollerParts) {
    this.#options = options;
    this.#parts = parts;
    this.#early = new EarlyPolls(options.intervalMs);
    this.#watch(options.repositories);
  }

  start(): void {
    const isRoundDue = this.#isOutdated || this.#parts.runtime.monotonic() >= this.#nextRoundAt;
    this.#state = 'polling';
    this.#isOutdated = false;
    this.#round = (isRoundDue ? this.#runRound() : this.#pollEarly()).then(() => {
      if (this.#shutdown.signal.aborted) return;
      if (this.#isOutdated) {
        this.start();
        return this.#round;
      }
      this.#pause();
      return undefined;
    });
  }

  /** Replaces the list and polls at once, because a new repository reports only acts after its first poll. */
  setRepositories(repositories: readonly string[]): void {
    this.#watch(repositories);
    this.#isOutdated = true;
    if (this.#state !== 'pausing') return;
    this.#cancel();
    this.start();
  }

  /** Learns from the records of all nodes which repositories are likely to have news soon. */
  onCommit({ decoded }: CommittedRecord): void {
    const { runtime, tables } = this.#parts;
    const hint = this.#watches.length > 0 && decoded.ok && readPollHint(decoded.record, runtime.wall(), tables);
    if (!hint) return;
    // A renamed repository is still polled under its old name.
    const watch = this.#findWatch(hint.repository) ?? this.#findWatch(resolveKnownName(hint.repository, tables));
    if (watch === undefined) return;
    if (hint.sign !== 'write') {
      watch.hasWebhook = hint.sign === 'webhook';
      return;
    }
    this.#early.recordWrite(watch, runtime.monotonic());
    if (this.#state === 'pausing') this.#pause();
  }

  async stop(): Promise<void> {
    this.#shutdown.abort();
    await this.#round;
    this.#cancel();
  }

  /** Resolves when the current round or early poll has ended. */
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

  #watch(repositories: readonly string[]): void {
    const known = new Map(this.#watches.map((watch) => [watch.repository, watch]));
    for (const watch of this.#watches) if (!repositories.includes(watch.repository)) this.#early.cancel(watch);
    this.#watches = repositories.map((repository) => known.get(repository) ?? { repository });
    this.#watchesByName = new Map(this.#watches.map((watch) => [watch.repository.toLowerCase(), watch]));
  }

  #findWatch(repository: string): Watch | undefined {
    return this.#watchesByName.get(repository.toLowerCase());
  }

  /** Waits for the next round or early poll. */
  #pause(): void {
    const { runtime } = this.#parts;
    this.#state = 'pausing';
    this.#cancel();
    if (this.#watches.length === 0 || this.#shutdown.signal.aborted) return;
    const pauseMs = Math.min(this.#nextRoundAt, this.#early.findNextStart()) - runtime.monotonic();
    this.#cancel = runtime.after(Math.max(0, pauseMs), () => this.start());
  }

  async #runRound(): Promise<void> {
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
      if (runtime.monotonic() < (watch.failure?.retryAt ?? 0) || watch.poll?.isResting()) continue;
      const idlePull = idle?.watch === watch ? idle.number : undefined;
      await this.#poll(watch, { idlePull }).catch((error: unknown) => this.#recordFailure(watch, error));
      await this.#pollEarly();
    }
    await this.#parts
      .retainCursors?.(this.repositories())
      .catch((error: unknown) =>
        runtime.log.warn({ problem: errorMessage(error) }, 'cannot delete unused poll cursors'),
      );
    this.#lastRoundMs = runtime.monotonic() - start;
    this.#nextRoundAt = runtime.monotonic() + this.#options.intervalMs;
    // Busy repositories take turns during the pause.
    const busy = this.#watches.filter(({ unfinished }) => unfinished);
    for (const watch of busy) {
      if (this.#shutdown.signal.aborted || this.#isOutdated || runtime.monotonic() >= this.#nextRoundAt) break;
      await this.#continue(watch).catch((error: unknown) => this.#recordFailure(watch, error));
      if (watch.unfinished) busy.push(watch);
      await this.#pollEarly();
    }
  }

  /** Runs at most one early poll, so that a round continues in between. */
  async #pollEarly(): Promise<void> {
    const { runtime } = this.#parts;
    const start = runtime.monotonic();
    let watch = this.#early.findDue(start);
    for (; watch !== undefined && !this.#canPollEarly(watch); watch = this.#early.findDue(start))
      this.#early.postpone(watch, start);
    if (watch?.poll === undefined) return;
    const before = watch.poll.countRequests();
    await this.#poll(watch, { isEarly: true }).catch((error: unknown) => this.#recordFailure(watch, error));
    this.#early.charge(watch.poll.countRequests() - before, start, runtime.monotonic());
  }

  #canPollEarly({ repository, poll, failure, hasWebhook }: Watch): boolean {
    if (this.#shutdown.signal.aborted || poll === undefined || poll.isResting() || failure || hasWebhook) return false;
    return this.#parts.hasSpareQuota?.(repository) ?? true;
  }

  async #poll(watch: Watch, scope: PollScope): Promise<void> {
    const { repository } = watch;
    this.#early.postpone(watch, this.#parts.runtime.monotonic());
    watch.poll ??= new RepositoryPoll(
      { ...this.#options, repository },
      { ...this.#parts, feed: await this.#parts.openFeed(repository), signal: this.#shutdown.signal },
    );
    await watch.poll.open();
    if (!this.#parts.isReady()) return;
    watch.unfinished ??= watch.poll.run(scope);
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
    return 'Grant this node’s App or token read access to issues, pull requests, checks and statuses. See docs/forges.md.';
  return asMeshError(error).fix;
}
