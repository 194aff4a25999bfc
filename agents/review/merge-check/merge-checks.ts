// The check `mindmesh` may allow a merge, so it must be right although reviews end on different nodes, webhooks get
// lost, and people resolve threads without an event (W12). So no task writes it: it is derived again from the state.
// 1. A relevant record, a change of nodes or settings, or a sweep every five minutes schedules an update.
// 2. All nodes rank the possible writers of a repository alike. Only the first writes, and only when it has caught up.
// 3. It loads the reviews of all open pull requests with that head, because a check belongs to a commit. If their
//    digest is that of the last write, it stops, unless a comparison with the forge is due (commit-check.ts).
// 4. It judges each pull request (verdict.ts). An override passes. Otherwise an unfinished review or an open serious
//    finding blocks, and passing needs evidence that the change was read or excluded.
// 5. It writes the worst of these verdicts, with the new digest.

import { BoundedMap } from '#lib/bounded-map.ts';
import { asMeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { PeerId } from '#protocols/ids.ts';
import { isBorrowedName } from '#protocols/orgs/lent-work.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import type { ParsedRepositorySettings } from '#protocols/repositories/read-repository-settings.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import { REMARK_PROVED } from '#protocols/work/proof.ts';
import { REVIEW_CHECK } from '#protocols/work/review-state.ts';
import { REMARKS_JUDGED } from '#protocols/work/verdicts.ts';
import { StandbyRunner } from '#roles/background/standby-runner.ts';
import { rankWriters } from '#roles/background/writing-order.ts';
import { isPullRequestChange, isThreadChange } from '#roles/policy/forges/forges.ts';
import { parseReviewCommand } from '#roles/policy/review.ts';
import type { AppliedDefinitions, SetHistory } from '#roles/ports/applied-definitions.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isLongOffline, withOfflineNodes } from '#roles/replica/queries/nodes/offline-nodes.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { withCurrentName } from '#roles/replica/tables/connections.ts';
import { resolveSubjectName } from '#roles/replica/tables/repository-names.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import { mayChangeSettings } from '../../repository/diff/review-scope.ts';
import { findRerunCommit } from '../followers/review-rerun.ts';
import { type HeadOverride, isOverrideRecord, listOverrides } from '../overrides/overrides.ts';
import type { PublishReviewParts } from '../publishing/publish-review.ts';
import { RecordDebouncer } from '../publishing/record-debouncer.ts';
import { listOpenPullsAt } from '../queries/commit-pulls.ts';
import { listRouteDigests } from '../queries/exclusions.ts';
import { loadReconciliationStart } from '../queries/reconciliation-start.ts';
import type { ReviewStateParts } from '../queries/review-state.ts';
import { isThreadChangeRecord } from '../queries/thread-changes.ts';
import { getSubjectNumber, getSubjectRepository } from '../tables/pulls.ts';
import { type CommitCheckInput, updateCommitCheck } from './commit-check.ts';
import { findQueuedCommit, isQueueSubject, outdatesQueuedCommit, type QueuedCommit } from './merge-queue.ts';
import { isSummaryRecord } from './summary-anchor.ts';

export interface MergeChecksParts extends PublishReviewParts, Pick<ReviewStateParts, 'knownSince'> {
  readonly roster: Pick<Roster, 'members'>;
  readonly runtime: Pick<Runtime, 'after' | 'random' | 'wall' | 'monotonic' | 'log'>;
  readonly sets?: Pick<AppliedDefinitions, 'current'> & SetHistory;
  /** A node with missing records might mistake a pending review for a finished one. */
  isReady(): boolean;
}

const TURN_MS = 20_000;
const NOT_READY_MS = 2_000;
/** Picks up work left by unavailable nodes, and states that change with time. Reads only this node's tables. */
const SWEEP_INTERVAL_MS = 5 * MINUTE_MS;
/** No record reports that a node is offline, or reachable again. */
const NODES_INTERVAL_MS = 10_000;
/** A write that the forge rejects is retried after this time, or on the next record about its pull request. */
const REFUSAL_TTL_MS = HOUR_MS;
/** Recent events that a starting node searches for commits of merge queues. */
const CATCH_UP_EVENTS = 500;
/** After this time, reconciliation has corrected what a late webhook reported. */
const LATE_WEBHOOK_MS = 15 * MINUTE_MS;
const MAX_REMEMBERED_PULLS = 1_000;
/** The pull requests of a repository share one read of its settings in a sweep, or after a push that changes them. */
const SETTINGS_TTL_MS = MINUTE_MS;
/** When a check is compared with the forge, by the cause of the update. */
const REFRESHES = {
  record: () => true,
  // Every event has one, also the echo of each comment that the mesh posts.
  distribution: () => false,
  settings: () => false,
  nodes: () => false,
  rerun: () => true,
  sweep: isRefreshDue,
} satisfies Record<string, CommitCheckInput['isRefreshDue']>;
type Cause = keyof typeof REFRESHES;

/** Reconciles the `mindmesh` check on every open pull request's head with its review state and findings (W12). */
export class MergeChecks {
  readonly #self: NodeCard;
  readonly #parts: MergeChecksParts;
  readonly #turns: StandbyRunner;
  /** By the subject of the pull request. */
  readonly #queued = new BoundedMap<string, QueuedCommit>(MAX_REMEMBERED_PULLS);
  readonly #problems = new Map<string, { readonly text: string; readonly fix: string; readonly until: number }>();
  readonly #debouncer: RecordDebouncer;
  /** Subject → repository name, for pull requests that are known only from a review command or a person's review. */
  readonly #undescribed = new BoundedMap<string, string>(MAX_REMEMBERED_PULLS);
  /** By the repository's name in subjects. */
  readonly #settings = new BoundedMap<string, { readonly read: ParsedRepositorySettings; readonly at: number }>(
    MAX_REMEMBERED_PULLS,
  );
  #cancelSweep: (() => void) | undefined;
  #cancelWatch: (() => void) | undefined;

  constructor({ self }: { readonly self: NodeCard }, parts: MergeChecksParts) {
    this.#self = self;
    this.#parts = parts;
    this.#turns = new StandbyRunner(
      { self: self.peer, turnMs: TURN_MS, failure: 'cannot update the review check' },
      parts,
    );
    this.#debouncer = new RecordDebouncer({ isRelevant, onRecords: (records) => this.#onRecords(records) }, parts);
  }

  /** Why checks cannot be written; undefined if they can. */
  get problem(): { readonly text: string; readonly fix: string } | undefined {
    const [[subject, first] = []] = this.#problems;
    const others = this.#problems.size > 1 ? ` and ${this.#problems.size - 1} more` : '';
    return (
      first && { text: `cannot update the ${REVIEW_CHECK} check of ${subject}${others}: ${first.text}`, fix: first.fix }
    );
  }

  async start(): Promise<void> {
    const lines = await rangeRows(this.#parts.tables, 'events', { limit: CATCH_UP_EVENTS });
    for (const [, { eventId, subject }] of lines.toReversed()) {
      if (!isQueueSubject(subject) && !this.#queued.has(subject)) continue;
      const { event } = await loadEventHistory(eventId, this.#parts);
      if (event !== undefined) this.#trackQueue(event);
    }
    this.#sweep();
    this.#watchNodes();
  }

  async stop(): Promise<void> {
    this.#debouncer.stop();
    this.#cancelSweep?.();
    this.#cancelWatch?.();
    await this.#turns.stop();
  }

  #sweep(): void {
    const { runtime } = this.#parts;
    if (this.#turns.isStopped) return;
    this.#cancelSweep = runtime.after(SWEEP_INTERVAL_MS, () => this.#sweep());
    for (const [subject, { until }] of this.#problems) if (until < runtime.wall()) this.#problems.delete(subject);
    this.#updateAll('open pull requests', 'sweep', () => this.#listOpen(''));
    this.#updateAll('overrides', 'sweep', () => this.#listOverriddenAhead());
  }

  /** Compares the checks with the tables after a long absence begins or ends, or the routes or the connected partners change. Only those that depend on it are written. */
  #watchNodes(before?: string): void {
    const { roster, runtime, sets } = this.#parts;
    if (this.#turns.isStopped) return;
    const peers = roster.members().flatMap(({ peer, live }) => (live || !isLongOffline(peer, this.#parts) ? peer : []));
    const partners = roster
      .members()
      .flatMap(({ peer, presence }) => presence.partners?.map((org) => peer + org) ?? []);
    const present = [
      ...peers.sort(),
      ...partners.sort(),
      ...listRouteDigests(roster, this.#self.org),
      sets?.current()?.stamp.id,
    ].join();
    this.#cancelWatch = runtime.after(NODES_INTERVAL_MS, () => this.#watchNodes(present));
    if (before !== undefined && before !== present)
      this.#updateAll('open pull requests', 'nodes', () => this.#listOpen(''));
  }

  async #listOpen(prefix: string): Promise<string[]> {
    const rows = await this.#parts.tables.range('open_pulls', { prefix });
    return rows.map(([subject]) => subject).filter((subject) => !this.#problems.has(subject));
  }

  async #listOverriddenAhead(): Promise<string[]> {
    const rows = await this.#parts.tables.range('overrides');
    return rows.map(([subject]) => subject).filter((subject) => this.#findOverrideAhead(subject) !== undefined);
  }

  /** Returns a recent override of a head that no event has described, as after a lost webhook. */
  #findOverrideAhead(subject: string): HeadOverride | undefined {
    const { tables, runtime } = this.#parts;
    const newest = listOverrides(subject, tables).findLast((each) => 'head' in each);
    if (newest === undefined || newest.at < runtime.wall() - DAY_MS) return undefined;
    const row = getRow(tables, 'pulls', subject);
    const isDescribed = row?.isOpen && row.head === newest.head && row.base === newest.base;
    const isOutdated = row !== undefined && row.at > newest.at && runtime.wall() > newest.at + LATE_WEBHOOK_MS;
    return isDescribed || isOutdated ? undefined : newest;
  }

  #updateAll(scope: string, cause: Cause, list: () => Promise<readonly string[]>): void {
    this.#turns.schedule(`${cause} of ${scope}`, async () => {
      for (const subject of await list()) this.#update(subject, cause);
    });
  }

  /** Handles the events that concern pull requests without being about one. */
  #onRepositoryEvent(event: MeshEvent): void {
    const { tables } = this.#parts;
    const sha = findRerunCommit(event);
    if (sha !== undefined) this.#updateAll(event.id, 'rerun', () => listOpenPullsAt(event, sha, tables));
    if (!mayChangeSettings(event)) return;
    const repository = resolveSubjectName(event, tables);
    this.#settings.delete(repository);
    this.#updateAll(repository, 'settings', () => this.#listOpen(`${repository}#`));
  }

  #onRecords(records: readonly MeshRecord[]): void {
    for (const record of records) if (record.type === 'event') this.#onRepositoryEvent(record.event);
    const bySubject = Map.groupBy(records, (record) => this.#findSubject(record));
    const isKnown = (subject: string) =>
      this.#undescribed.has(subject) || this.#parts.tables.get('pulls', subject) || this.#findOverrideAhead(subject);
    for (const [subject, own] of bySubject) {
      if (subject === undefined || !isKnown(subject)) continue;
      this.#update(
        subject,
        own.every((each) => each.type === 'distribution' || isSummaryRecord(each)) ? 'distribution' : 'record',
      );
    }
  }

  #findSubject(record: MeshRecord): string | undefined {
    if (record.type === 'action') return record.conversationId;
    if (isOverrideRecord(record)) return record.subject;
    if (record.type !== 'event') {
      const row = 'eventId' in record && record.eventId ? getEventRow(record.eventId, this.#parts.tables) : undefined;
      const startsReview = record.type === 'distribution' && Boolean(record.review?.generals.length);
      if (row !== undefined && startsReview) this.#undescribed.set(row.subject, row.repository);
      return row?.subject;
    }
    const { event } = record;
    const queued = this.#trackQueue(event);
    if (parseReviewCommand(event)?.name === 'review') this.#undescribed.set(event.subject, event.repository);
    return queued?.subject ?? event.subject;
  }

  #trackQueue(event: MeshEvent): QueuedCommit | undefined {
    const queued = findQueuedCommit(event);
    if (queued !== undefined) this.#queued.set(queued.subject, queued);
    if (outdatesQueuedCommit(event)) this.#queued.delete(event.subject);
    return queued;
  }

  #update(subject: string, cause: Cause): void {
    const order = this.#rankWriters(subject);
    if ((cause === 'sweep' || cause === 'nodes') && order[0] !== this.#self.peer) return;
    this.#turns.add({
      // An update that may not refresh must not replace one that does.
      key: `${cause} ${subject}`,
      // Pull requests of a repository may share a commit.
      group: getSubjectRepository(subject),
      order,
      facts: { subject },
      run: async ({ signal }) => {
        if (!this.#parts.isReady()) return NOT_READY_MS;
        // The first node retries for as long as it is live.
        if (this.#rankWriters(subject)[0] !== this.#self.peer) return undefined;
        return this.#write(subject, cause, signal);
      },
    });
  }

  /** One node writes all checks of a repository. */
  #rankWriters(subject: string): readonly PeerId[] {
    const members = this.#parts.roster.members();
    const order = rankWriters(getSubjectRepository(subject), { kind: 'check-run', subject }, members);
    const writers = members.filter(({ peer }) => order.includes(peer));
    // Only a node that runs the set knows which reviewers to wait for.
    const versions = new Map(writers.map(({ peer, presence }) => [peer, presence.definitions?.running?.version ?? 0]));
    return order.toSorted((a, b) => (versions.get(b) ?? 0) - (versions.get(a) ?? 0));
  }

  async #write(subject: string, cause: Cause, signal: AbortSignal): Promise<number | undefined> {
    const { tables, runtime } = this.#parts;
    try {
      const pull = await this.#loadPull(subject, signal);
      if (pull === undefined) return undefined;
      const input: CommitCheckInput = {
        subject,
        pull,
        since: await loadReconciliationStart(this.#self, tables),
        routes: listRouteDigests(this.#parts.roster, this.#self.org),
        set: this.#parts.sets?.current(),
        sets: this.#parts.sets,
        isForced: cause === 'rerun',
        isRefreshDue: REFRESHES[cause],
        loadSettings: (event) => this.#loadSettings(subject, event, cause, signal),
      };
      const parts = withOfflineNodes(this.#parts);
      const againMs = await updateCommitCheck(input, parts, signal);
      const queued = pull.isOpen ? this.#queued.get(subject) : undefined;
      if (queued !== undefined) await updateCommitCheck({ ...input, queued }, parts, signal);
      this.#problems.delete(subject);
      return againMs;
    } catch (error) {
      const { message: text, fix } = asMeshError(error);
      if (!signal.aborted) this.#problems.set(subject, { text, fix, until: runtime.wall() + REFUSAL_TTL_MS });
      throw error;
    }
  }

  async #loadSettings(
    subject: string,
    event: MeshEvent,
    cause: Cause,
    signal: AbortSignal,
  ): Promise<ParsedRepositorySettings> {
    const { forge, runtime } = this.#parts;
    const [key, at] = [getSubjectRepository(subject), runtime.wall()];
    const known = cause === 'record' || cause === 'rerun' ? undefined : this.#settings.get(key);
    if (known !== undefined && Math.abs(at - known.at) < SETTINGS_TTL_MS) return known.read;
    const read = await loadSettingsWithProblems({
      repository: event.repository,
      branch: event.data.defaultBranch,
      forge,
      reviewDefaults: this.#parts.reviewDefaults,
      signal,
    });
    this.#settings.set(key, { read, at });
    return read;
  }

  /** Asks the forge only if a command or a review is about a pull request, or a head, that the tables do not describe. */
  async #loadPull(subject: string, signal: AbortSignal): Promise<CommitCheckInput['pull'] | undefined> {
    const { tables } = this.#parts;
    const row = getRow(tables, 'pulls', subject);
    const override = this.#findOverrideAhead(subject);
    const comment = override && (await loadEventHistory(override.eventId, this.#parts)).event;
    const requested = row === undefined ? this.#undescribed.get(subject) : undefined;
    const repository = comment ? withCurrentName(comment, tables).repository : requested;
    if (repository === undefined) return row;
    const pull = await this.#parts.forge.pullRequest({ repository, number: getSubjectNumber(subject) }, signal);
    const { base, head, draft: isDraft, merged: isMerged, state } = pull;
    const at = this.#parts.runtime.wall();
    return { base: base.ref, head: head.sha, isDraft, isMerged, isOpen: state === 'open', at };
  }
}

const TASK_RECORDS: ReadonlySet<string> = new Set([
  'distribution',
  'failed',
  'done',
  'dead',
  'superseded',
  'retried',
  'session-order',
]);
/** People do these after they have resolved threads, which may cause no event of its own. */
const REFRESHING_KINDS: ReadonlySet<string> = new Set([
  'pr_commented',
  'review_commented',
  'review_submitted',
  'review_started',
  'pr_updated',
  'pr_labeled',
]);

function isRelevant(record: MeshRecord): boolean {
  if (isOverrideRecord(record) || isSummaryRecord(record)) return true;
  if (record.type === 'action')
    return record.actionType === REMARKS_JUDGED || record.actionType === REMARK_PROVED || isThreadChangeRecord(record);
  // A checkpoint shows whether a person at the partner is awaited.
  if (record.type === 'session') return isBorrowedName(record.general);
  if (record.type !== 'event') return TASK_RECORDS.has(record.type);
  const { event } = record;
  const isRefreshing = event.hops === 0 && REFRESHING_KINDS.has(event.kind);
  const isOfRepository =
    mayChangeSettings(event) || findRerunCommit(event) !== undefined || isQueueSubject(event.subject);
  return isPullRequestChange(event) || isThreadChange(event) || isRefreshing || isOfRepository;
}

/** Neither Gitea nor polling reports resolved threads: refresh on every sweep for an hour, then hourly for a day. */
function isRefreshDue(ageMs: number): boolean {
  return ageMs < HOUR_MS || (ageMs < DAY_MS && ageMs % HOUR_MS < SWEEP_INTERVAL_MS);
}
