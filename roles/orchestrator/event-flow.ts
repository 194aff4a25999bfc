// One orchestrator should decide about the events of a subject, in order, and another must continue if it fails. There
// is no election and no handover (W1, W2, W5):
// 1. Each node computes the owner of a subject by hashing it over the live orchestrators (ownership.ts).
// 2. All orchestrators follow all open events. The owner repeats one step for each: read the event's records, and write
//    the next one that is missing (event-worker.ts). So any node can continue from the records alone.
// 3. When the orchestrators change, a node drops the tasks of the subjects that it lost. A step checks again after each
//    read that the node is still the owner.
// 4. A new owner waits a grace period for the last records of the former one. It offers no task of a subject until it
//    has read all the subject's open events, because any of them may go first or already be running.
// 5. Likewise, an event with a new decision holds back the later ones of its subject until the scheduler has its tasks.
//    When a partition heals, many decisions arrive at once, and the steps of their events end in any order.
// In a partition, each side has an owner and a task may run twice. roles/effects/ reduces its writes to one.

import { KeyedLimiter } from '#lib/keyed-limiter.ts';
import { asMeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { compareText, type EventId, EventIdSchema, type PeerId, type Position } from '#protocols/ids.ts';
import type { DistributionRecord, MeshRecord } from '#protocols/records/record.ts';
import { DelayQueue } from '../background/delay-queue.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { CommittedRecord } from '../ports/store/journal.ts';
import type { Tables } from '../ports/store/tables.ts';
import type { EventHistory } from '../replica/tables/event-history.ts';
import { countEventRecords, listRecordPositions } from '../replica/tables/record-positions.ts';
import { getRow, rangeRows } from '../replica/tables/rows.ts';
import { AwaitedGenerals } from './awaited-generals.ts';
import type { ClusterView } from './cluster-view.ts';
import { CommitPiggyback } from './commit-piggyback.ts';
import type { EventWorker } from './event-worker.ts';
import type { OpenEvent, OpenEvents } from './open-events.ts';
import { areSameOwners, findOwner } from './ownership.ts';
import type { TaskScheduler } from './task/scheduler.ts';
import { UnscheduledEvents } from './unscheduled-events.ts';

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
const MAX_CONCURRENT_EVENTS = 256;
/** Keeps an event that fails because of a bug from spinning. */
const FAULT_RETRY_MS = 30_000;

/** Follows every open event and drives those that this node owns, one step at a time for each event. */
export class EventFlow {
  readonly #options: EventFlowOptions;
  readonly #parts: EventFlowParts;
  readonly #due: DelayQueue;
  readonly #awaited: AwaitedGenerals;
  readonly #piggyback: CommitPiggyback;
  readonly #limiter = new KeyedLimiter(MAX_CONCURRENT_EVENTS);
  readonly #inFlight = new Set<Promise<void>>();
  readonly #inFlightEvents = new Set<OpenEvent>();
  /** Events whose first decision is being written in the same commit group. */
  readonly #decidedAhead = new Set<EventId>();
  /** Number of open events per subject, where the subject is known. */
  readonly #openBySubject = new Map<string, number>();
  readonly #unscheduled = new UnscheduledEvents();
  #hasResumed = false;
  #openings = new Map<string, string>();
  #owners: readonly PeerId[] = [];
  /** Orchestrators before the last change, and when it happened. */
  #previous: { readonly owners: readonly PeerId[]; readonly until: number } = { owners: [], until: 0 };
  #graceUntil = 0;
  #isRunning = false;

  constructor(options: EventFlowOptions, parts: EventFlowParts) {
    this.#options = options;
    this.#parts = parts;
    this.#piggyback = new CommitPiggyback({
      events: parts.events,
      worker: parts.worker,
      canDecide: (event, act) => this.#canDecide(event, act),
      canEnd: (event) => this.#canEnd(event),
    });
    this.#awaited = new AwaitedGenerals({ ...parts, wake: (events) => this.#wake(events) });
    this.#due = new DelayQueue(parts.runtime, (key) => this.change(EventIdSchema.parse(key), () => undefined));
  }

  /** Resumes open events in the background, in the order they arrived. */
  start(): void {
    this.#isRunning = true;
    this.#graceUntil = this.#now() + this.#options.graceMs;
    this.#owners = this.#parts.clusterView.owners;
    void this.#track(this.#resume());
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    this.#due.stop();
    await Promise.allSettled([...this.#inFlight, this.#awaited.stop()]);
  }

  /** Names of the generals that events of this node wait for. */
  get awaited(): readonly string[] {
    return this.#awaited.generals();
  }

  /**
   * Closes the events that a commit group settled and returns their ids: its other records about them no longer matter.
   */
  closeSettled(ids: Iterable<EventId>): ReadonlySet<EventId> {
    const ended = new Set<EventId>();
    if (!this.#isRunning) return ended;
    for (const id of ids) {
      // A `settled` record written without knowledge of a retry settles nothing.
      if (getRow(this.#parts.tables, 'settled', id) === undefined) continue;
      const known = this.#parts.events.get(id);
      if (known !== undefined) this.#close(known);
      this.#decidedAhead.delete(id);
      ended.add(id);
    }
    return ended;
  }

  applyRecord(id: EventId, position: Position, record: MeshRecord): void {
    if (!this.#isRunning) return;
    const { events } = this.#parts;
    const event = events.get(id) ?? this.#openUnknown(id, record);
    if (event === undefined) return;
    if (event.subject !== undefined && event.owner !== this.#options.self) {
      events.evict(event);
    } else {
      events.add(event, position, record);
      if (record.type === 'distribution') this.#unscheduled.add(event, record.number);
      this.#enqueue(event);
    }
  }

  /** Returns the records to write in the same commit group as `entries`. */
  recordsAhead(entries: readonly CommittedRecord[]): readonly MeshRecord[] {
    const records = this.#isRunning && this.#hasResumed ? this.#piggyback.buildRecords(entries) : [];
    for (const record of records) if (record.type === 'distribution') this.#decidedAhead.add(record.eventId);
    return records;
  }

  change(id: EventId, change: (event: OpenEvent) => void): void {
    const event = this.#parts.events.get(id);
    if (event === undefined) return;
    change(event);
    this.#enqueue(event);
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
    if (!areSameOwners(this.#owners, clusterView.owners)) this.#updateOwners();
    this.#outdateAwaited();
    scheduler.wake();
  }

  /** Decides again about all events that wait for a general, because the node that they wait for may have changed. */
  reconsiderAwaited(): void {
    this.#openings.clear();
    this.refresh();
  }

  async #resume(): Promise<void> {
    try {
      for (const id of await this.#loadOpenIds()) {
        if (!this.#isRunning) return;
        const event = this.#parts.events.get(id) ?? this.#watch(id, false);
        // One after the other: events of a subject are numbered in the order in which they get here.
        await this.#parts.events.loadHistory(event);
        this.#enqueue(event);
      }
      this.#hasResumed = true;
    } catch (error) {
      this.#parts.runtime.log.error(
        { problem: asMeshError(error).message },
        'cannot read open events; restart the node to resume them',
      );
    }
  }

  /** Sorted by arrival, as far as the logs show it. */
  async #loadOpenIds(): Promise<EventId[]> {
    const rows = [...(await rangeRows(this.#parts.tables, 'open'))].sort(
      ([, a], [, b]) => compareText(a.epoch, b.epoch) || compareText(a.origin, b.origin) || a.seq - b.seq,
    );
    return rows.map(([id]) => EventIdSchema.parse(id));
  }

  #openUnknown(id: EventId, record: MeshRecord): OpenEvent | undefined {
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
    const open = this.#watch(id, countEventRecords(id, tables) <= (isDecided ? 2 : 1));
    this.#identify(open, subject);
    const hasUnreadDecision =
      !open.isComplete && listRecordPositions(id, tables, { types: ['distribution'] }).length > 0;
    if (hasUnreadDecision && open.owner === this.#options.self) this.#unscheduled.add(open);
    return open;
  }

  #watch(id: EventId, isComplete: boolean): OpenEvent {
    const event = this.#parts.events.open(id, isComplete);
    event.actFrom = this.#graceUntil;
    return event;
  }

  #identify(event: OpenEvent, subject: string): void {
    if (event.subject !== undefined) return;
    event.subject = subject;
    this.#openBySubject.set(subject, (this.#openBySubject.get(subject) ?? 0) + 1);
    event.owner = findOwner(subject, this.#owners);
    event.actFrom = Math.max(event.actFrom, this.#takeoverGraceEnd(subject));
    this.#trackTakeover(event);
  }

  #trackTakeover(event: OpenEvent): void {
    if (event.owner === this.#options.self && this.#now() < event.actFrom) this.#unscheduled.add(event);
  }

  #endHold(event: OpenEvent): void {
    if (this.#unscheduled.delete(event) && event.subject !== undefined) this.#parts.scheduler.retry(event.subject);
  }

  /**
   * True while the scheduler may not know a task that goes first (W2): an earlier event of the subject has not
   * been read since its takeover or its last decision, or waits for the general and has not been woken.
   */
  isHeldBack(general: string, subject: string, number: number): boolean {
    return this.#unscheduled.hasBefore(subject, number) || this.#awaited.holdsBack(general, subject, number);
  }

  /** A new event of a subject that was just taken over waits out the same grace period as the older ones (W2, W5). */
  #takeoverGraceEnd(subject: string): number {
    const isTakenOver = findOwner(subject, this.#owners) !== findOwner(subject, this.#previous.owners);
    return isTakenOver ? this.#previous.until + this.#options.graceMs : 0;
  }

  /** True if no record mentions the event yet and no other event of its subject must be decided first. */
  #canDecide({ id, subject }: MeshEvent, act?: string): boolean {
    if (this.#openBySubject.has(subject)) return false;
    if (findOwner(subject, this.#owners) !== this.#options.self) return false;
    if (this.#now() < Math.max(this.#graceUntil, this.#takeoverGraceEnd(subject))) return false;
    const { tables } = this.#parts;
    const isDuplicate = act !== undefined && getRow(tables, 'acts', act) !== undefined;
    return !isDuplicate && getRow(tables, 'ids', id) === undefined && countEventRecords(id, tables) === 0;
  }

  #canEnd(event: OpenEvent): boolean {
    const { owner, isRunning, isQueued, isComplete, replan, endings, actFrom } = event;
    if (owner !== this.#options.self || this.#now() < actFrom) return false;
    return isComplete && !isRunning && !isQueued && !replan && endings.size === 0;
  }

  /** Recomputes the owner of every open event after the set of orchestrators has changed (W5). */
  #updateOwners(): void {
    const { self, graceMs } = this.#options;
    this.#previous = { owners: this.#owners, until: this.#now() };
    this.#owners = this.#parts.clusterView.owners;
    for (const event of this.#parts.events.all()) {
      if (event.subject === undefined) continue;
      const previousOwner = event.owner;
      event.owner = findOwner(event.subject, this.#owners);
      if (previousOwner === event.owner) continue;
      if (previousOwner === self) this.#release(event);
      if (event.owner !== self) continue;
      event.actFrom = Math.max(this.#graceUntil, this.#now() + graceMs);
      this.#trackTakeover(event);
      this.#enqueue(event);
    }
  }

  /** Outdates the decisions that wait for a general whose available clusters have changed. */
  #outdateAwaited(): void {
    const now = this.#parts.clusterView.openings(this.#awaited.generals());
    for (const [general, clusters] of now) {
      if (this.#openings.get(general) === clusters) continue;
      this.#awaited.outdate(general);
      // Their current step may have seen the earlier nodes.
      for (const event of this.#inFlightEvents) event.isQueued = true;
    }
    this.#openings = now;
  }

  async #wake(events: readonly OpenEvent[]): Promise<void> {
    // One after the other: neighbours share segments of the log, and concurrent reads would all miss its cache. The step
    // repeats a read that fails, and reports it.
    for (const event of events) await this.#parts.events.loadHistory(event).catch(() => undefined);
    const idle = events.filter(({ isQueued, isRunning }) => !isQueued && !isRunning);
    for (const event of events) event.isQueued = true;
    await Promise.all(idle.map((event) => this.#track(this.#process(event))));
  }

  #enqueue(event: OpenEvent): void {
    if (event.isQueued || !this.#isRunning) return;
    event.isQueued = true;
    if (!event.isRunning) this.#limiter.run('events', () => this.#track(this.#process(event)));
  }

  #track(work: Promise<void>): Promise<void> {
    const tracked = work.finally(() => this.#inFlight.delete(tracked));
    this.#inFlight.add(tracked);
    return tracked;
  }

  async #process(event: OpenEvent): Promise<void> {
    event.isRunning = true;
    this.#inFlightEvents.add(event);
    try {
      while (event.isQueued && this.#isOpen(event)) {
        event.isQueued = false;
        await this.#step(event);
      }
    } catch (error) {
      const problem = asMeshError(error).message;
      this.#parts.runtime.log.error(
        { eventId: event.id, problem, retryMs: FAULT_RETRY_MS },
        'event processing failed; will retry',
      );
      event.isQueued = false;
      this.#due.set(event.id, this.#now() + FAULT_RETRY_MS);
      this.#setWaits(event);
      this.#endHold(event);
    } finally {
      event.isRunning = false;
      this.#inFlightEvents.delete(event);
    }
  }

  async #step(event: OpenEvent): Promise<void> {
    const { events, worker } = this.#parts;
    const history = await events.loadHistory(event);
    if (!this.#isOpen(event)) return;
    if (history.settled !== undefined) return this.#close(event);
    if (history.event === undefined) return this.#setWaits(event);
    this.#identify(event, history.event.subject);
    if (event.owner !== this.#options.self) return this.#release(event);
    if (this.#now() < event.actFrom) return this.#due.set(event.id, event.actFrom);
    if (await worker.step(event, history, () => this.#canAct(event))) event.isQueued = true;
    else if (this.#canAct(event)) this.#markIdle(event, history);
  }

  #canAct(event: OpenEvent): boolean {
    return this.#isOpen(event) && event.owner === this.#options.self && this.#now() >= event.actFrom;
  }

  /** The event may end, or this node may stop, during a read or write. */
  #isOpen(event: OpenEvent): boolean {
    return this.#isRunning && this.#parts.events.get(event.id) === event;
  }

  /** Nothing more can be written about the event for now, and the scheduler knows its tasks. */
  #markIdle(event: OpenEvent, history: EventHistory): void {
    this.#registerWaits(event, history);
    // Otherwise another step follows, because a decision may have arrived during this one.
    if (!event.isQueued) this.#endHold(event);
  }

  #registerWaits(event: OpenEvent, history: EventHistory): void {
    const { clusterView, worker } = this.#parts;
    const generals = [...new Set(history.distribution?.waiting.map(({ general }) => general))];
    // Otherwise another step follows, whose decision may differ.
    if (!event.isQueued) this.#setWaits(event, history.distribution);
    const unseen = generals.filter((general) => !this.#openings.has(general));
    for (const [general, clusters] of clusterView.openings(unseen)) this.#openings.set(general, clusters);
    const endsAt = worker.waitDeadline(event, history);
    if (endsAt !== undefined) this.#due.set(event.id, endsAt);
  }

  #setWaits(event: OpenEvent, decision?: DistributionRecord): void {
    const hasHeldBack = this.#awaited.set(event, decision);
    if (hasHeldBack && event.subject !== undefined) this.#parts.scheduler.retry(event.subject);
  }

  /** Another node owns the event: from now on only its end is followed. */
  #release(event: OpenEvent): void {
    this.#parts.scheduler.drop(event.id);
    this.#setWaits(event);
    this.#due.clear(event.id);
    event.endings.clear();
    this.#parts.events.evict(event);
    this.#endHold(event);
  }

  #close(event: OpenEvent): void {
    this.#release(event);
    this.#parts.events.close(event);
    const { subject } = event;
    const open = subject === undefined ? undefined : this.#openBySubject.get(subject);
    if (subject === undefined || open === undefined) return;
    if (open > 1) this.#openBySubject.set(subject, open - 1);
    else this.#openBySubject.delete(subject);
  }

  #now(): number {
    return this.#parts.runtime.monotonic();
  }
}
