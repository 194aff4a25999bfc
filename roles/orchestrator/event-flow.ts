import { asMeshError } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/event.ts';
import { compareText, type EventId, EventIdSchema, type PeerId, type Position } from '../../protocols/ids.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import type { Committed } from '../ports/journal.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Tables } from '../ports/tables.ts';
import type { Story } from '../replica/tables/event-history.ts';
import { countPlaces } from '../replica/tables/places.ts';
import { getRow, rangeRows } from '../replica/tables/rows.ts';
import { Ahead } from './ahead.ts';
import { Awaited } from './awaited.ts';
import type { ClusterView } from './cluster-view.ts';
import { DelayQueue } from './delay-queue.ts';
import type { EventWorker } from './event-worker.ts';
import type { OpenEvent, OpenEvents } from './open-events.ts';
import { ownerOf } from './ownership.ts';
import { PriorityLimiter } from './priority-limiter.ts';
import { TakenOver } from './taken-over.ts';
import type { TaskScheduler } from './task/scheduler.ts';

export interface EventFlowOptions {
  readonly self: PeerId;
  /** How long this node only watches after its start, or after it became the owner of an event. */
  readonly graceMs: number;
}

export interface EventFlowParts {
  readonly tables: Tables;
  readonly runtime: Runtime;
  readonly clusterView: ClusterView;
  readonly events: OpenEvents;
  readonly scheduler: TaskScheduler;
  readonly worker: EventWorker;
}

/** Events processed at the same time: enough to fill a commit group. */
const EVENTS_AT_ONCE = 256;
/** Keeps an event that fails because of a bug from spinning. */
const FAULT_PAUSE_MS = 30_000;

/** Follows every open event and drives those that this node owns, one step at a time for each event. */
export class EventFlow {
  readonly #options: EventFlowOptions;
  readonly #parts: EventFlowParts;
  readonly #due: DelayQueue;
  readonly #awaited = new Awaited();
  readonly #ahead: Ahead;
  readonly #limiter: PriorityLimiter;
  readonly #work = new Set<Promise<void>>();
  /** Events whose first decision is being written in the same commit group. */
  readonly #decidedAhead = new Set<EventId>();
  /** Number of open events per subject, where the subject is known. */
  readonly #perSubject = new Map<string, number>();
  readonly #takenOver = new TakenOver();
  #hasResumed = false;
  #openings = new Map<string, string>();
  #orchestrators: readonly PeerId[] = [];
  /** Orchestrators before the last change, and when it happened. */
  #before: { readonly orchestrators: readonly PeerId[]; readonly until: number } = { orchestrators: [], until: 0 };
  #quietUntil = 0;
  #isRunning = false;

  constructor(options: EventFlowOptions, parts: EventFlowParts) {
    this.#options = options;
    this.#parts = parts;
    this.#limiter = new PriorityLimiter(EVENTS_AT_ONCE, () => parts.runtime.monotonic());
    this.#ahead = new Ahead({
      events: parts.events,
      worker: parts.worker,
      mayDecide: (event, act) => this.#mayDecide(event, act),
      mayEnd: (event) => this.#mayEnd(event),
    });
    this.#due = new DelayQueue(parts.runtime, (key) => this.change(EventIdSchema.parse(key), () => undefined));
  }

  /** Resumes open events in the background, in the order they arrived. */
  start(): void {
    this.#isRunning = true;
    this.#quietUntil = this.#now() + this.#options.graceMs;
    this.#orchestrators = this.#parts.clusterView.orchestrators;
    void this.#track(this.#resume());
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    this.#due.stop();
    await Promise.allSettled(this.#work);
  }

  /** Names of the generals that events of this node wait for. */
  get awaited(): readonly string[] {
    return this.#awaited.generals();
  }

  /**
   * Closes the events that a commit group settled and returns their ids: its other records about them no longer matter.
   */
  takeEnds(ids: Iterable<EventId>): ReadonlySet<EventId> {
    const ended = new Set<EventId>();
    if (!this.#isRunning) return ended;
    for (const id of ids) {
      // A `settled` record written without knowledge of a retry settles nothing.
      if (getRow(this.#parts.tables, 'settled', id) === undefined) continue;
      const known = this.#parts.events.get(id);
      if (known !== undefined) this.#close(known);
      ended.add(id);
    }
    return ended;
  }

  take(id: EventId, position: Position, record: MeshRecord): void {
    if (!this.#isRunning) return;
    const { events } = this.#parts;
    const event = events.get(id) ?? this.#unknown(id, record);
    if (event === undefined) return;
    if (event.subject !== undefined && event.owner !== this.#options.self) {
      events.forget(event);
    } else {
      events.add(event, position, record);
      this.#queue(event);
    }
  }

  /** Returns the records to write in the same commit group as `entries`. */
  ahead(entries: readonly Committed[]): readonly MeshRecord[] {
    const records = this.#isRunning && this.#hasResumed ? this.#ahead.recordsFor(entries) : [];
    for (const record of records) if (record.type === 'distribution') this.#decidedAhead.add(record.eventId);
    return records;
  }

  change(id: EventId, change: (event: OpenEvent) => void): void {
    const event = this.#parts.events.get(id);
    if (event === undefined) return;
    change(event);
    this.#queue(event);
  }

  /** Drops events that nobody has to process any more although the logs no longer say why (L5). */
  forget(ids: readonly EventId[]): void {
    for (const id of ids) {
      const event = this.#parts.events.get(id);
      if (event !== undefined) this.#close(event);
    }
  }

  /** Reacts to a change of nodes, loads or the status of a general. */
  refresh(): void {
    if (!this.#isRunning) return;
    const { clusterView, scheduler } = this.#parts;
    clusterView.refresh();
    if (this.#orchestrators.join() !== clusterView.orchestrators.join()) this.#updateOwners();
    this.#queueAwaited();
    scheduler.wake();
  }

  async #resume(): Promise<void> {
    try {
      for (const id of await this.#openIds()) {
        if (!this.#isRunning) return;
        const event = this.#parts.events.get(id) ?? this.#watch(id, false);
        // One after the other: events of a subject are numbered in the order in which they get here.
        await this.#parts.events.storyOf(event);
        this.#queue(event);
      }
      this.#hasResumed = true;
    } catch (error) {
      this.#parts.runtime.log.error({ problem: asMeshError(error).message }, 'cannot read open events');
    }
  }

  /** Sorted by arrival, as far as the logs tell. */
  async #openIds(): Promise<EventId[]> {
    const rows = [...(await rangeRows(this.#parts.tables, 'open'))].sort(
      ([, a], [, b]) => compareText(a.epoch, b.epoch) || compareText(a.origin, b.origin) || a.seq - b.seq,
    );
    return rows.map(([id]) => EventIdSchema.parse(id));
  }

  #unknown(id: EventId, record: MeshRecord): OpenEvent | undefined {
    if (record.type === 'event') return this.#openNew(record.event);
    // An operator retried a dead letter: the event was closed here and is open again.
    const isReopened = record.type === 'retried' && getRow(this.#parts.tables, 'open', id) !== undefined;
    return isReopened ? this.#watch(id, false) : undefined;
  }

  /**
   * Opens a new event; returns undefined if the event ended before its record arrived. Logs arrive in any order, so
   * other records about the event may be here already, even from before this node's start.
   */
  #openNew({ id, subject }: MeshEvent): OpenEvent | undefined {
    const { tables } = this.#parts;
    const isDecided = this.#decidedAhead.delete(id);
    if (getRow(tables, 'settled', id) !== undefined) return undefined;
    const open = this.#watch(id, countPlaces(id, tables) <= (isDecided ? 2 : 1));
    this.#identify(open, subject);
    return open;
  }

  #watch(id: EventId, isComplete: boolean): OpenEvent {
    const event = this.#parts.events.open(id, isComplete);
    event.actFrom = this.#quietUntil;
    return event;
  }

  #identify(event: OpenEvent, subject: string): void {
    if (event.subject !== undefined) return;
    event.subject = subject;
    this.#perSubject.set(subject, (this.#perSubject.get(subject) ?? 0) + 1);
    event.owner = ownerOf(subject, this.#orchestrators);
    event.actFrom = Math.max(event.actFrom, this.#takenOverUntil(subject));
    this.#watchFor(event);
  }

  #watchFor(event: OpenEvent): void {
    if (event.owner === this.#options.self && this.#now() < event.actFrom) this.#takenOver.add(event);
  }

  #endTakeover(event: OpenEvent): void {
    if (this.#takenOver.delete(event) && event.subject !== undefined) this.#parts.scheduler.retry(event.subject);
  }

  /** True while this node has not yet read all events that the subject had when this node took it over. */
  isTakingOver(subject: string): boolean {
    return this.#takenOver.has(subject);
  }

  /** A new event of a subject that was just taken over waits out the same grace period as the older ones (W2, W5). */
  #takenOverUntil(subject: string): number {
    const isTakenOver = ownerOf(subject, this.#orchestrators) !== ownerOf(subject, this.#before.orchestrators);
    return isTakenOver ? this.#before.until + this.#options.graceMs : 0;
  }

  /** True if no record mentions the event yet and no other event of its subject must be decided first. */
  #mayDecide({ id, subject }: MeshEvent, act?: string): boolean {
    if (this.#perSubject.has(subject)) return false;
    if (ownerOf(subject, this.#orchestrators) !== this.#options.self) return false;
    if (this.#now() < Math.max(this.#quietUntil, this.#takenOverUntil(subject))) return false;
    const { tables } = this.#parts;
    const isDuplicate = act !== undefined && getRow(tables, 'acts', act) !== undefined;
    return !isDuplicate && getRow(tables, 'ids', id) === undefined && countPlaces(id, tables) === 0;
  }

  #mayEnd(event: OpenEvent): boolean {
    const { owner, isRunning, isQueued, isComplete, replan, endings, actFrom } = event;
    if (owner !== this.#options.self || this.#now() < actFrom) return false;
    return isComplete && !isRunning && !isQueued && !replan && endings.size === 0;
  }

  /** Recomputes the owner of every open event after the set of orchestrators has changed (W5). */
  #updateOwners(): void {
    const { self, graceMs } = this.#options;
    this.#before = { orchestrators: this.#orchestrators, until: this.#now() };
    this.#orchestrators = this.#parts.clusterView.orchestrators;
    for (const event of this.#parts.events.all()) {
      if (event.subject === undefined) continue;
      const before = event.owner;
      event.owner = ownerOf(event.subject, this.#orchestrators);
      if (before === event.owner) continue;
      if (before === self) this.#release(event);
      if (event.owner !== self) continue;
      event.actFrom = Math.max(this.#quietUntil, this.#now() + graceMs);
      this.#watchFor(event);
      this.#queue(event);
    }
  }

  /** Queues the events that wait for a general whose available clusters have changed. */
  #queueAwaited(): void {
    const now = this.#parts.clusterView.openings(this.#awaited.generals());
    for (const [general, clusters] of now) {
      if (this.#openings.get(general) === clusters) continue;
      for (const event of this.#awaited.eventsFor(general)) this.#queue(event);
    }
    this.#openings = now;
  }

  #queue(event: OpenEvent): void {
    if (event.isQueued || !this.#isRunning) return;
    event.isQueued = true;
    if (!event.isRunning) this.#limiter.run('events', 'normal', () => this.#track(this.#workOn(event)));
  }

  #track(work: Promise<void>): Promise<void> {
    const tracked = work.finally(() => this.#work.delete(tracked));
    this.#work.add(tracked);
    return tracked;
  }

  async #workOn(event: OpenEvent): Promise<void> {
    event.isRunning = true;
    try {
      while (event.isQueued && this.#isOpen(event)) {
        event.isQueued = false;
        await this.#step(event);
      }
    } catch (error) {
      const problem = asMeshError(error).message;
      this.#parts.runtime.log.error({ eventId: event.id, problem }, 'event processing failed');
      event.isQueued = false;
      this.#due.set(event.id, this.#now() + FAULT_PAUSE_MS);
      this.#endTakeover(event);
    } finally {
      event.isRunning = false;
    }
  }

  async #step(event: OpenEvent): Promise<void> {
    const { events, worker } = this.#parts;
    const story = await events.storyOf(event);
    if (!this.#isOpen(event)) return;
    if (story.settled !== undefined) return this.#close(event);
    if (story.event === undefined) return;
    this.#identify(event, story.event.subject);
    if (event.owner !== this.#options.self) return this.#release(event);
    if (this.#now() < event.actFrom) return this.#due.set(event.id, event.actFrom);
    if (await worker.step(event, story, () => this.#mayAct(event))) event.isQueued = true;
    else if (this.#mayAct(event)) this.#rest(event, story);
  }

  #mayAct(event: OpenEvent): boolean {
    return this.#isOpen(event) && event.owner === this.#options.self && this.#now() >= event.actFrom;
  }

  /** The event may end, or this node may stop, during a read or write. */
  #isOpen(event: OpenEvent): boolean {
    return this.#isRunning && this.#parts.events.get(event.id) === event;
  }

  /** Nothing more can be written about the event for now, and the scheduler knows its tasks. */
  #rest(event: OpenEvent, story: Story): void {
    this.#await(event, story);
    this.#endTakeover(event);
  }

  #await(event: OpenEvent, story: Story): void {
    const { clusterView, worker } = this.#parts;
    const generals = [...new Set(story.distribution?.waiting.map(({ general }) => general))];
    this.#awaited.set(event, generals);
    const unseen = generals.filter((general) => !this.#openings.has(general));
    for (const [general, clusters] of clusterView.openings(unseen)) this.#openings.set(general, clusters);
    const endsAt = worker.waitingEndsAt(story);
    if (endsAt !== undefined) this.#due.set(event.id, endsAt);
  }

  /** Another node owns the event: from now on only its end is followed. */
  #release(event: OpenEvent): void {
    this.#parts.scheduler.drop(event.id);
    this.#awaited.delete(event);
    this.#due.clear(event.id);
    event.endings.clear();
    this.#parts.events.forget(event);
    this.#endTakeover(event);
  }

  #close(event: OpenEvent): void {
    this.#release(event);
    this.#parts.events.close(event);
    const { subject } = event;
    const open = subject === undefined ? undefined : this.#perSubject.get(subject);
    if (subject === undefined || open === undefined) return;
    if (open > 1) this.#perSubject.set(subject, open - 1);
    else this.#perSubject.delete(subject);
  }

  #now(): number {
    return this.#parts.runtime.monotonic();
  }
}
