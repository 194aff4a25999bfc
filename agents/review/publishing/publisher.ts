import { plural } from '#lib/plural.ts';
import { asMeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId, PeerId } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { REMARK_PROVED } from '#protocols/work/proof.ts';
import { JudgementSchema, REMARKS_JUDGED } from '#protocols/work/verdicts.ts';
import { StandbyRunner, type Turn } from '#roles/background/standby-runner.ts';
import type { QueueRuntime } from '#roles/background/work-queue.ts';
import { mayFinishChecks } from '#roles/policy/forges/forges.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { computeCheckDeadline } from '../check/recorded-check.ts';
import { ClosedPullReader } from '../outcomes/closed-pulls.ts';
import { isOverrideRecord } from '../overrides/overrides.ts';
import { loadPullRecords, type PullRecords } from '../pull-records.ts';
import { isThreadChangeRecord } from '../queries/thread-changes.ts';
import { findAffectedPull, findOutdatedSubjects } from './outdated.ts';
import { type PublishReviewOptions, type PublishReviewParts, publishReview } from './publish-review.ts';
import { RecordDebouncer } from './record-debouncer.ts';
import { isUpToDate } from './summary-coverage.ts';
import { computeWaitDeadline } from './wait-deadline.ts';
import { rankReviewWriters } from './writers.ts';

export interface ReviewPublisherOptions extends PublishReviewOptions {
  readonly self: PeerId;
}

export interface ReviewPublisherParts extends PublishReviewParts {
  readonly roster: Pick<Roster, 'members'>;
  readonly runtime: QueueRuntime;
}

/** A human-readable problem. */
interface PublishProblem {
  readonly text: string;
  readonly fix: string;
  /** Wall-clock time at which it expires. Default: it is shown until the subject is written. */
  readonly until?: number;
}

/** Long enough for the previous node in the order to have recorded what it wrote. */
const TURN_MS = 45_000;
/** While other reviews are awaited: no record triggers an update when their model or service goes down. */
const RECHECK_MS = 15_000;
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
  readonly #debouncer: RecordDebouncer;
  #catchingUp: Promise<void> | undefined;
  /** Why a subject cannot be written. */
  readonly #problems = new Map<string, PublishProblem>();

  constructor(options: ReviewPublisherOptions, parts: ReviewPublisherParts) {
    this.#options = options;
    this.#parts = parts;
    this.#turns = new StandbyRunner({ self: options.self, turnMs: TURN_MS, failure: 'cannot post the review' }, parts);
    this.#closedPulls = new ClosedPullReader(options, parts);
    this.#debouncer = new RecordDebouncer({ isRelevant, onRecords: (records) => this.#onRecords(records) }, parts);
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
    this.#debouncer.stop();
    const stopped = this.#turns.stop();
    await this.#closedPulls.stop();
    await this.#catchingUp;
    await stopped;
  }

  #onRecords(records: readonly MeshRecord[]): void {
    const { tables } = this.#parts;
    const changed = new Set(records.flatMap(extractJudgedSubjects));
    const checked = new Set<string>();
    for (const line of [...new Set(records.flatMap(extractEventIds))].flatMap((id) => getEventRow(id, tables) ?? [])) {
      const subject = findAffectedPull(line, tables);
      if (subject !== undefined) (mayFinishChecks(line) ? checked : changed).add(subject);
    }
    // The end of a check rarely changes anything. But this update replaces a pending one, which may have another cause.
    for (const subject of checked.difference(changed)) this.#update(subject, !this.#turns.has(subject));
    for (const subject of changed) this.#update(subject);
  }

  #update(subject: string, onlyIfOutdated = false): void {
    this.#turns.add({
      key: subject,
      order: rankReviewWriters(subject, this.#parts.roster.members()).slice(0, MAX_WRITERS),
      facts: { subject },
      run: (turn) => this.#write(subject, turn, onlyIfOutdated),
    });
  }

  async #write(subject: string, { isFirst, signal }: Turn, onlyIfOutdated: boolean): Promise<number | undefined> {
    const { runtime } = this.#parts;
    try {
      const recorded = await loadPullRecords(subject, this.#parts);
      const event = recorded.event ?? (await this.#loadDecidingEvent(recorded));
      if (event === undefined || ((onlyIfOutdated || !isFirst) && isUpToDate(subject, recorded))) return undefined;
      const until = computeWaitDeadline(recorded.open, {
        now: runtime.wall(),
        isOffered: (general) => this.#isOffered(general),
      });
      if (until > 0) return Math.min(until - runtime.wall(), isFirst ? RECHECK_MS : Number.POSITIVE_INFINITY);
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

  /** People also decide about remarks whose reviews have expired. */
  async #loadDecidingEvent({ decided }: PullRecords): Promise<MeshEvent | undefined> {
    const eventId = decided.at(-1)?.eventId;
    return eventId && (await loadEventHistory(eventId, this.#parts)).event;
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

function isRelevant(record: MeshRecord): boolean {
  return extractEventIds(record).length + extractJudgedSubjects(record).length > 0;
}

/**
 * Pull requests with a proof or a decision of a person. A verification needs no update: the node that ran it publishes
 * next.
 */
function extractJudgedSubjects(record: MeshRecord): readonly string[] {
  if (isOverrideRecord(record)) return [record.subject];
  if (record.type !== 'action' || record.conversationId === undefined) return [];
  const { conversationId, actionType, payload } = record;
  if (actionType === REMARK_PROVED || isThreadChangeRecord(record)) return [conversationId];
  if (actionType !== REMARKS_JUDGED) return [];
  const { verdicts = [] } = JudgementSchema.safeParse(payload).data ?? {};
  return verdicts.some(({ outcome }) => outcome === 'withdrawn') ? [conversationId] : [];
}

/** Events with a finished review, and events that have ended. */
function extractEventIds(record: MeshRecord): readonly EventId[] {
  if (record.type === 'done') return record.result.review === undefined ? [] : [record.eventId];
  return record.type === 'settled' || record.type === 'dead' ? [record.eventId] : [];
}
