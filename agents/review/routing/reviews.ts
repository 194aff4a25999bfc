import { BoundedMap } from '#lib/bounded-map.ts';
import type { MeshEvent, PullRequest } from '#protocols/events/event.ts';
import type { EventId, SlotId } from '#protocols/ids.ts';
import { isSlotOfReviewer } from '#protocols/orgs/lent-work.ts';
import type { DistributionRecord, MeshRecord } from '#protocols/records/record.ts';
import type { ReviewStep } from '#protocols/work/dispatch.ts';
import type { Advice, Adviser, DecisionDraft, Standing, SupersededSlot } from '#roles/orchestrator/adviser.ts';
import type { Demand } from '#roles/orchestrator/routing/demand.ts';
import { type Placement, planPlacement } from '#roles/orchestrator/routing/distribution.ts';
import type { MeshView } from '#roles/orchestrator/routing/mesh-view.ts';
import type { ApproverOptions } from '#roles/policy/approvers.ts';
import { findLooseCommand } from '#roles/policy/loose-commands.ts';
import { parseQuestion } from '#roles/policy/question.ts';
import {
  canRequestReview,
  getHeadToReview,
  hasReviewableChange,
  isReply,
  isResumedReview,
  isReviewOfClosedPull,
  parseReviewCommand,
  parseReviewRetry,
  type ReviewedHead,
} from '#roles/policy/review.ts';
import { getReviewHeadState } from '#roles/policy/supersede.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getPermissionLookup } from '#roles/replica/queries/permissions.ts';
import { lookupEventPull } from '#roles/replica/tables/developed-pulls.ts';
import type { EventHistory, Task } from '#roles/replica/tables/event-history.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import { pickNewestHead } from '../tables/reviews.ts';
import { decideReview, unpinIfUnfit } from './decide-review.ts';
import {
  deriveExpiredProgress,
  deriveProgress,
  findSuccessor,
  isSameHead,
  type RequestProgress,
  type ReviewRequest,
} from './review-once.ts';

type ReviewRequestRows = Row<'reviews'>;

/** What is known about a pull request's reviews when an event of it is decided. */
interface ReviewSnapshot {
  /** Events that asked for a review before. */
  readonly asks: readonly ReviewRequest[];
  /** The pull request as the newest event described it, where this event does not. */
  readonly pull?: PullRequest;
}

/**
 * Number of pull requests whose decisions stay in memory: far more than are decided while a record is being written.
 */
const MAX_CACHED_PULLS = 1_000;
const MAX_SUPERSEDED_TASKS = 10_000;

/**
 * Tracks which general reviews which head of a pull request, and for which event, so that each general does so once.
 */
export class Reviews implements Adviser<ReviewSnapshot> {
  readonly #approvers: ApproverOptions;
  readonly #parts: EventHistoryParts;
  /** Decisions of this process. Their records may not be in the tables yet. */
  readonly #decided = new BoundedMap<string, ReviewRequestRows>(MAX_CACHED_PULLS);
  /** Tasks that end here because another event has their review. */
  readonly #superseded = new BoundedMap<string, true>(MAX_SUPERSEDED_TASKS);

  constructor(approvers: ApproverOptions, parts: EventHistoryParts) {
    this.#approvers = approvers;
    this.#parts = parts;
  }

  describe(event: MeshEvent, known?: ReviewSnapshot): Partial<Standing> {
    return { review: this.classify(event), pull: known?.pull };
  }

  classify(event: MeshEvent): ReviewStep | undefined {
    if (hasReviewableChange(event)) return 'changed';
    if (isReviewOfClosedPull(event)) return 'over';
    if (isReply(event)) return 'reply';
    // It gets a hint, and needs no model.
    if (findLooseCommand(event, this.#approvers) !== undefined) return undefined;
    // The general checks whose thread it is, and who may ask questions in it.
    const question = parseQuestion(event, this.#approvers);
    if (question?.isCommand === true) return 'question';
    // On its own pull request, the developer answers replies.
    if (question !== undefined)
      return lookupEventPull(event, this.#parts.tables) === undefined ? 'question' : undefined;
    const command = parseReviewCommand(event);
    if (command === undefined) return undefined;
    const permission = getPermissionLookup(event.id, this.#parts.tables)?.permission;
    if (!canRequestReview(event, this.#approvers, permission)) return undefined;
    return command.name === 'review' ? 'asked' : 'why';
  }

  /** Other requests matter if one may cover this event's review or, after the decision, supersede it. */
  planLoad(event: MeshEvent): (() => Promise<ReviewSnapshot | undefined>) | undefined {
    const head = getHeadToReview(event);
    if (head === undefined) return this.classify(event) === 'asked' ? () => this.#load(event) : undefined;
    const { [event.id]: own, ...others } = this.#readRequests(event.subject);
    const hasRival = Object.values(others).some((request) => own !== undefined || isSameHead(request, head));
    return hasRival ? () => this.#load(event, head) : undefined;
  }

  /** @param own the head that the event brings. A person's request brings none, and means the newest. */
  async #load(event: MeshEvent, own?: ReviewedHead): Promise<ReviewSnapshot | undefined> {
    const newest = pickNewestHead(getRow(this.#parts.tables, 'pull_heads', event.subject));
    const wanted = own ?? newest;
    if (wanted === undefined) return undefined;
    const pull = own === undefined && newest !== undefined ? await this.#loadPullRequest(newest.eventId) : undefined;
    const ids = Object.entries(this.#readRequests(event.subject)).flatMap(([id, request]) => {
      const isRelevant = isSameHead(request, wanted) || newest === undefined || isSameHead(request, newest);
      return id !== event.id && isRelevant ? [id as EventId] : [];
    });
    const histories = new Map(
      await Promise.all(ids.map(async (id) => [id, await loadEventHistory(id, this.#parts)] as const)),
    );
    const asks = this.#buildRequests(event, histories);
    return asks.length > 0 || pull !== undefined ? { asks, pull } : undefined;
  }

  decide(draft: DecisionDraft, known?: ReviewSnapshot): Advice | undefined {
    return decideReview(draft, () => this.#refresh(draft.event, known?.asks ?? []), this.#parts.tables);
  }

  place(demands: readonly Demand[], event: MeshEvent, view: MeshView): Placement | undefined {
    if (parseReviewRetry(event) === undefined) return undefined;
    const unpinned = demands.map((each) => unpinIfUnfit(each, view));
    return planPlacement(unpinned, event.subject, view);
  }

  /**
   * Adds the decisions about other events of the pull request that were made after `#load`. Nobody has taken their
   * tasks yet.
   */
  #refresh({ id, subject }: MeshEvent, asks: readonly ReviewRequest[]): ReviewRequest[] {
    const seen = new Set<string>([id, ...asks.map(({ eventId }) => eventId)]);
    const added = Object.entries(this.#readRequests(subject)).flatMap(([other, request]) => {
      if (seen.has(other)) return [];
      const progress = new Map(request.generals.map((general) => [general, 'idle' as const]));
      return [{ ...request, eventId: other as EventId, progress, state: undefined }];
    });
    return [...asks, ...added];
  }

  onDecided({ subject, eventId, at, number, review }: DistributionRecord): void {
    if (review === undefined || review.generals.length === 0) return;
    const { base, head, generals } = review;
    const asks = { ...this.#decided.get(subject), [eventId]: { at, number, base, head, generals } };
    this.#decided.set(subject, asks);
  }

  /** Owners on both sides of a partition may request the same review, and a newer head supersedes older reviews. */
  onRecord(record: MeshRecord): EventId[] | undefined {
    if (record.type !== 'distribution' || record.review === undefined) return undefined;
    return (Object.keys(this.#readRequests(record.subject)) as EventId[]).filter((id) => id !== record.eventId);
  }

  /** Returns the generals that any event has asked to review this pull request. */
  listEarlierGenerals(subject: string): string[] {
    return Object.values(this.#readRequests(subject)).flatMap(({ generals }) => generals);
  }

  findSuperseded(event: MeshEvent, tasks: readonly Task[], { asks }: ReviewSnapshot): readonly SupersededSlot[] {
    const own = this.#readRequests(event.subject)[event.id];
    const state = getReviewHeadState(event);
    // A review that a person requested, a replay, or one that resumes a failed review is never replaced.
    if (own === undefined || state === undefined || isResumedReview(event)) return [];
    const request = { ...own, eventId: event.id, progress: new Map(), state };
    const newest = pickNewestHead(getRow(this.#parts.tables, 'pull_heads', event.subject));
    return tasks.flatMap(({ slot, plan }) => {
      const general = own.generals.find((each) => isSlotOfReviewer(plan, each, own.generals));
      const by = general === undefined ? undefined : findSuccessor(general, request, asks, newest);
      if (by === undefined) return [];
      this.#superseded.set(keyOf(event.id, slot), true);
      return [[slot, by] as const];
    });
  }

  #buildRequests(event: MeshEvent, histories: ReadonlyMap<EventId, EventHistory>): ReviewRequest[] {
    return Object.entries(this.#readRequests(event.subject)).flatMap(([id, request]) => {
      const eventId = id as EventId;
      if (eventId === event.id) return [];
      const history = histories.get(eventId);
      const progress = new Map(
        request.generals.map((general) => [general, this.#deriveProgress(general, request.head, history)]),
      );
      const state = history?.event && getReviewHeadState(history.event);
      return [{ ...request, eventId, progress, state }];
    });
  }

  /** An event that was decided a moment ago has no records yet; one that ended long ago has none any more. */
  #deriveProgress(general: string, head: string, history: EventHistory | undefined): RequestProgress {
    if (history === undefined) return 'idle';
    if (history.event === undefined && history.distribution === undefined)
      return deriveExpiredProgress(general, head, getRow(this.#parts.tables, 'review_ends', history.eventId));
    if (history.distribution === undefined) return 'idle';
    return deriveProgress(general, head, history, (task) => this.#superseded.has(keyOf(history.eventId, task.slot)));
  }

  async #loadPullRequest(eventId: EventId): Promise<PullRequest | undefined> {
    return (await loadEventHistory(eventId, this.#parts)).event?.data.pullRequest;
  }

  #readRequests(subject: string): ReviewRequestRows {
    return { ...this.#decided.get(subject), ...getRow(this.#parts.tables, 'reviews', subject) };
  }
}

function keyOf(eventId: EventId, slot: SlotId): string {
  return `${eventId}\n${slot}`;
}
