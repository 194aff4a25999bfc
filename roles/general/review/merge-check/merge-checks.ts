import { BoundedMap } from '../../../../lib/bounded-map.ts';
import { asMeshError } from '../../../../protocols/errors.ts';
import type { PeerId } from '../../../../protocols/ids.ts';
import type { NodeCard } from '../../../../protocols/presence.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../protocols/time.ts';
import { REMARK_PROVED } from '../../../../protocols/work/proof.ts';
import { REVIEW_CHECK } from '../../../../protocols/work/review-state.ts';
import { REMARKS_JUDGED } from '../../../../protocols/work/verdicts.ts';
import { isPullRequestChange, isThreadChange } from '../../../policy/forges/forges.ts';
import { parseReviewCommand } from '../../../policy/review.ts';
import { StandbyRunner } from '../../../policy/standby-runner.ts';
import { rankWriters } from '../../../policy/writing-order.ts';
import type { Roster } from '../../../ports/mesh/roster.ts';
import type { Runtime } from '../../../ports/runtime.ts';
import { loadEventHistory } from '../../../replica/queries/event-histories.ts';
import { loadReconciliationStart } from '../../../replica/queries/reconciliation-start.ts';
import { getEventRow } from '../../../replica/queries/subject-events.ts';
import { getSubjectNumber, getSubjectRepository } from '../../../replica/tables/pulls.ts';
import { getRow, rangeRows } from '../../../replica/tables/rows.ts';
import type { PublishReviewParts } from '../publish-review.ts';
import { RecordDebouncer } from '../record-debouncer.ts';
import { type CommitCheckInput, updateCommitCheck } from './commit-check.ts';
import { findQueuedCommit, isQueueSubject, type QueuedCommit } from './merge-queue.ts';

export interface MergeChecksParts extends PublishReviewParts {
  readonly roster: Pick<Roster, 'members'>;
  readonly runtime: Pick<Runtime, 'after' | 'random' | 'wall' | 'log'>;
  /** A node with missing records might mistake a pending review for a finished one. */
  isReady(): boolean;
}

const TURN_MS = 20_000;
const NOT_READY_MS = 2_000;
/** Picks up work left by unavailable nodes, and states that change with time. Reads only this node's tables. */
const SWEEP_INTERVAL_MS = 5 * MINUTE_MS;
/** A write that the forge rejects is retried after this time, or on the next record about its pull request. */
const REFUSAL_TTL_MS = HOUR_MS;
/** Recent events that a starting node searches for commits of merge queues. */
const CATCH_UP_EVENTS = 500;
const MAX_REMEMBERED_PULLS = 1_000;
/** When a failed check is compared with the forge, by the cause of the update. */
const REFRESHES = {
  record: () => true,
  // Every event has one, also the echo of each comment that the mesh posts.
  distribution: () => false,
  sweep: isRefreshDue,
} satisfies Record<string, CommitCheckInput['isRefreshDue']>;

/** Reconciles the `mindmesh` check on every open pull request's head with its review state and findings (W12). */
export class MergeChecks {
  readonly #self: NodeCard;
  readonly #parts: MergeChecksParts;
  readonly #turns: StandbyRunner;
  /** By the subject of the pull request. */
  readonly #queued = new BoundedMap<string, QueuedCommit>(MAX_REMEMBERED_PULLS);
  readonly #problems = new Map<string, { readonly text: string; readonly fix: string; readonly until: number }>();
  readonly #debouncer: RecordDebouncer;
  /** Subject → repository name, for pull requests that are known only from a review command. */
  readonly #undescribed = new BoundedMap<string, string>(MAX_REMEMBERED_PULLS);
  #sweeping: Promise<void> = Promise.resolve();
  #cancelSweep: (() => void) | undefined;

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
    for (const [, { eventId }] of lines.filter(([, { subject }]) => isQueueSubject(subject)).reverse()) {
      const { event } = await loadEventHistory(eventId, this.#parts);
      if (event !== undefined) this.#rememberQueued(findQueuedCommit(event));
    }
    this.#sweep();
  }

  async stop(): Promise<void> {
    this.#debouncer.stop();
    this.#cancelSweep?.();
    await Promise.all([this.#turns.stop(), this.#sweeping]);
  }

  #sweep(): void {
    const { tables, runtime } = this.#parts;
    if (this.#turns.isStopped) return;
    this.#cancelSweep = runtime.after(SWEEP_INTERVAL_MS, () => this.#sweep());
    for (const [subject, { until }] of this.#problems) if (until < runtime.wall()) this.#problems.delete(subject);
    this.#sweeping = tables.range('open_pulls').then(
      (rows) => {
        for (const [subject] of rows) if (!this.#problems.has(subject)) this.#update(subject, 'sweep');
      },
      (error: unknown) =>
        runtime.log.warn(
          { problem: asMeshError(error).message },
          'cannot list open pull requests to update their checks; will retry',
        ),
    );
  }

  #onRecords(records: readonly MeshRecord[]): void {
    const bySubject = Map.groupBy(records, (record) => this.#findSubject(record));
    const isKnown = (subject: string) => this.#undescribed.has(subject) || this.#parts.tables.get('pulls', subject);
    for (const [subject, own] of bySubject) {
      if (subject === undefined || !isKnown(subject)) continue;
      this.#update(subject, own.every(({ type }) => type === 'distribution') ? 'distribution' : 'record');
    }
  }

  #findSubject(record: MeshRecord): string | undefined {
    if (record.type === 'action') return record.conversationId;
    if (record.type !== 'event')
      return 'eventId' in record && record.eventId
        ? getEventRow(record.eventId, this.#parts.tables)?.subject
        : undefined;
    const { event } = record;
    const queued = findQueuedCommit(event);
    this.#rememberQueued(queued);
    if (parseReviewCommand(event)?.name === 'review') this.#undescribed.set(event.subject, event.repository);
    return queued?.subject ?? event.subject;
  }

  #rememberQueued(queued: QueuedCommit | undefined): void {
    if (queued !== undefined) this.#queued.set(queued.subject, queued);
  }

  #update(subject: string, cause: keyof typeof REFRESHES): void {
    const order = this.#rankWriters(subject);
    if (cause === 'sweep' && order[0] !== this.#self.peer) return;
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
        return this.#write(subject, REFRESHES[cause], signal);
      },
    });
  }

  /** One node writes all checks of a repository. compat: 17d5b54b writes none, and has no `reconcilesSince`. */
  #rankWriters(subject: string): readonly PeerId[] {
    const members = this.#parts.roster.members().filter(({ presence }) => presence.card.reconcilesSince !== undefined);
    return rankWriters(getSubjectRepository(subject), { kind: 'check-run', subject }, members);
  }

  async #write(
    subject: string,
    isRefreshDue: CommitCheckInput['isRefreshDue'],
    signal: AbortSignal,
  ): Promise<number | undefined> {
    const { tables, runtime } = this.#parts;
    try {
      const pull = getRow(tables, 'pulls', subject) ?? (await this.#fetchPull(subject, signal));
      if (pull === undefined) return undefined;
      const input = { subject, pull, since: await loadReconciliationStart(this.#self, tables), isRefreshDue };
      const againMs = await updateCommitCheck(input, this.#parts, signal);
      const queued = pull.isOpen ? this.#queued.get(subject) : undefined;
      if (queued !== undefined) await updateCommitCheck({ ...input, queued }, this.#parts, signal);
      this.#problems.delete(subject);
      return againMs;
    } catch (error) {
      const { message: text, fix } = asMeshError(error);
      if (!signal.aborted) this.#problems.set(subject, { text, fix, until: runtime.wall() + REFUSAL_TTL_MS });
      throw error;
    }
  }

  async #fetchPull(subject: string, signal: AbortSignal): Promise<CommitCheckInput['pull'] | undefined> {
    const repository = this.#undescribed.get(subject);
    if (repository === undefined) return undefined;
    const pull = await this.#parts.forge.pullRequest({ repository, number: getSubjectNumber(subject) }, signal);
    const { base, head, draft: isDraft, merged: isMerged, state } = pull;
    const at = this.#parts.runtime.wall();
    return { base: base.ref, head: head.sha, isDraft, isMerged, isOpen: state === 'open', at };
  }
}

const TASK_RECORDS: ReadonlySet<string> = new Set(['distribution', 'failed', 'done', 'dead', 'superseded', 'retried']);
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
  if (record.type === 'action') return record.actionType === REMARKS_JUDGED || record.actionType === REMARK_PROVED;
  if (record.type !== 'event') return TASK_RECORDS.has(record.type);
  const { event } = record;
  const isRefreshing = event.hops === 0 && REFRESHING_KINDS.has(event.kind);
  return isPullRequestChange(event) || isThreadChange(event) || isRefreshing || isQueueSubject(event.subject);
}

/** Neither Gitea nor polling reports resolved threads: refresh on every sweep for an hour, then hourly for a day. */
function isRefreshDue(ageMs: number): boolean {
  return ageMs < HOUR_MS || (ageMs < DAY_MS && ageMs % HOUR_MS < SWEEP_INTERVAL_MS);
}
