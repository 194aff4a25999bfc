import type { ReviewStep } from '../../../protocols/dispatch.ts';
import type { MeshEvent, PullRequest } from '../../../protocols/event.ts';
import type { EventId, SlotId } from '../../../protocols/ids.ts';
import { standsFor } from '../../../protocols/lent-work.ts';
import type { DistributionRecord } from '../../../protocols/records/record.ts';
import type { ApproverOptions } from '../../policy/approvers.ts';
import { bringsChange, isReply, isReviewOver, mayAskReview, reviewCommandIn, reviewIn } from '../../policy/review.ts';
import { reviewStateOf } from '../../policy/supersede.ts';
import { loadStory, type StoryParts } from '../../replica/queries/event-histories.ts';
import { permissionAnswer } from '../../replica/queries/permissions.ts';
import type { Story, Task } from '../../replica/tables/event-history.ts';
import { newestHead } from '../../replica/tables/reviews.ts';
import { getRow, type Row } from '../../replica/tables/rows.ts';
import { isSameHead, type Progress, progressOf, type ReviewAsk, successorOf } from './review-once.ts';

type Asks = Row<'reviews'>;

/** What is known about a pull request's reviews when an event of it is decided. */
export interface ReviewsKnown {
  /** Events that asked for a review before. */
  readonly asks: readonly ReviewAsk[];
  /** The pull request as the newest event described it, where this event does not. */
  readonly pull?: PullRequest | undefined;
}

/** Most pull requests whose decisions stay in memory: far more than are decided while a record is being written. */
const REMEMBERED = 1_000;
const GIVEN_UP = 10_000;

/**
 * Tracks which general reviews which head of a pull request, and for which event, so that each general does so once.
 */
export class Reviews {
  readonly #approvers: ApproverOptions;
  readonly #parts: StoryParts;
  /** Decisions of this process. Their records may not be in the tables yet. */
  readonly #decided = new Map<string, Asks>();
  /** Tasks that end here because another event has their review. */
  readonly #givenUp = new Set<string>();

  constructor(approvers: ApproverOptions, parts: StoryParts) {
    this.#approvers = approvers;
    this.#parts = parts;
  }

  stepOf(event: MeshEvent): ReviewStep | undefined {
    if (bringsChange(event)) return 'changed';
    if (isReviewOver(event)) return 'over';
    if (isReply(event)) return 'reply';
    const command = reviewCommandIn(event);
    if (command === undefined) return undefined;
    const permission = permissionAnswer(event.id, this.#parts.tables)?.permission;
    if (!mayAskReview(event, this.#approvers, permission)) return undefined;
    return command.name === 'review' ? 'asked' : 'why';
  }

  /** True if the event cannot be decided without `look`. */
  needsLook(event: MeshEvent): boolean {
    const wanted = reviewIn(event);
    if (wanted === undefined) return this.stepOf(event) === 'asked';
    return Object.entries(this.#asksOf(event.subject)).some(([id, ask]) => id !== event.id && isSameHead(ask, wanted));
  }

  /** Returns the progress of reviews that may cover what this event asks for. */
  async look(event: MeshEvent): Promise<ReviewsKnown> {
    const own = reviewIn(event);
    const isAsked = own === undefined && this.stepOf(event) === 'asked';
    if (own === undefined && !isAsked) return { asks: [] };
    const newest = newestHead(getRow(this.#parts.tables, 'pull_heads', event.subject));
    const wanted = own ?? newest;
    if (wanted === undefined) return { asks: [] };
    const pull = isAsked && newest !== undefined ? await this.#pullIn(newest.eventId) : undefined;
    const ids = Object.entries(this.#asksOf(event.subject)).flatMap(([id, ask]) => {
      const isConcerned = isSameHead(ask, wanted) || newest === undefined || isSameHead(ask, newest);
      return id !== event.id && isConcerned ? [id as EventId] : [];
    });
    const stories = new Map(await Promise.all(ids.map(async (id) => [id, await loadStory(id, this.#parts)] as const)));
    return { asks: this.#asks(event, stories), ...(pull && { pull }) };
  }

  /**
   * Adds the decisions about other events of the pull request that were made after `look`. Nobody has taken their tasks
   * yet.
   */
  upToDate({ id, subject }: MeshEvent, known: ReviewsKnown): ReviewsKnown {
    const seen = new Set<string>([id, ...known.asks.map(({ eventId }) => eventId)]);
    const news = Object.entries(this.#asksOf(subject)).flatMap(([other, ask]) => {
      if (seen.has(other)) return [];
      const progress = new Map(ask.generals.map((general) => [general, 'idle' as const]));
      return [{ ...ask, eventId: other as EventId, progress, state: undefined }];
    });
    return news.length === 0 ? known : { ...known, asks: [...known.asks, ...news] };
  }

  /** Remembers a decision that is about to be recorded. */
  decided({ subject, eventId, at, number, review }: DistributionRecord): void {
    if (review === undefined || review.generals.length === 0) return;
    const { base, head, generals } = review;
    const asks = { ...this.#decided.get(subject), [eventId]: { at, number, base, head, generals } };
    this.#decided.delete(subject);
    this.#decided.set(subject, asks);
    for (const oldest of this.#decided.keys()) {
      if (this.#decided.size <= REMEMBERED) break;
      this.#decided.delete(oldest);
    }
  }

  /**
   * Returns the other events that asked for reviews of this pull request. A decision about one may make another
   * needless.
   */
  besides(eventId: EventId, subject: string): EventId[] {
    return (Object.keys(this.#asksOf(subject)) as EventId[]).filter((id) => id !== eventId);
  }

  /** Returns the untaken tasks of an event that another event makes needless, each with that event. */
  needless(
    event: MeshEvent,
    tasks: readonly Task[],
    { asks }: ReviewsKnown,
  ): readonly (readonly [slot: SlotId, by: EventId])[] {
    const own = this.#asksOf(event.subject)[event.id];
    const state = reviewStateOf(event);
    // A review that a person requested, or a replay, is never replaced.
    if (own === undefined || state === undefined) return [];
    const ask = { ...own, eventId: event.id, progress: new Map(), state };
    const newest = newestHead(getRow(this.#parts.tables, 'pull_heads', event.subject));
    return tasks.flatMap(({ slot, plan }) => {
      const general = own.generals.find((each) => standsFor(plan, each));
      const by = general === undefined ? undefined : successorOf(general, ask, asks, newest);
      if (by === undefined) return [];
      this.#giveUp(event.id, slot);
      return [[slot, by] as const];
    });
  }

  #asks(event: MeshEvent, stories: ReadonlyMap<EventId, Story>): ReviewAsk[] {
    return Object.entries(this.#asksOf(event.subject)).flatMap(([id, ask]) => {
      const eventId = id as EventId;
      if (eventId === event.id) return [];
      const story = stories.get(eventId);
      const progress = new Map(ask.generals.map((general) => [general, this.#progress(general, ask.head, story)]));
      const state = story?.event && reviewStateOf(story.event);
      return [{ ...ask, eventId, progress, state }];
    });
  }

  /** An event that was decided a moment ago has no records yet; one that ended long ago has none any more. */
  #progress(general: string, head: string, story: Story | undefined): Progress {
    if (story === undefined) return 'idle';
    if (story.event === undefined && story.distribution === undefined) return 'done';
    if (story.distribution === undefined) return 'idle';
    return progressOf(general, head, story, (task) => this.#givenUp.has(keyOf(story.eventId, task.slot)));
  }

  async #pullIn(eventId: EventId): Promise<PullRequest | undefined> {
    return (await loadStory(eventId, this.#parts)).event?.data.pullRequest;
  }

  #asksOf(subject: string): Asks {
    return { ...this.#decided.get(subject), ...getRow(this.#parts.tables, 'reviews', subject) };
  }

  #giveUp(eventId: EventId, slot: SlotId): void {
    this.#givenUp.add(keyOf(eventId, slot));
    for (const oldest of this.#givenUp) {
      if (this.#givenUp.size <= GIVEN_UP) break;
      this.#givenUp.delete(oldest);
    }
  }
}

function keyOf(eventId: EventId, slot: SlotId): string {
  return `${eventId}\n${slot}`;
}
