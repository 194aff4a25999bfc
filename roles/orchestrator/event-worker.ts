import { messageOf } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/event.ts';
import { type EventId, type SlotId, slotOf } from '../../protocols/ids.ts';
import { standsFor } from '../../protocols/lent-work.ts';
import { WIRE_VERSION } from '../../protocols/names.ts';
import type { DistributionRecord, MeshRecord } from '../../protocols/records/record.ts';
import { timestamp } from '../../protocols/time.ts';
import { headStateOf } from '../policy/supersede.ts';
import type { Journal } from '../ports/journal.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import { type Fact, isEnded, ofType, type Story, type Task } from '../replica/tables/event-history.ts';
import type { OpenEvent, OpenEvents } from './open-events.ts';
import type { People } from './people.ts';
import type { Planner } from './planner.ts';
import type { Reviews, ReviewsKnown } from './reviews/reviews.ts';
import { isRanked } from './routing/distribution.ts';
import type { SameActs } from './same-act.ts';
import { outcomeOf } from './settle.ts';
import { holderOf } from './task/holders.ts';
import type { TaskScheduler } from './task/scheduler.ts';

export interface EventWorkerOptions {
  /** How long to keep trying a slot. */
  readonly deadlineMs: number;
  /** How long to wait for a general that nobody offers. */
  readonly waitingDeadlineMs: number;
}

export interface EventWorkerParts {
  readonly journal: Journal;
  readonly events: OpenEvents;
  readonly planner: Planner;
  readonly acts: SameActs;
  readonly scheduler: TaskScheduler;
  /** Commands in members' comments. Absent: comments are not read for commands. */
  readonly people?: Pick<People, 'needsRecords' | 'recordsFor' | 'awaitsUntil'>;
  /** Absent: nobody reviews. */
  readonly reviews?: Pick<Reviews, 'needsLook' | 'look' | 'upToDate' | 'needless'>;
  readonly runtime: Runtime;
  readonly meter: Meter;
}

/**
 * Writes what the owner of an event decides about it: distributions, the ends of slots that nobody will do, and the end
 * of the event. Each step writes at most one of these.
 */
export class EventWorker {
  readonly #options: EventWorkerOptions;
  readonly #parts: EventWorkerParts;

  constructor(options: EventWorkerOptions, parts: EventWorkerParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /**
   * Resolves to true if a record was written, so that the story must be read again. Must not run twice at once for one
   * event.
   * @param mayAct false once the event has ended or has another owner, which may happen during every read
   */
  step(event: OpenEvent, story: Story, mayAct: () => boolean): Promise<boolean> {
    return this.#parts.acts.once(story, async (isDuplicate) => {
      if (!mayAct()) return false;
      if (isDuplicate && story.event !== undefined)
        return this.#write(this.#parts.planner.sameAct(story.event), event, story);
      if (this.#answerAwaitedUntil(story) !== undefined) return false;
      await this.#obey(story, mayAct);
      return this.#continue(event, story, mayAct);
    });
  }

  async #continue(event: OpenEvent, before: Story, mayAct: () => boolean): Promise<boolean> {
    const reviews = before.event && (await this.#parts.reviews?.look(before.event));
    // Records about this event may have arrived while those of other events were read.
    const story = reviews?.asks.length ? await this.#parts.events.storyOf(event) : before;
    // The scheduler has dropped the tasks of such an event. Given back to it, they would block their subject for ever.
    if (!mayAct()) return false;
    const record =
      this.#decision(event, story, reviews) ?? this.#ending(event, story, reviews) ?? this.#end(event, story);
    return record !== undefined && this.#write(record, event, story);
  }

  async #write(record: MeshRecord, event: OpenEvent, story: Story): Promise<true> {
    const position = await this.#parts.journal.append(record);
    this.#parts.events.add(event, position, record);
    this.#report(event.id, story.tasks, record);
    return true;
  }

  /**
   * Returns the first decision about an event, to be written in the same commit group; undefined if it cannot be made
   * yet.
   */
  decideAhead(event: MeshEvent, receivedAt: number): MeshRecord | undefined {
    const { people, reviews } = this.#parts;
    // A member's commands, and the answer whether the author is one, must be on disk before the decision.
    if (people !== undefined && (people.awaitsUntil(event) !== undefined || people.needsRecords(event)))
      return undefined;
    if (reviews?.needsLook(event)) return undefined;
    try {
      const record = this.#parts.planner.first(event, receivedAt);
      this.#report(event.id, [], record);
      return record;
    } catch (error) {
      this.#parts.runtime.log.error(
        { eventId: event.id, problem: messageOf(error) },
        'cannot decide event ahead of its commit',
      );
      return undefined;
    }
  }

  /**
   * Returns the end of an event, to be written in the same commit group as the last result; undefined while work is
   * left.
   */
  endAhead(event: OpenEvent, story: Story): MeshRecord | undefined {
    const record = story.settled === undefined ? this.#end(event, story) : undefined;
    if (record !== undefined) this.#report(event.id, story.tasks, record);
    return record;
  }

  /**
   * Monotonic milliseconds at which waiting for a general, or for GitHub's answer, ends; undefined if the event waits
   * for neither.
   */
  waitingEndsAt(story: Story): number | undefined {
    const answerUntil = this.#answerAwaitedUntil(story);
    if (answerUntil !== undefined) return answerUntil;
    return story.distribution?.waiting.length ? this.#abandonAt(story) : undefined;
  }

  /** Applies only before the first decision. */
  #answerAwaitedUntil({ event, distribution }: Story): number | undefined {
    return event === undefined || distribution !== undefined ? undefined : this.#parts.people?.awaitsUntil(event);
  }

  /** Executes commands before the first decision. Repeating this after a crash writes the same records. */
  async #obey({ event, distribution, receivedAt }: Story, mayAct: () => boolean): Promise<void> {
    const { people, journal, runtime } = this.#parts;
    if (people === undefined || event === undefined || distribution !== undefined) return;
    if (!people.needsRecords(event)) return;
    const records = await people.recordsFor(event, receivedAt ?? timestamp(this.#parts.runtime));
    if (!mayAct()) return;
    await Promise.all(records.map((record) => journal.append(record)));
    runtime.log.info({ eventId: event.id, by: event.actor, records: records.length }, 'commands executed');
  }

  #decision(event: OpenEvent, story: Story, reviews?: ReviewsKnown): DistributionRecord | undefined {
    const { planner, runtime } = this.#parts;
    const { distribution } = story;
    if (story.event === undefined) return undefined;
    if (distribution === undefined) {
      // Events of a subject that arrive together are looked at together but decided one after the other.
      const known = reviews && this.#parts.reviews?.upToDate(story.event, reviews);
      return planner.first(story.event, story.receivedAt ?? runtime.wall(), known);
    }
    const isWaiting = distribution.waiting.length > 0;
    if (!isWaiting && !event.replan) return undefined;
    const cancelled = this.#cancelledWaiting(event, distribution);
    if (cancelled.length > 0) return planner.giveUpWaiting(distribution, cancelled);
    event.replan = false;
    const again = planner.again(distribution, story.event, this.#taken(story));
    if (again !== undefined || !isWaiting || runtime.monotonic() < this.#abandonAt(story)) return again;
    for (const { general, reason } of distribution.waiting) {
      runtime.log.warn({ eventId: event.id, general, reason }, 'no node offered the general in time');
    }
    return planner.giveUpWaiting(distribution);
  }

  /** Any orchestrator may record a cancellation, but only the owner ends the waiting. */
  #cancelledWaiting(event: OpenEvent, { waiting }: DistributionRecord): DistributionRecord['waiting'] {
    const dropped = new Set(ofType(this.#parts.events.factsOf(event), 'dropped').map(({ record }) => record.slot));
    return waiting.filter(({ general, cluster }) => dropped.has(slotOf(general, cluster)));
  }

  #taken(story: Story): Set<SlotId> {
    const { scheduler } = this.#parts;
    return new Set(story.tasks.map(({ slot }) => slot).filter((slot) => scheduler.isTaken(story.eventId, slot)));
  }

  #ending(event: OpenEvent, story: Story, reviews?: ReviewsKnown): MeshRecord | undefined {
    if (reviews !== undefined && reviews.asks.length > 0) this.#giveUpReviews(event, story, reviews);
    this.#drive(event, story);
    for (const [slot, ending] of event.endings) {
      event.endings.delete(slot);
      const task = story.tasks.find((each) => each.slot === slot);
      if (task === undefined || isEnded(task)) continue;
      const round = ending.type === 'dead' && task.round > 0 && { round: task.round };
      return { v: WIRE_VERSION, at: timestamp(this.#parts.runtime), eventId: event.id, slot, ...ending, ...round };
    }
    return undefined;
  }

  /** Ends untaken reviews that another event already has, or that a newer head replaces. */
  #giveUpReviews(event: OpenEvent, { event: body, eventId, tasks }: Story, reviews: ReviewsKnown): void {
    const { scheduler } = this.#parts;
    const isIdle = (task: Task) =>
      !isEnded(task) && !scheduler.isTaken(eventId, task.slot) && holderOf(task) === undefined;
    const needless = body && this.#parts.reviews?.needless(body, tasks.filter(isIdle), reviews);
    for (const [slot, by] of needless ?? []) {
      scheduler.withdraw(eventId, slot);
      event.endings.set(slot, { type: 'superseded', by });
    }
  }

  /** Passes the tasks to the scheduler, which may end a task or ask for a new decision at once. */
  #drive(event: OpenEvent, story: Story): void {
    const { distribution } = story;
    if (distribution === undefined) return;
    const { subject, number } = distribution;
    const head = story.event && headStateOf(story.event);
    for (const task of story.tasks) {
      if (event.endings.get(task.slot)?.type === 'superseded') continue;
      const deadline = Math.max(distribution.deadline, (task.retried?.at ?? 0) + this.#options.deadlineMs);
      const isReview = distribution.review?.generals.some((general) => standsFor(task.plan, general)) === true;
      this.#parts.scheduler.update({ eventId: event.id, subject, number, deadline }, task, {
        ...(head && !isReview && { head }),
        ends: () => ({
          giveUpAt: this.#giveUpAt(event, task, story),
          abandonAt: this.#abandonAt(story, task.retried?.at),
        }),
      });
    }
  }

  #end(event: OpenEvent, story: Story): MeshRecord | undefined {
    const outcome = outcomeOf(story);
    if (outcome === undefined) return undefined;
    const decisions = ofType(this.#parts.events.factsOf(event), 'distribution').length;
    return {
      v: WIRE_VERSION,
      type: 'settled',
      at: timestamp(this.#parts.runtime),
      eventId: event.id,
      outcome,
      ...(story.retries > 0 && { retries: story.retries }),
      ...(decisions > 1 && { decisions }),
    };
  }

  /** An operator's retry restarts the deadline. */
  #giveUpAt(event: OpenEvent, { slot, retried }: Task, story: Story): number {
    const rankedAt = firstRankedAt(this.#parts.events.factsOf(event), slot);
    if (rankedAt === undefined) return this.#abandonAt(story, retried?.at);
    return this.#monotonicOf(Math.max(rankedAt, retried?.at ?? 0) + this.#options.deadlineMs);
  }

  #abandonAt({ receivedAt }: Story, retriedAt = 0): number {
    return this.#monotonicOf(
      Math.max(receivedAt ?? timestamp(this.#parts.runtime), retriedAt) + this.#options.waitingDeadlineMs,
    );
  }

  /** Records hold deadlines in wall-clock time; waiting uses the monotonic clock. */
  #monotonicOf(wall: number): number {
    const { runtime } = this.#parts;
    return runtime.monotonic() + (wall - runtime.wall());
  }

  #report(eventId: EventId, tasks: readonly Task[], record: MeshRecord): void {
    const { meter, runtime } = this.#parts;
    const { log } = runtime;
    if (record.type === 'distribution') {
      const { revision, rule, strategy, slots, waiting } = record;
      if (revision === 0) meter.count('mindos_distributions_total', { strategy: labelOf(strategy) });
      log.debug({ eventId, revision, rule, slots: slots.length, waiting: waiting.length }, 'event distributed');
    } else if (record.type === 'dead') {
      log.warn({ eventId, slot: record.slot, reason: record.reason }, 'task given up');
    } else if (record.type === 'superseded') {
      log.debug({ eventId, slot: record.slot, by: record.by }, 'task superseded');
    } else if (record.type === 'settled') {
      for (const { state } of tasks) meter.count('mindmesh_tasks_ended_total', { outcome: state });
      log.debug({ eventId, outcome: record.outcome }, 'event settled');
    }
  }
}

/** Wall-clock time of the first decision that ranked a node for the slot: trying began then. */
function firstRankedAt(facts: readonly Fact[], slot: SlotId): number | undefined {
  const times = facts.flatMap(({ record }) => {
    if (record.type !== 'distribution') return [];
    const plan = record.slots.find((each) => each.slot === slot);
    return plan?.candidates.some(isRanked) ? [record.at] : [];
  });
  return times.length === 0 ? undefined : Math.min(...times);
}

/** Metric labels are a closed set: several strategies at once count as `mixed`. */
function labelOf(strategy: string): string {
  return strategy.includes(',') ? 'mixed' : strategy;
}
