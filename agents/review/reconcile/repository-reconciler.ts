import { hasCategory } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { parseRepositoryName } from '#protocols/repositories/repository-name.ts';
import { MINUTE_MS, timestamp } from '#protocols/time.ts';
import { NORMALIZERS } from '#roles/aggregator/normalize.ts';
import { derivePolledId } from '#roles/aggregator/poll/act-matcher.ts';
import type { PollProblem } from '#roles/aggregator/poll/poller.ts';
import { isRepositoryPaused } from '#roles/policy/definitions/pause.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import { isNewHead } from '#roles/policy/forges/forges.ts';
import type { Feed, FeedRepository, FeedThread, PullState, ThreadState } from '#roles/ports/forge/feed.ts';
import type { Webhook } from '#roles/ports/ingest.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { repositoryIdKey } from '#roles/replica/tables/repository-keys.ts';
import { resolveSubjectName, withKnownName } from '#roles/replica/tables/repository-names.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import { listMergedByOverride } from '../overrides/merged.ts';
import { listOverrides } from '../overrides/overrides.ts';
import { appendRetry, withTeam } from '../queries/retry-review.ts';
import { createRetryEvent, deriveRetryId, type RetriedTask } from '../queries/review-retry.ts';
import { type HeadReview, loadHeadReview, type ReviewStateParts } from '../queries/review-state.ts';
import { REVIEW_TTL_MS } from '../tables/expire-reviews.ts';
import { getSubjectNumber, getSubjectRepository } from '../tables/pulls.ts';
import { type ConnectedRepository, toRepositoryFacts } from './connected.ts';
import type { Coverage } from './coverage.ts';
import type { FailedReviews } from './failed-reviews.ts';
import { OpenPulls } from './open-pulls.ts';
import { type OutdatedReviewParts, OutdatedReviews, type Repeat } from './outdated-reviews.ts';

/** The remaining budget of this round. */
export interface RoundBudget {
  /** Reviews to request. */
  requests: number;
  /** Pull requests to read. */
  reads: number;
}

export interface RepositoryReconcilerParts extends ReviewStateParts, OutdatedReviewParts {
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  readonly coverage: Pick<Coverage, 'getHorizonMs' | 'startedAt'>;
  readonly failed: Pick<FailedReviews, 'find'>;
}

export interface Comparison {
  /** Whether the repository should be compared again soon. */
  readonly isUnfinished: boolean;
  readonly problem?: Omit<PollProblem, 'repository'>;
}

/** Time for the webhook or the poll of an update to arrive. Its event has more detail than a comparison. */
const GRACE_MS = MINUTE_MS;
/** The owner of a pull request requests its retries. One that is this late was dropped. */
const RETRY_GRACE_MS = 3 * MINUTE_MS;
/** Ends the requests for a merged head if its generals keep skipping it, as when they do not know its override. */
const MAX_SKIPS_AFTER_MERGE = 3;

/** One comparison. Times are by the forge's clock. */
interface Round {
  readonly feed: Feed;
  readonly repository: FeedRepository;
  readonly now: number;
  /** Older heads are ignored. */
  readonly since: number;
  /** Wall clock. Earlier reviews are not repeated. */
  readonly start: number;
  readonly budget: RoundBudget;
  isUnfinished: boolean;
}

/** Why an event is written. */
interface EventCause extends Pick<Repeat, 'isResumed'> {
  readonly row: Row<'pulls'> | undefined;
  readonly isFirst?: boolean;
  readonly task?: RetriedTask;
}

interface ComparedPull extends Omit<ThreadState, 'text'> {
  readonly subject: string;
  readonly pull: PullState;
}

/** Compares the pull requests of one repository that get reviews with their states. */
export class RepositoryReconciler {
  readonly #options: { readonly self: NodeCard };
  readonly #parts: RepositoryReconcilerParts;
  readonly #openPulls = new OpenPulls();
  readonly #outdated: OutdatedReviews;
  /** By number: the update at which reading the pull request showed that there is nothing to do. */
  readonly #dismissed = new Map<number, number>();
  /** By number: since when the forge has shown what no event has reported. */
  readonly #unreportedSince = new Map<number, number>();

  constructor(options: { readonly self: NodeCard }, parts: RepositoryReconcilerParts) {
    this.#options = options;
    this.#parts = parts;
    this.#outdated = new OutdatedReviews(options.self.org, parts);
  }

  /** @param start when reconciliation began in this org */
  async run(feed: Feed, connected: ConnectedRepository, start: number, budget: RoundBudget): Promise<Comparison> {
    const { tables, signal, runtime } = this.#parts;
    const repository = await feed.readRepository(signal);
    const identity = toRepositoryFacts(repository);
    const key = repositoryIdKey(identity) ?? '';
    // Another repository has taken its name.
    if (connected.key !== undefined && connected.key !== key) return { isUnfinished: false };
    const { items, now, cut } = await this.#openPulls.list(feed, signal);
    const toForgeTime = (wall: number) => wall + Math.round((now - runtime.wall()) / MINUTE_MS) * MINUTE_MS;
    const firstEventAt = toForgeTime(getRow(tables, 'repositories', key)?.at ?? Number.POSITIVE_INFINITY);
    const connectedAt = connected.key === undefined ? Math.min(connected.since, firstEventAt) : firstEventAt;
    const horizonMs = connected.isDormant ? 0 : this.#parts.coverage.getHorizonMs(connected.key ?? connected.name);
    // Forges count whole seconds.
    const since = Math.floor(Math.max(connectedAt, toForgeTime(start), now - horizonMs) / 1_000) * 1_000;
    const round: Round = { feed, repository, now, since, start, budget, isUnfinished: false };
    this.#outdated.beginRound(repository.name, now, new Set(items.map(({ number }) => number)));
    const prefix = `${resolveSubjectName(identity, tables)}#`;
    const open = items.flatMap(({ pull, ...state }) =>
      pull ? [{ ...state, pull, subject: prefix + state.number }] : [],
    );
    const listed = new Set(open.map(({ number }) => number));
    const known = cut ? [] : (await tables.range('open_pulls', { prefix })).map(([subject]) => subject);
    const gone = known.filter((subject) => !listed.has(getSubjectNumber(subject)));
    const failures = [
      ...(await tryEach(open, (pull) => this.#compare(pull, round))),
      ...(await tryEach(await this.#listMerged(prefix), (pull) => this.#compare(pull, round))),
      ...(await tryEach(gone, (subject) => this.#confirmClosed(subject, round))),
    ];
    this.#forgetOthers(listed.union(new Set(gone.map(getSubjectNumber))));
    if (failures.length > 0) throw failures[0];
    return { isUnfinished: round.isUnfinished, problem: findProblem(connected, repository, cut ? items.length : 0) };
  }

  /** Returns those that were merged by override. An upgrade starts no backlog. */
  async #listMerged(prefix: string): Promise<ComparedPull[]> {
    const { tables, coverage } = this.#parts;
    const merged = (await listMergedByOverride(tables, prefix)).filter(({ row }) => row.at >= coverage.startedAt);
    return merged.map(({ subject, row: { time, base, head } }) => ({
      subject,
      number: getSubjectNumber(subject),
      updatedAt: time,
      isOpen: false,
      pull: { base, head },
    }));
  }

  async #compare(compared: ComparedPull, round: Round): Promise<void> {
    const { tables, runtime } = this.#parts;
    const { subject, number, updatedAt, isOpen, pull } = compared;
    const row = getRow(tables, 'pulls', subject);
    const isReported = !isOpen || (row !== undefined && isDescribedBy(row, pull));
    if (isReported) this.#unreportedSince.delete(number);
    if (row === undefined && updatedAt < round.since) return;
    if (!isReported && this.#awaitsEvent(number, updatedAt, round)) return;
    const now = runtime.wall();
    const review = await loadHeadReview(subject, { ...pull, isDraft: pull.isDraft === true, at: now }, this.#parts);
    if (!isOpen && isOverAfterMerge(review)) return;
    // A missing head is still requested during a pause, so that it gets its check.
    const names = [round.repository.name, getSubjectRepository(subject)];
    const isPaused = isRepositoryPaused(this.#parts.sets?.current()?.definitions, names);
    for (const { retry, nextAttemptAt = now } of isPaused ? [] : review.generals) {
      if (retry === undefined || now < nextAttemptAt + RETRY_GRACE_MS || !spend(round, 'requests')) continue;
      await appendRetry(retry, this.#parts);
    }
    const mayRequest = updatedAt >= round.since && this.#dismissed.get(number) !== updatedAt;
    if (mayRequest && isMissing(review) && (await this.#request(compared, review, row, round))) return;
    const isRecent = review.events.some(({ at }) => at >= round.start);
    const repeat =
      isRecent &&
      (isOpen || review.state.state !== 'skipped') &&
      !isPaused &&
      (await this.#outdated.find(compared, review, () => spendOrWait(round, 'reads')));
    if (repeat && (await this.#repeat(compared, repeat, row, round))) return;
    const repair = !isPaused && this.#parts.failed.find(review);
    if (repair && (await this.#repeat(compared, repair, row, round))) return;
    // Without this, `status` and the check would show an outdated state.
    const isWorthKnowing = row !== undefined || review.generals.length > 0 || listOverrides(subject, tables).length > 0;
    if (!isReported && isWorthKnowing) await this.#report(subject, row, round);
  }

  #awaitsEvent(number: number, updatedAt: number, round: Round): boolean {
    const since = Math.min(this.#unreportedSince.get(number) ?? updatedAt, updatedAt);
    this.#unreportedSince.set(number, since);
    const isWaiting = round.now < since + GRACE_MS;
    round.isUnfinished ||= isWaiting;
    return isWaiting;
  }

  /** @returns false if the head is too old for a request, or this request was already made */
  async #request(
    compared: ComparedPull,
    review: HeadReview,
    row: Row<'pulls'> | undefined,
    round: Round,
  ): Promise<boolean> {
    const { signal, runtime, tables } = this.#parts;
    const { number, pull, updatedAt } = compared;
    // Tasks that ended without a review make a new request possible.
    const ends = review.events.flatMap((event) => event.ends.map(({ eventId }) => eventId));
    const id = deriveId(round, ['request', number, pull.base, pull.head, ...[...new Set(ends)].sort()]);
    if (tables.get('ids', id) !== undefined) return false;
    const thread = await this.#readForRequest(compared, round);
    if (thread === undefined) return true;
    const head = await (await thread.readTimeline(round.since)).describeHead();
    const hasChangedSince = row !== undefined && row.time >= round.since && row.head !== pull.head;
    const isRetargeted = row !== undefined && row.base !== pull.base;
    const isRecent =
      !compared.isOpen || hasChangedSince || isRetargeted || Math.max(thread.createdAt, head.resumedAt) >= round.since;
    const pushedAt = isRecent ? round.now : (head.pushedAt ?? (await round.feed.readCommitTime?.(pull.head, signal)));
    if ((pushedAt ?? 0) < round.since) {
      this.#dismissed.set(number, updatedAt);
      return false;
    }
    spend(round, 'requests');
    const isFirst = getRow(tables, 'reviews', compared.subject) === undefined;
    // This node may have just forgotten a failed review that the others still count as done.
    const isResumed = (isFirst && round.now - Math.max(round.since, thread.createdAt) >= REVIEW_TTL_MS) || undefined;
    await this.#append(id, head, { row, isFirst, isResumed }, round);
    runtime.log.info({ subject: compared.subject, head: pull.head, eventId: id }, 'requested a missing review');
    return true;
  }

  /** Requests a review again, however old its head is. @returns false if these requests were already made */
  async #repeat(
    compared: ComparedPull,
    { cause, tasks, isResumed }: Repeat,
    row: Row<'pulls'> | undefined,
    round: Round,
  ): Promise<boolean> {
    const { runtime, tables } = this.#parts;
    const { subject, number, pull } = compared;
    const id = deriveId(round, ['exclusion', number, pull.base, pull.head, cause ?? '']);
    const isDue = cause !== undefined && tables.get('ids', id) === undefined;
    const due = tasks.filter((task) => tables.get('ids', deriveRetryId(task)) === undefined);
    if (!isDue && due.length === 0) return false;
    const thread = await this.#readForRequest(compared, round);
    if (thread === undefined) return true;
    const head = await (await thread.readTimeline(round.since)).describeHead();
    spend(round, 'requests');
    if (isDue) await this.#append(id, head, { row, isFirst: true, isResumed }, round);
    for (const task of due) await this.#append(deriveRetryId(task), head, { row, task }, round);
    runtime.log.info(
      { subject, head: pull.head },
      'requested a review that failed, or is no longer excluded or sufficient',
    );
    return true;
  }

  /** Returns undefined if the budget is spent, or the pull request has changed since it was listed. */
  async #readForRequest(
    { number, pull, updatedAt, isOpen }: ComparedPull,
    round: Round,
  ): Promise<FeedThread | undefined> {
    round.isUnfinished ||= round.budget.requests === 0;
    if (round.budget.requests === 0 || !spend(round, 'reads')) return undefined;
    const thread = await round.feed.readThread({ number, isPull: true, updatedAt }, this.#parts.signal);
    const { pull: current } = thread.state;
    if (thread.state.isOpen === isOpen && current?.head === pull.head && current.base === pull.base) return thread;
    round.isUnfinished = true;
    return undefined;
  }

  /** A list may skip an entry that moves between its pages, so the pull request itself is read. */
  async #confirmClosed(subject: string, round: Round): Promise<void> {
    const number = getSubjectNumber(subject);
    const row = getRow(this.#parts.tables, 'pulls', subject);
    if (row === undefined || this.#dismissed.get(number) === row.at) return;
    if (this.#awaitsEvent(number, round.now, round)) return;
    await this.#report(subject, row, round).catch((error: unknown) => {
      if (!hasCategory(error, 'not-found')) throw error;
      this.#dismissed.set(number, row.at);
    });
  }

  /** Records the pull request as the forge shows it, in an event that no built-in route sends to a general. */
  async #report(subject: string, row: Row<'pulls'> | undefined, round: Round): Promise<void> {
    const number = getSubjectNumber(subject);
    if (!spend(round, 'reads')) return;
    const thread = await round.feed.readThread({ number, isPull: true, updatedAt: 0 }, this.#parts.signal);
    const { isOpen, pull, updatedAt } = thread.state;
    if (pull === undefined || (isOpen && row !== undefined && isDescribedBy(row, pull))) return;
    const id = deriveId(round, ['state', number, updatedAt, row?.eventId ?? '']);
    await this.#append(id, (await thread.readTimeline(round.now)).describeState(), { row }, round);
  }

  async #append(
    id: EventId,
    { name, payload }: Webhook,
    { row, isFirst, isResumed, task }: EventCause,
    { feed, repository }: Round,
  ): Promise<void> {
    const { journal, tables, runtime } = this.#parts;
    const { host } = parseRepositoryName(repository.name);
    const options = { org: this.#options.self.org, host, receivedAt: runtime.wall() };
    const normalized = NORMALIZERS[feed.source](name, id, payload, options);
    if (normalized.status !== 'event' || tables.get('ids', id) !== undefined) return;
    const { data, ...envelope } = withKnownName(normalized.event, tables);
    // `reviews.pauseAfterCommits` does not apply to the first review.
    const pullRequest = data.pullRequest && { ...data.pullRequest, ...(isFirst && { commits: undefined }) };
    // The forge has just been read, so this is newer than any event before it.
    const time = new Date(Math.max(Date.parse(envelope.time), row?.time ?? 0)).toISOString();
    const current = {
      ...envelope,
      time,
      data: {
        ...data,
        pullRequest,
        facts: {
          ...data.facts,
          reconciled: true,
          ...(isFirst && { firstReview: true }),
          ...(isResumed && { resumed: true }),
        },
      },
    };
    const described = row?.isMerged ? await this.#toLatePush(current, row) : current;
    // The event of the task may have expired.
    const event =
      task === undefined
        ? described
        : createRetryEvent({ ...described, id: task.eventId }, await withTeam(task, this.#parts));
    await journal.append({ type: 'event', at: timestamp(runtime), event });
  }

  /** Describes a merged head as the late webhook of its push would, so that every node routes it and none reopens it. */
  async #toLatePush(event: MeshEvent, merge: Row<'pulls'>): Promise<MeshEvent> {
    const { repository, data } = event;
    if (data.pullRequest === undefined || !isNewHead(event)) return event;
    // Gitea's payload has the tip of the base branch, which now contains the change.
    const { base } = await this.#parts.forge.pullRequest(
      { repository, number: data.pullRequest.number },
      this.#parts.signal,
    );
    const pullRequest = { ...data.pullRequest, base, state: 'open', merged: false } as const;
    return { ...event, time: new Date(merge.time - 1).toISOString(), data: { ...data, pullRequest } };
  }

  #forgetOthers(numbers: ReadonlySet<number>): void {
    for (const memory of [this.#dismissed, this.#unreportedSince]) {
      for (const number of memory.keys()) if (!numbers.has(number)) memory.delete(number);
    }
  }
}

function isDescribedBy(row: Row<'pulls'>, { base, head, isDraft }: PullState): boolean {
  return row.isOpen && row.base === base && row.head === head && row.isDraft === (isDraft === true);
}

/** Later settings and routes do not apply to what is merged. */
function isOverAfterMerge({ state, events }: HeadReview): boolean {
  const skips = events.filter(({ ends }) => ends.some(({ cause }) => cause === 'closed'));
  return state.state === 'reviewed' || skips.length >= MAX_SKIPS_AFTER_MERGE;
}

/** A head whose review failed permanently is not missing. */
function isMissing({ commit, generals }: HeadReview): boolean {
  // compat: 0.2.0 reviews a head without recording it as a commit of the pull request.
  const isRequested = commit === undefined ? generals.length > 0 : commit.isForAll;
  return !isRequested || generals.some(({ reason, end }) => reason === 'lost' && end === undefined);
}

/** The same on every node, and under every name of the repository. */
function deriveId({ feed, repository }: Round, parts: readonly (string | number)[]): EventId {
  return derivePolledId(feed.source, String(repository.id), `reconciled ${parts.join(' ')}`);
}

function spend({ budget }: Round, kind: keyof RoundBudget): boolean {
  if (budget[kind] === 0) return false;
  budget[kind] -= 1;
  return true;
}

function spendOrWait(round: Round, kind: keyof RoundBudget): boolean {
  round.isUnfinished ||= round.budget[kind] === 0;
  return spend(round, kind);
}

/** Continues after a failure, so that one pull request cannot block the others. Returns the failures. */
async function tryEach<T>(items: readonly T[], run: (item: T) => Promise<void>): Promise<unknown[]> {
  const failures: unknown[] = [];
  for (const item of items) {
    if (failures.filter(isUnavailable).length >= 3) break;
    await run(item).catch((error: unknown) => failures.push(error));
  }
  return failures;
}

function findProblem(connected: ConnectedRepository, { name }: FeedRepository, cutAt: number): Comparison['problem'] {
  if (connected.key === undefined && name.toLowerCase() !== connected.name.toLowerCase()) {
    return {
      problem: `renamed to ${name}. Polling continues until another repository takes the old name`,
      fix: `Replace ${connected.name} with ${name} in ingest.poll.repositories.`,
    };
  }
  if (cutAt === 0) return undefined;
  return {
    problem: `too many open pull requests: only the ${cutAt} most recently updated are checked for missing reviews`,
    fix: 'Close stale pull requests.',
  };
}
