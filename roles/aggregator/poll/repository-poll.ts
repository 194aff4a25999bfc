import type { Epoch } from '#protocols/ids.ts';
import { DAY_MS, HOUR_MS } from '#protocols/time.ts';
import { isUnavailable } from '../../policy/failure.ts';
import type { CursorStore, Feed, ThreadUpdate } from '../../ports/forge/feed.ts';
import type { Logger } from '../../ports/runtime.ts';
import { resolveKnownName } from '../../replica/tables/repository-names.ts';
import { type Cursor, parseCursor, type ThreadCursor } from './cursor.ts';
import type { EarlierPolling } from './earlier-polling.ts';
import { createReporter, type Reporter, type ReporterParts, selectNewActs } from './reporter.ts';
import { isSettling, isUpToDate, OVERLAP_MS, pollThread } from './thread-poll.ts';

/** For this long after a pull request or one of its checks has changed, its checks are read in every round. */
const ACTIVE_MS = HOUR_MS;
const MAX_ACTIVE_PULLS = 20;
/** An early poll reads the checks of only the most recently active pull requests. */
const MAX_EARLY_PULLS = 2;
/** The usual number of requests for each kind of read. The list is one on GitHub, but then a merge queue is read too. */
const REQUESTS = { list: 2, thread: 8, checks: 2 } as const;
const MAX_REMEMBERED_ISSUES = 2_000;
/** One failing thread must not block the others. After this many failures, the forge itself counts as down. */
const MAX_OUTAGES = 3;
const GAP_REPORT_MS = DAY_MS;

export interface RepositoryPollOptions {
  readonly org: string;
  readonly repository: string;
  /** Older acts are skipped: their events may have expired, so a duplicate would not be recognised. */
  readonly horizonMs: number;
}

export interface PollScope {
  /** A pull request whose checks are read in addition to the active ones. */
  readonly idlePull?: number;
  /** The poll is not part of a round, and reads only what is likely to be new. */
  readonly isEarly?: boolean;
}

export interface RepositoryPollParts extends ReporterParts {
  readonly feed: Feed;
  readonly cursors: CursorStore;
  readonly signal: AbortSignal;
  /** The current boot. */
  epoch(): Epoch;
  /** Returns undefined also while logs are still arriving. */
  findEarlierPolling(repository: string, boot: Epoch): Promise<EarlierPolling | undefined>;
}

/** Polls one repository. The cursor is saved after the events, so a crash leads only to duplicates (I2, I5). */
export class RepositoryPoll {
  readonly #options: RepositoryPollOptions;
  readonly #parts: RepositoryPollParts;
  readonly #report: Reporter;
  readonly #log: Logger;
  #cursor: Cursor | undefined;
  #saved: string | undefined;
  /** The forge's time in the latest round. */
  #now = 0;
  /** Kept until checks are read again. */
  #checkFailures: readonly unknown[] = [];
  #requests = 0;
  /** In monotonic milliseconds. */
  #restsUntil = 0;

  constructor(options: RepositoryPollOptions, parts: RepositoryPollParts) {
    this.#options = options;
    this.#parts = parts;
    this.#report = createReporter({ ...options, source: parts.feed.source }, parts);
    this.#log = parts.runtime.log.child({ repository: options.repository });
  }

  /** Returns the numbers of the open pull requests whose checks are not read in every round. */
  listIdlePulls(): number[] {
    return this.#listOpenPulls()
      .slice(this.#listActivePulls().length)
      .map(({ state }) => state.number);
  }

  /** Whether updates were skipped recently. */
  hasGap(): boolean {
    return this.#now > 0 && (this.#cursor?.skippedAt ?? 0) > this.#now - GAP_REPORT_MS;
  }

  /** Returns an estimate of the requests that all polls so far have sent. */
  countRequests(): number {
    return this.#requests;
  }

  /** Whether the forge has asked for a pause that has not ended. */
  isResting(): boolean {
    return this.#parts.runtime.monotonic() < this.#restsUntil;
  }

  /** Loads the cursor, or starts at the forge's current time. */
  async open(): Promise<Cursor> {
    this.#cursor ??= (await this.#load()) ?? (await this.#begin());
    await this.#save();
    return this.#cursor;
  }

  /**
   * Reports new acts. Yields after each thread, so that other repositories can be polled in between.
   * @returns the failures of individual threads and checks, which are retried in the next round
   */
  async *run({ idlePull, isEarly }: PollScope): AsyncGenerator<void, readonly unknown[]> {
    const cursor = await this.open();
    await this.#rewind(cursor);
    this.#requests += REQUESTS.list;
    const { items, now, cut, pauseMs = 0 } = await this.#parts.feed.listUpdated(cursor.since, this.#parts.signal);
    this.#restsUntil = this.#parts.runtime.monotonic() + pauseMs;
    this.#now = now;
    const since = Math.max(cursor.since, now - this.#options.horizonMs);
    const updates = items.filter(({ updatedAt }) => updatedAt >= since).sort((a, b) => a.updatedAt - b.updatedAt);
    if (cut || updates.length < items.length) {
      this.#log.warn({}, 'skipping updates that are too old or exceed the limit; they create no events');
      cursor.skippedAt = now;
    }
    const unread = isEarly ? selectUrgent(updates, cursor, now) : updates;
    const failures = yield* this.#tryEach(unread, (update) => this.#pollThread(update, cursor, since));
    if (updates.every((update) => isUpToDate(cursor.threads[update.number], update))) advance(cursor, items, now);
    const idle = this.#listOpenPulls().filter(({ state }) => state.number === idlePull);
    const checked = new Set([...this.#listActivePulls(isEarly ? MAX_EARLY_PULLS : MAX_ACTIVE_PULLS), ...idle]);
    if (checked.size > 0 || this.#listOpenPulls().length === 0)
      this.#checkFailures = yield* this.#tryEach(checked, (pull) => this.#pollChecks(pull, cursor));
    const queueFailures = yield* this.#tryEach([cursor], (each) => this.#pollQueue(each));
    await this.#save();
    return [...failures, ...this.#checkFailures, ...queueFailures];
  }

  async #load(): Promise<Cursor | undefined> {
    this.#saved = await this.#parts.cursors.load(this.#options.repository);
    if (this.#saved === undefined) return undefined;
    const cursor = parseCursor(this.#saved);
    if (cursor === undefined)
      this.#log.warn({}, 'the poll cursor is corrupt; resuming from the logs, or else skipping to the present');
    return cursor;
  }

  async #begin(): Promise<Cursor> {
    const { items, now, cut } = await this.#parts.feed.listOpenPulls(this.#parts.signal);
    if (cut) this.#log.warn({ followed: items.length }, 'too many open pull requests; tracking only the latest');
    this.#log.info({ since: new Date(now).toISOString() }, 'polling started');
    const threads = items.map((state) => [state.number, { state, readAt: 0, activeAt: 0, acts: {}, checks: {} }]);
    return { startedAt: now, since: now, threads: Object.fromEntries(threads), createdIn: this.#parts.epoch() };
  }

  /**
   * Moves a new cursor back to where a lost one was. Runs in every round, because a node with an empty disk looks like a
   * first install until a peer connects. Acts that are read again are duplicates of their events (I2).
   */
  async #rewind(cursor: Cursor): Promise<void> {
    const { repository, horizonMs } = this.#options;
    const earlier = cursor.createdIn && (await this.#parts.findEarlierPolling(repository, cursor.createdIn));
    if (!earlier) return;
    // Updates beyond the horizon are a gap only if the repository was no longer polled then.
    const since = Math.max(earlier.since, Math.min(earlier.aliveAt, cursor.startedAt - horizonMs));
    cursor.since = cursor.startedAt = Math.min(cursor.startedAt, since);
    cursor.createdIn = undefined;
    for (const thread of Object.values(cursor.threads)) thread.readAt = 0;
    this.#log.info({ since: new Date(cursor.since).toISOString() }, 'polling resumed from the logs');
  }

  async #save(): Promise<void> {
    const text = JSON.stringify(this.#cursor);
    if (text !== this.#saved) await this.#parts.cursors.save(this.#options.repository, text);
    this.#saved = text;
  }

  /** Returns the failures. */
  async *#tryEach<T>(items: Iterable<T>, poll: (item: T) => Promise<void>): AsyncGenerator<void, unknown[]> {
    const failures: unknown[] = [];
    for (const item of items) {
      if (this.#parts.signal.aborted || failures.filter(isUnavailable).length >= MAX_OUTAGES) break;
      await poll(item).catch((error: unknown) => failures.push(error));
      yield;
    }
    return failures;
  }

  async #pollThread(update: ThreadUpdate, { threads }: Cursor, since: number): Promise<void> {
    const known = threads[update.number];
    if (isUpToDate(known, update)) return;
    this.#requests += REQUESTS.thread;
    const context = { ...this.#parts, report: this.#report, log: this.#log, since, now: this.#now };
    const next = await pollThread(update, known, context);
    if (next !== undefined) threads[update.number] = next;
  }

  async #pollChecks(thread: ThreadCursor, { startedAt }: Cursor): Promise<void> {
    if (thread.state.pull === undefined) return;
    this.#requests += REQUESTS.checks;
    const lists = await Promise.allSettled(this.#parts.feed.listChecks(thread.state.pull, this.#parts.signal));
    const acts = lists.flatMap((list) => (list.status === 'fulfilled' ? list.value : []));
    const since = Math.max(startedAt, this.#now - this.#options.horizonMs);
    thread.checks = Object.fromEntries(Object.entries(thread.checks).filter(([, { at }]) => at >= since));
    for (const act of selectNewActs(acts, since, thread.checks)) {
      await this.#report(act, thread.checks);
      thread.activeAt = this.#now;
    }
    const failed = lists.find((list) => list.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }

  /** Skips pull requests that no event has described, because their commits would get no check. */
  async #pollQueue(cursor: Cursor): Promise<void> {
    const { feed, tables, signal } = this.#parts;
    const name = resolveKnownName(this.#options.repository, tables);
    const open = this.#listOpenPulls().map(({ state }) => state.number);
    const pulls = open.filter((number) => tables.get('pulls', `${name}#${number}`) !== undefined);
    if (feed.listQueued === undefined || pulls.length === 0) return;
    const recent = Object.entries(cursor.queued ?? {}).filter(([, { at }]) => at > this.#now - ACTIVE_MS);
    cursor.queued = Object.fromEntries(recent);
    for (const act of await feed.listQueued({ pulls, reported: Object.keys(cursor.queued) }, signal))
      await this.#report(act, cursor.queued);
  }

  /** Most recently active first. */
  #listOpenPulls(): ThreadCursor[] {
    return listByActivity(this.#cursor?.threads ?? {}).filter(({ state }) => state.isOpen && state.pull !== undefined);
  }

  #listActivePulls(limit = MAX_ACTIVE_PULLS): ThreadCursor[] {
    return this.#listOpenPulls()
      .filter(({ activeAt }) => activeAt > this.#now - ACTIVE_MS)
      .slice(0, limit);
  }
}

/** Omits threads that were just read, and puts new ones first, because a review may wait for them. */
function selectUrgent(updates: readonly ThreadUpdate[], { threads }: Cursor, now: number): ThreadUpdate[] {
  const rank = ({ number }: ThreadUpdate) => Number(threads[number] !== undefined);
  return updates.filter((each) => !isSettling(threads[each.number], each, now)).sort((a, b) => rank(a) - rank(b));
}

function listByActivity(threads: Cursor['threads']): ThreadCursor[] {
  return Object.values(threads).sort((a, b) => b.activeAt - a.activeAt);
}

/**
 * Moves the cursor past the updates that have left the overlap window, and drops the state behind it. In a quiet
 * repository the cursor does not move, so that the request stays the same and can be conditional.
 */
function advance(cursor: Cursor, updates: readonly ThreadUpdate[], now: number): void {
  for (const { updatedAt } of updates) {
    if (updatedAt < now - OVERLAP_MS) cursor.since = Math.max(cursor.since, updatedAt + 1_000);
  }
  const behind = listByActivity(cursor.threads).filter(({ state }) => state.updatedAt < cursor.since);
  const closed = behind.filter(({ state }) => !state.isOpen);
  const issues = behind.filter(({ state }) => state.isOpen && state.pull === undefined);
  for (const { state } of [...closed, ...issues.slice(MAX_REMEMBERED_ISSUES)]) delete cursor.threads[state.number];
}
