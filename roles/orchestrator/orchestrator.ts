import type { RouteTestView } from '#protocols/api/operator.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { UNROUTED_GENERAL } from '#protocols/generals.ts';
import type { EventId, PeerId, SlotId } from '#protocols/ids.ts';
import type { DistributionRecord, GeneralStatusRecord, KeptRecord } from '#protocols/records/record.ts';
import { DAY_MS, timestamp } from '#protocols/time.ts';
import type { Note } from '#protocols/work/dispatch.ts';
import type { OfferNote } from '#protocols/work/offer-note.ts';
import type { Follower } from '../background/follower.ts';
import type { Dispatcher } from '../ports/mesh/dispatcher.ts';
import type { Roster } from '../ports/mesh/roster.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import type { CommittedRecord, Journal } from '../ports/store/journal.ts';
import type { Tables } from '../ports/store/tables.ts';
import { loadEventHistory } from '../replica/queries/event-histories.ts';
import { getPermissionLookup } from '../replica/queries/permissions.ts';
import { getRecordEventId } from '../replica/tables/event-history.ts';
import { getRow } from '../replica/tables/rows.ts';
import type { Adviser } from './adviser.ts';
import { ChildKeeper } from './asking/child-keeper.ts';
import type { Capability, CapabilityOptions } from './capability.ts';
import { ClusterView } from './cluster-view.ts';
import { DecisionWaits } from './decision-waits.ts';
import { EventFlow } from './event-flow.ts';
import { EventReopener } from './event-reopener.ts';
import { EventWorker } from './event-worker.ts';
import { OpenEvents } from './open-events.ts';
import { areSameOwners, findOwner } from './ownership.ts';
import { Planner, type PlannerOptions, type SharingPolicy } from './planner.ts';
import { fixRoutes, type RouteSource } from './routing/definitions/route-source.ts';
import { RouteLearner } from './routing/learning/route-learner.ts';
import { mergeRoutes, type Route } from './routing/routes.ts';
import { ActDeduplicator } from './same-act.ts';
import { SubjectNumbers } from './subject-numbers.ts';
import { TaskScheduler } from './task/scheduler.ts';
import type { TaskPhase } from './task/state.ts';

export interface OrchestratorOptions extends CapabilityOptions {
  /** Default: the built-in routes. */
  readonly routes?: readonly Route[] | RouteSource;
  /** The general that gets events no route matches. Default `general-purpose-general`. */
  readonly unrouted?: string;
  /** Asks nodes of this region before others. */
  readonly nearFirst?: boolean;
  /** How long to keep trying a slot. Default 24 h (W4). */
  readonly deadlineMs?: number;
  /** How long to wait for a general that nobody offers. Default 7 d (W4). */
  readonly waitingDeadlineMs?: number;
  /**
   * How long a node only watches after it starts or takes over an event. Default 2 s: enough to discover the other
   * nodes and to receive the former owner's last records. A longer grace period delays failover.
   */
  readonly graceMs?: number;
}

export interface OrchestratorParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly roster: Roster;
  readonly dispatcher: Dispatcher;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /** Whether the policy shares an event with a general of another org. Absent: it shares nothing. */
  readonly share?: SharingPolicy;
  readonly capabilities?: readonly Capability[];
}

export interface OrchestratorStats {
  /** Unsettled events, and how many of them this node owns. */
  readonly open: number;
  readonly owned: number;
  /** Tasks of owned events by phase. */
  readonly tasks: Readonly<Record<TaskPhase, number>>;
  /** Generals that events of this node wait for because nobody offers them. */
  readonly awaited: readonly string[];
}

const GRACE_MS = 2_000;

/** Reads the options for each decision, because inherited ones change while the node runs (T16). */
function followRouting(options: OrchestratorOptions, routes: RouteSource): PlannerOptions {
  return {
    routes,
    clusterLabel: options.clusterLabel,
    get unrouted() {
      return options.unrouted ?? UNROUTED_GENERAL;
    },
    get nearFirst() {
      return options.nearFirst;
    },
    get deadlineMs() {
      return options.deadlineMs ?? DAY_MS;
    },
    get waitingDeadlineMs() {
      return options.waitingDeadlineMs ?? 7 * DAY_MS;
    },
  };
}

/**
 * Decides who does the work: follows the log, owns its share of the subjects, and drives their events to the end
 * (W1–W5).
 */
export class Orchestrator {
  readonly #self: PeerId;
  readonly #parts: OrchestratorParts;
  readonly #clusterView: ClusterView;
  readonly #numbers: SubjectNumbers;
  readonly #planner: Planner;
  readonly #learner: RouteLearner;
  readonly #events: OpenEvents;
  readonly #scheduler: TaskScheduler;
  readonly #flow: EventFlow;
  readonly #waits: DecisionWaits;
  readonly #reopener: EventReopener;
  readonly #advisers: readonly Adviser[];
  readonly #followers: readonly Follower[];

  /** Subscribes to journal and roster at once, but acts only after `start`. */
  constructor(options: OrchestratorOptions, parts: OrchestratorParts) {
    const { journal, tables, runtime, meter, roster, dispatcher, capabilities = [] } = parts;
    const { self, routes: given = mergeRoutes([]), graceMs = GRACE_MS } = options;
    const routes = 'current' in given ? given : fixRoutes(given);
    const routing = followRouting(options, routes);
    this.#self = self.peer;
    this.#parts = parts;
    const clusterView = new ClusterView(self, { tables, roster, runtime });
    const numbers = new SubjectNumbers(tables);
    const shared = { options, journal, tables, runtime, roster, routes, clusterView };
    const advisers = capabilities.flatMap((each) => each.advisers?.(shared) ?? []);
    const learner = new RouteLearner(
      { routes },
      {
        journal,
        tables,
        runtime,
        listReviewers: (subject) => advisers.flatMap((each) => each.listEarlierGenerals?.(subject) ?? []),
        isAvailable: (general, model) =>
          clusterView.offerings(general).some((each) => clusterView.canTake(each, model)),
      },
    );
    const planner = new Planner(routing, {
      clusterView,
      numbers,
      learner,
      tables,
      runtime,
      advisers,
      share: parts.share,
    });
    const events = new OpenEvents({ journal, tables });
    const scheduler = new TaskScheduler({ clusterView, dispatcher, runtime, meter, ...this.#createSchedulerHooks() });
    const acts = new ActDeduplicator({ journal, tables });
    const worker = new EventWorker(routing, { journal, events, planner, acts, scheduler, advisers, runtime, meter });
    this.#flow = new EventFlow(
      { self: self.peer, graceMs },
      { tables, runtime, clusterView, events, scheduler, worker },
    );
    this.#clusterView = clusterView;
    this.#numbers = numbers;
    this.#planner = planner;
    this.#learner = learner;
    this.#advisers = advisers;
    this.#events = events;
    this.#scheduler = scheduler;
    this.#waits = new DecisionWaits(runtime);
    const isOwner = (subject: string) => this.ownerOf(subject) === self.peer;
    this.#reopener = new EventReopener({ graceMs }, { journal, tables, runtime, isOwner });
    const followers = [...capabilities.flatMap((each) => each.followers ?? []), ChildKeeper];
    this.#followers = followers.map((Kind) => new Kind({ ...shared, graceMs, planner, isOwner }));
    journal.beforeCommit?.((entries) => this.#flow.recordsAhead(entries));
    journal.onCommit((entries) => this.#onCommit(entries));
    roster.onChange(() => this.#refresh());
  }

  /** Resumes open events. */
  async start(): Promise<void> {
    await this.#clusterView.start();
    await this.#learner.start();
    for (const adviser of this.#advisers) await adviser.start?.();
    this.#flow.start();
    this.#reopener.start();
    for (const follower of this.#followers) await follower.start();
  }

  /** Resolves once all writes have finished. Open events stay open; their next owner resumes them. */
  async stop(): Promise<void> {
    this.#scheduler.stop();
    this.#reopener.stop();
    await Promise.all([this.#flow.stop(), this.#learner.stop(), ...this.#followers.map((follower) => follower.stop())]);
  }

  /** Handles a note that an executor sent on the dispatch stream. */
  note(from: PeerId, note: Note): void {
    this.#scheduler.note(from, note);
  }

  /** Drops events that all other nodes settled so long ago that no log holds a record of it any more (L5). */
  forget(events: readonly EventId[]): void {
    this.#flow.forget(events);
  }

  /** Returns how routing would decide about an event now. */
  routeTest(event: MeshEvent): RouteTestView {
    return this.#planner.test(event);
  }

  /** Returns this node's latest offers for an event, oldest first. */
  offersOf(eventId: EventId): readonly OfferNote[] {
    return this.#scheduler.offersOf(eventId);
  }

  /** Returns the node that decides about a subject, as this node sees the mesh. */
  ownerOf(subject: string): PeerId | undefined {
    return findOwner(subject, this.#clusterView.owners);
  }

  stats(): OrchestratorStats {
    const owned = [...this.#events.all()].filter(({ owner }) => owner === this.#self).length;
    return { open: this.#events.size, owned, tasks: this.#scheduler.counts(), awaited: this.#flow.awaited };
  }

  /** Resolves once the status is on disk. @throws MeshError `general-unknown`. */
  async setGeneralStatus(cluster: string, general: string, status: GeneralStatusRecord['status']): Promise<void> {
    if (!this.#clusterView.offerings(general).some((each) => each.cluster === cluster)) {
      throw new MeshError('general-unknown', { general, cluster });
    }
    await this.#parts.journal.append({
      type: 'general-status',
      at: timestamp(this.#parts.runtime),
      cluster,
      general,
      status,
    });
  }

  /**
   * Stores an event, idempotently, and returns the decision about it, whichever node owns it.
   * @throws MeshError `request-timeout` if the owner does not decide in time; the event itself is stored by then.
   */
  async distribute(event: MeshEvent): Promise<DistributionRecord> {
    const { journal, tables } = this.#parts;
    const decision = this.#waits.begin(event.id, this.ownerOf(event.subject));
    try {
      if (getRow(tables, 'ids', event.id) === undefined) {
        await journal.append({ type: 'event', at: timestamp(this.#parts.runtime), event });
      }
      const { distribution, settled } = await loadEventHistory(event.id, { journal, tables });
      if (settled?.outcome === 'dead') this.#waits.onFailure(event.id);
      return distribution ?? (await decision.record);
    } finally {
      decision.stop();
    }
  }

  #refresh(): void {
    const previous = this.#clusterView.owners;
    this.#flow.refresh();
    for (const follower of this.#followers) follower.onRosterChange?.();
    if (!areSameOwners(this.#clusterView.owners, previous)) void this.#reopener.scanRecent();
  }

  #createSchedulerHooks() {
    return {
      loadEvent: async (id: EventId) => {
        const event = this.#events.get(id);
        return event && this.#events.loadBody(event);
      },
      getActorPermission: (id: EventId) => getPermissionLookup(id, this.#parts.tables)?.permission,
      isHeldBack: (general: string, subject: string, number: number) => this.#flow.isHeldBack(general, subject, number),
      replan: (id: EventId) => this.#flow.change(id, (event) => Object.assign(event, { replan: true })),
      deadLetter: (id: EventId, slot: SlotId, reason: string) =>
        this.#flow.change(id, (event) => event.endings.set(slot, { type: 'dead', reason })),
      supersede: (id: EventId, slot: SlotId, by: EventId) =>
        this.#flow.change(id, (event) => event.endings.set(slot, { type: 'superseded', by })),
    };
  }

  #onCommit(entries: readonly CommittedRecord[]): void {
    let hasNodeChanged = false;
    this.#detectRivalOwner(entries);
    const ended = this.#flow.closeSettled(listSettledIds(entries));
    for (const follower of this.#followers) for (const entry of entries) follower.onCommit(entry);
    for (const { position, decoded } of entries) {
      if (!decoded.ok) continue;
      const { record } = decoded;
      if (record.type === 'kept') this.#applyCopy(record);
      const eventId = getRecordEventId(record);
      if (eventId !== undefined && !ended.has(eventId)) this.#flow.applyRecord(eventId, position, record);
      if (record.type === 'card' && !record.isGoodbye) {
        this.#clusterView.addCard(record.card, record.at);
        if (record.card.roles.includes('general')) this.#scheduler.endPostponements();
      }
      if (record.type === 'general-status' || record.type === 'node-forgotten') hasNodeChanged = true;
      if (record.type === 'distribution') {
        this.#numbers.markCommitted(record.subject, record.number);
        this.#waits.onDecision(record);
      }
      if (record.type === 'settled' && record.outcome === 'dead') this.#waits.onFailure(record.eventId);
      for (const adviser of this.#advisers)
        for (const id of adviser.onRecord?.(record) ?? []) this.#flow.change(id, () => undefined);
    }
    if (hasNodeChanged) this.#flow.reconsiderAwaited();
  }

  /** A node that begins at a floor knows the older records of an open event only from their copies (L10). */
  #applyCopy({ of, record }: KeptRecord): void {
    const eventId = getRecordEventId(record);
    if (eventId === undefined) return;
    if (getRow(this.#parts.tables, 'open', eventId) === undefined) this.#flow.forget([eventId]);
    else this.#flow.applyRecord(eventId, of, record);
    if (record.type === 'distribution') this.#numbers.markCommitted(record.subject, record.number);
  }

  /** Finds events of this owner that others decided about or ended: on both sides of a partition there is an owner. */
  #detectRivalOwner(entries: readonly CommittedRecord[]): void {
    for (const { own, decoded } of entries) {
      if (own || !decoded.ok) continue;
      const { record } = decoded;
      const isOurs =
        (record.type === 'distribution' && this.ownerOf(record.subject) === this.#self) ||
        (record.type === 'settled' && this.#events.get(record.eventId)?.owner === this.#self);
      if (isOurs) this.#reopener.scheduleCheck(record.eventId);
    }
  }
}

function listSettledIds(entries: readonly CommittedRecord[]): EventId[] {
  return entries.flatMap(({ decoded }) =>
    decoded.ok && decoded.record.type === 'settled' ? [decoded.record.eventId] : [],
  );
}
