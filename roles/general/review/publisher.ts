import { plural } from '../../../lib/plural.ts';
import { asMeshError } from '../../../protocols/errors.ts';
import type { EventId, PeerId } from '../../../protocols/ids.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import { HOUR_MS } from '../../../protocols/time.ts';
import { REMARK_PROVED } from '../../../protocols/work/proof.ts';
import { JudgementSchema, REMARKS_JUDGED } from '../../../protocols/work/verdicts.ts';
import { StandbyRunner, type Turn } from '../../policy/standby-runner.ts';
import type { Roster } from '../../ports/mesh/roster.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { CommittedRecord } from '../../ports/store/journal.ts';
import { getEventRow } from '../../replica/queries/subject-events.ts';
import { computeCheckDeadline } from './check/recorded-check.ts';
import { isRefreshedCheck } from './merge-check/commit-check.ts';
import { ClosedPullReader } from './outcomes/closed-pulls.ts';
import { findAffectedPull, findOutdatedSubjects } from './outdated.ts';
import { type PublishReviewOptions, type PublishReviewParts, publishReview } from './publish-review.ts';
import { loadPullRecords } from './pull-records.ts';
import { isUpToDate } from './summary-coverage.ts';
import { computeWaitDeadline } from './wait-deadline.ts';
import { rankReviewWriters } from './writers.ts';

export interface ReviewPublisherOptions extends PublishReviewOptions {
  readonly self: PeerId;
}

export interface ReviewPublisherParts extends PublishReviewParts {
  readonly roster: Pick<Roster, 'members'>;
  readonly runtime: Pick<Runtime, 'after' | 'random' | 'wall' | 'log'>;
}

/** A human-readable problem. */
interface PublishProblem {
  readonly text: string;
  readonly fix: string;
  /** Wall-clock time at which it expires. Default: it is shown until the subject is written. */
  readonly until?: number;
}

/**
 * Several generals finish within moments of each other, and table rows of received records appear a little later than
 * their commit.
 */
const DEBOUNCE_MS = 400;
/** Long enough for the previous node in the order to have recorded what it wrote. */
const TURN_MS = 45_000;
/** The first writer and its standbys; more are not needed. */
const MAX_WRITERS = 3;
/**
 * After a rejected write another node may have succeeded. If none has, the pull request's next event reports the
 * problem again.
 */
const REFUSAL_TTL_MS = HOUR_MS;
/** A forge that lags behind its webhook is polled with exponential backoff. After ten minutes its state is accepted. */
const MIN_LAG_BACKOFF_MS = 1_000;
const MAX_LAG_MS = 600_000;

/**
 * Publishes to pull requests for all generals. They record their findings; one node renders all of them
 * (`publish-review.ts`), and again whenever more arrive. Stateless: the records say what there is to do, so another
 * node can take over.
 */
export class ReviewPublisher {
  readonly #parts: ReviewPublisherParts;
  readonly #options: ReviewPublisherOptions;
  readonly #turns: StandbyRunner;
  readonly #closedPulls: ClosedPullReader;
  /** Cancel functions of the pending debounce timers. */
  readonly #debounceTimers = new Set<() => void>();
  #catchingUp: Promise<void> | undefined;
  /** Why a subject cannot be written. */
  readonly #problems = new Map<string, PublishProblem>();

  constructor(options: ReviewPublisherOptions, parts: ReviewPublisherParts) {
    this.#options = options;
    this.#parts = parts;
    this.#turns = new StandbyRunner({ self: options.self, turnMs: TURN_MS, failure: 'cannot post the review' }, parts);
    this.#closedPulls = new ClosedPullReader(options, parts);
    parts.journal.onCommit((entries) => this.#onCommit(entries));
  }

  /** Why reviews cannot be posted; undefined if they can. */
  get problem(): (Pick<PublishProblem, 'text' | 'fix'> & { readonly subject: string }) | undefined {
    const now = this.#parts.runtime.wall();
    for (const [subject, { until = now }] of this.#problems) if (until < now) this.#problems.delete(subject);
    const [first, ...others] = this.#problems;
    if (first === undefined) return undefined;
    const [subject, { text, fix }] = first;
    const more = others.length === 0 ? '' : ` and ${plural(others.length, 'other pull request')}`;
    return { subject, text: `cannot post the review of ${subject}${more}: ${text}`, fix };
  }

  /** Catches up in the background on work left from before the restart. */
  start(): void {
    this.#closedPulls.start();
    this.#catchingUp = this.#catchUp().catch((error: unknown) => {
      if (!this.#turns.isStopped) throw error;
    });
  }

  async #catchUp(): Promise<void> {
    for await (const subject of findOutdatedSubjects(this.#parts, this.#turns.signal)) this.#update(subject);
  }

  async stop(): Promise<void> {
    for (const cancel of this.#debounceTimers) cancel();
    const stopped = this.#turns.stop();
    await this.#closedPulls.stop();
    await this.#catchingUp;
    await stopped;
  }

  #onCommit(entries: readonly CommittedRecord[]): void {
    const records = entries.flatMap(({ decoded }) => (decoded.ok ? [decoded.record] : []));
    const events = new Set(records.flatMap(extractEventIds));
    const refreshed = records
      .filter(isRefreshedCheck)
      .flatMap(({ eventId }) => getEventRow(eventId, this.#parts.tables)?.subject ?? []);
    const changed = [...records.flatMap(extractJudgedSubjects), ...refreshed];
    if (events.size + changed.length === 0 || this.#turns.isStopped) return;
    const named = records.flatMap((record) => (record.type === 'done' ? (record.result.review?.subject ?? []) : []));
    const cancel = this.#parts.runtime.after(DEBOUNCE_MS, () => {
      this.#debounceTimers.delete(cancel);
      const { tables } = this.#parts;
      const affected = [...events].flatMap((id) => findAffectedPull(getEventRow(id, tables), tables) ?? []);
      for (const subject of new Set([...affected, ...named, ...changed])) this.#update(subject);
    });
    this.#debounceTimers.add(cancel);
  }

  #update(subject: string): void {
    this.#turns.add({
      key: subject,
      order: rankReviewWriters(subject, this.#parts.roster.members()).slice(0, MAX_WRITERS),
      facts: { subject },
      run: (turn) => this.#write(subject, turn),
    });
  }

  async #write(subject: string, { isFirst, signal }: Turn): Promise<number | undefined> {
    const { runtime } = this.#parts;
    try {
      const recorded = await loadPullRecords(subject, this.#parts);
      const { event } = recorded;
      if (event === undefined || (!isFirst && isUpToDate(subject, recorded))) return undefined;
      const until = computeWaitDeadline(recorded.open, {
        now: runtime.wall(),
        isOffered: (general) => this.#isOffered(general),
      });
      if (until > 0) return until - runtime.wall();
      const checkingMs = isFirst ? 0 : computeCheckDeadline(recorded, TURN_MS) - runtime.wall();
      // Checks again after one turn, because the verification may end long before its deadline.
      if (checkingMs > 0) return Math.min(checkingMs, TURN_MS);
      const age = runtime.wall() - recorded.at;
      const options = { ...this.#options, waitsForLag: age < MAX_LAG_MS };
      const outcome = await publishReview(subject, { ...recorded, event }, options, this.#parts, signal);
      this.#problems.delete(subject);
      return outcome === 'lagging' ? Math.max(MIN_LAG_BACKOFF_MS, age) : undefined;
    } catch (error) {
      if (!signal.aborted) this.#problems.set(subject, this.#toProblem(error));
      throw error;
    }
  }

  #toProblem(error: unknown): PublishProblem {
    const { message: text, fix, retryable } = asMeshError(error);
    return { text, fix, ...(!retryable && { until: this.#parts.runtime.wall() + REFUSAL_TTL_MS }) };
  }

  #isOffered(general: string): boolean {
    return this.#parts.roster
      .members()
      .some(({ live, presence }) => live && presence.load.some(({ name, rest }) => name === general && !rest));
  }
}

/** Pull requests with a proof or a withdrawal. A verification needs no update: the node that ran it publishes next. */
function extractJudgedSubjects(record: MeshRecord): readonly string[] {
  if (record.type !== 'action' || record.conversationId === undefined) return [];
  if (record.actionType === REMARK_PROVED) return [record.conversationId];
  if (record.actionType !== REMARKS_JUDGED) return [];
  const { verdicts = [] } = JudgementSchema.safeParse(record.payload).data ?? {};
  return verdicts.some(({ outcome }) => outcome === 'withdrawn') ? [record.conversationId] : [];
}

/** Events with a finished review, and events that have ended. */
function extractEventIds(record: MeshRecord): readonly EventId[] {
  if (record.type === 'done') return record.result.review === undefined ? [] : [record.eventId];
  return record.type === 'settled' || record.type === 'dead' ? [record.eventId] : [];
}
