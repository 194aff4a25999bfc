import { asMeshError, hasCategory } from '#protocols/errors.ts';
import type { PullRequest } from '#protocols/events/event.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { PollProblem } from '#roles/aggregator/poll/poller.ts';
import { WorkQueue } from '#roles/background/work-queue.ts';
import type { Feed } from '#roles/ports/forge/feed.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { resolveKnownName, resolveSubjectName } from '#roles/replica/tables/repository-names.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { mayChangeSettings } from '../../repository/diff/review-scope.ts';
import { listMergedByOverride } from '../overrides/merged.ts';
import { listRouteDigests } from '../queries/exclusions.ts';
import { loadReconciliationStart } from '../queries/reconciliation-start.ts';
import { listReviewStates, loadReviewState, type ReviewStateParts } from '../queries/review-state.ts';
import { getSubjectRepository, pullCommitKey } from '../tables/pulls.ts';
import type { ReviewEnd } from '../tables/review-ends.ts';
import { type ConnectedParts, type ConnectedRepository, listConnected } from './connected.ts';
import { Coverage, type CoverageParts } from './coverage.ts';
import { FailedReviews, REPAIR_WAIT_MS } from './failed-reviews.ts';
import { MissingRepositories } from './missing-repositories.ts';
import { RepositoryReconciler, type RepositoryReconcilerParts, type RoundBudget } from './repository-reconciler.ts';

export interface ReconcilerOptions {
  readonly self: NodeCard;
  /** `node.retention`: the records of older heads may have expired. */
  readonly horizonMs: number;
}

export interface ReconcilerParts
  extends ConnectedParts,
    ReviewStateParts,
    Pick<CoverageParts, 'note'>,
    Pick<RepositoryReconcilerParts, 'forge' | 'loadSettings' | 'sets'> {
  readonly runtime: Runtime;
  openFeed(repository: string): Promise<Feed>;
  /** True once this node has caught up with the logs, and so knows which heads have a review. */
  isReady(): boolean;
}

export const RECONCILE_INTERVAL_MS = 5 * MINUTE_MS;
/** Time for a node to meet its peers, and for the first poll to report what it has missed. */
const START_DELAY_MS = 15_000;
/** Delay before a repository with unfinished work is compared again. */
const FOLLOW_UP_MS = 30_000;
/** No record reports that an orchestrator has other routes. */
const ROUTES_INTERVAL_MS = 10_000;
/** The tasks of one event end within moments of each other. */
const DEBOUNCE_MS = 3_000;
/** For all repositories together. A read costs up to nine requests. */
const ROUND_BUDGET: RoundBudget = { requests: 10, reads: 20 };

interface Watch {
  readonly reconciler: RepositoryReconciler;
  readonly isPolled: boolean;
  /** Monotonic milliseconds. */
  dueAt: number;
  problem?: Omit<PollProblem, 'repository'>;
}

/**
 * Compares the open pull requests of connected repositories with their states, and requests the reviews that are
 * missing (W12). Events trigger reviews quickly; reconciliation guarantees them.
 */
export class Reconciler {
  readonly #options: ReconcilerOptions;
  readonly #parts: ReconcilerParts;
  readonly #coverage: Coverage;
  readonly #failed: FailedReviews;
  readonly #missing: MissingRepositories;
  readonly #watches = new Map<string, Watch>();
  /** Repositories, by their name in subjects, in which a review may have just been missed. */
  readonly #suspects = new Set<string>();
  readonly #queue: WorkQueue;
  #isStarted = false;
  #cancelWatch: (() => void) | undefined;
  /** A node with a model has started, or the routes have changed: pending reviews may have waited for that. */
  #hasMeshChanged = false;
  /** Repositories with failed reviews, by their name in subjects, and the monotonic time of the next search. */
  #failing = { names: new Set<string>(), until: Number.NEGATIVE_INFINITY };

  constructor(options: ReconcilerOptions, parts: ReconcilerParts) {
    this.#options = options;
    this.#parts = parts;
    this.#queue = new WorkQueue('cannot list the connected repositories', parts.runtime);
    this.#coverage = new Coverage(options.horizonMs, parts);
    this.#failed = new FailedReviews({ ...parts, coverage: this.#coverage });
    this.#missing = new MissingRepositories(options.self, options.horizonMs, { ...parts, signal: this.#queue.signal });
    parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) if (decoded.ok && this.#isStarted) this.#onRecord(decoded.record);
    });
  }

  start(): void {
    this.#isStarted = true;
    this.#schedule(START_DELAY_MS);
    this.#watchRoutes();
  }

  stop(): Promise<void> {
    this.#cancelWatch?.();
    return this.#queue.stop();
  }

  /** Resolves when the current round has ended. */
  drained(): Promise<void> {
    return this.#queue.drained();
  }

  problems(): PollProblem[] {
    const polled = this.#parts.polling?.repositories() ?? [];
    // The list may have been corrected since the last round.
    return [...this.#watches].flatMap(([repository, { problem, isPolled }]) =>
      problem && (!isPolled || polled.includes(repository)) ? [{ repository, ...problem }] : [],
    );
  }

  /** Whoever removes a reviewer expects the checks that wait for it to be released now. */
  #watchRoutes(before = ''): void {
    const routes = listRouteDigests(this.#parts.roster, this.#options.self.org).join() || before;
    this.#cancelWatch = this.#parts.runtime.after(ROUTES_INTERVAL_MS, () => this.#watchRoutes(routes));
    if (before === '' || before === routes) return;
    this.#hasMeshChanged = true;
    this.#schedule(0);
  }

  #onRecord(record: MeshRecord): void {
    const subject = this.#findSuspect(record);
    const isNewModel = record.type === 'card' && !record.isGoodbye && Boolean(record.card.models?.length);
    const isNewSettings = record.type === 'event' && mayChangeSettings(record.event);
    if (isNewSettings) this.#suspects.add(resolveSubjectName(record.event, this.#parts.tables));
    else if (subject !== undefined) this.#suspects.add(getSubjectRepository(subject));
    else if (isNewModel) this.#hasMeshChanged = true;
    else return;
    this.#schedule(DEBOUNCE_MS);
  }

  /** Returns the pull request that a record may leave without a review. */
  #findSuspect(record: MeshRecord): string | undefined {
    const { tables } = this.#parts;
    if (record.type === 'done') {
      const { leftOut } = record.result;
      const subject = leftOut === undefined ? undefined : getEventRow(record.eventId, tables)?.subject;
      const pull = subject === undefined ? undefined : getRow(tables, 'pulls', subject);
      if (subject === undefined || !pull?.isOpen) return undefined;
      const isOutdated = leftOut === 'closed' || (leftOut === 'reviews.drafts' && !pull.isDraft);
      const isRequested = getRow(tables, 'pull_commits', pullCommitKey(subject, pull))?.isRequested === true;
      const isRelabelled = leftOut === 'reviews.labels' && pull.eventId !== record.eventId;
      return isOutdated || isRequested || isRelabelled ? subject : undefined;
    }
    if (record.type === 'event') {
      const { subject, data } = record.event;
      return data.label !== undefined && data.pullRequest && wasSkipped(subject, data.pullRequest, tables)
        ? subject
        : undefined;
    }
    if (record.type !== 'distribution' || record.review === undefined) return undefined;
    const { subject, review, reviewedFor, kind } = record;
    const isPartial = getRow(tables, 'pull_commits', pullCommitKey(subject, review))?.isForAll === false;
    // A pull request that is resumed relies on earlier tasks, which may be about to skip it.
    return isPartial || (reviewedFor !== undefined && kind !== 'review_submitted') ? subject : undefined;
  }

  #schedule(delayMs: number): void {
    this.#queue.schedule('round', () => this.#runRound(), { delayMs, keepsSooner: true, facts: {} });
  }

  async #runRound(): Promise<void> {
    const { runtime, isReady } = this.#parts;
    if (!isReady()) return this.#schedule(START_DELAY_MS);
    await this.#compareDue();
    const waits = [...this.#watches.values()].map(({ dueAt }) => dueAt - runtime.monotonic());
    this.#schedule(Math.max(FOLLOW_UP_MS, Math.min(RECONCILE_INTERVAL_MS, ...waits)));
  }

  async #compareDue(): Promise<void> {
    const { self, horizonMs } = this.#options;
    const { runtime, tables } = this.#parts;
    await this.#missing.check();
    const interrupted = (await this.#coverage.beginRound()).union(this.#missing.returned);
    const failing = await this.#listFailing();
    const hasFailedReviews = (name: string) => failing.has(resolveKnownName(name, tables));
    const connected = await listConnected(self, runtime.wall() - horizonMs, this.#parts, {
      interrupted,
      hasFailedReviews,
    });
    const names = new Set(connected.map(({ name }) => name));
    for (const name of this.#watches.keys()) if (!names.has(name)) this.#watches.delete(name);
    if (this.#hasMeshChanged) await this.#suspectUnfinishedReviews();
    const suspects = new Set(this.#suspects);
    this.#suspects.clear();
    const start = await loadReconciliationStart(self, tables);
    const budget = { ...ROUND_BUDGET };
    const dueAt = ({ name }: ConnectedRepository) => this.#watches.get(name)?.dueAt ?? 0;
    const compared: ConnectedRepository[] = [];
    // The longest overdue first, so that one repository cannot use up the budget of every round.
    for (const repository of connected.toSorted((a, b) => dueAt(a) - dueAt(b))) {
      const isDue = dueAt(repository) <= runtime.monotonic() || suspects.has(resolveKnownName(repository.name, tables));
      if (isDue && !this.#queue.isStopped && (await this.#compare(repository, start, budget)))
        compared.push(repository);
    }
    const toIds = (some: typeof connected) =>
      some.flatMap(({ key, name, isDormant }) => (isDormant ? [] : [key ?? name]));
    await this.#coverage.endRound(toIds(connected), toIds(compared));
  }

  async #listFailing(): Promise<ReadonlySet<string>> {
    const now = this.#parts.runtime.monotonic();
    if (now < this.#failing.until) return this.#failing.names;
    const { items } = await listReviewStates(this.#parts);
    const merged = await listMergedByOverride(this.#parts.tables);
    const late = await Promise.all(
      merged.map(async ({ subject }) => (await loadReviewState(subject, this.#parts)) ?? []),
    );
    const failed = [...items, ...late.flat()].filter(({ generals }) =>
      generals.some((each) => this.#failed.isRepairable(each)),
    );
    this.#failing = {
      names: new Set(failed.map(({ subject }) => getSubjectRepository(subject))),
      until: now + REPAIR_WAIT_MS.min,
    };
    return this.#failing.names;
  }

  async #suspectUnfinishedReviews(): Promise<void> {
    this.#hasMeshChanged = false;
    for (const { subject, state } of (await listReviewStates(this.#parts)).items) {
      const isWaiting = state === 'pending' || state === 'given-up';
      if (isWaiting) this.#suspects.add(getSubjectRepository(subject));
    }
  }

  /** @returns whether nothing is left to do in the repository */
  async #compare(repository: ConnectedRepository, start: number, budget: RoundBudget): Promise<boolean> {
    const { runtime } = this.#parts;
    const { name } = repository;
    const watch = this.#watches.get(name) ?? {
      reconciler: new RepositoryReconciler(this.#options, {
        ...this.#parts,
        coverage: this.#coverage,
        failed: this.#failed,
        signal: this.#queue.signal,
      }),
      isPolled: repository.key === undefined,
      dueAt: 0,
    };
    this.#watches.set(name, watch);
    try {
      const feed = await this.#parts.openFeed(name);
      const { isUnfinished, problem } = await watch.reconciler.run(feed, repository, start, budget);
      watch.problem = problem;
      watch.dueAt = runtime.monotonic() + (isUnfinished ? FOLLOW_UP_MS : RECONCILE_INTERVAL_MS);
      return !isUnfinished;
    } catch (error) {
      if (this.#queue.isStopped) return false;
      const { message, fix, retryAt = 0 } = asMeshError(error);
      const problem = `cannot check open pull requests for missing reviews: ${message}`;
      if (problem !== watch.problem?.problem)
        runtime.log.warn({ repository: name, problem, fix }, 'cannot reconcile; will retry');
      // The poller reports its own repositories, and `MissingRepositories` follows one that was deleted.
      watch.problem = repository.key === undefined || hasCategory(error, 'not-found') ? undefined : { problem, fix };
      watch.dueAt = runtime.monotonic() + Math.max(RECONCILE_INTERVAL_MS, retryAt - runtime.wall());
      // Taking away the access to a repository disconnects it.
      return hasCategory(error, 'not-found') || hasCategory(error, 'forbidden');
    }
  }
}

/** Whether the routes or a task have skipped the head. Most labels are set on pull requests that are reviewed. */
function wasSkipped(subject: string, { base, head }: PullRequest, tables: Tables): boolean {
  const commit = getRow(tables, 'pull_commits', pullCommitKey(subject, { base: base.ref, head: head.sha }));
  const ends = Object.keys(commit?.requests ?? {}).flatMap((id) =>
    Object.values<ReviewEnd>(getRow(tables, 'review_ends', id)?.ends ?? {}),
  );
  return commit?.unrouted !== undefined || ends.some(({ outcome }) => outcome === 'skipped');
}
