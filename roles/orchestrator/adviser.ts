import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId, SlotId } from '#protocols/ids.ts';
import type { DistributionRecord, MeshRecord, NewRecord } from '#protocols/records/record.ts';
import type { RouteRule } from '#protocols/work/route.ts';
import type { EventStanding } from '../policy/definitions/rule.ts';
import type { Task } from '../replica/tables/event-history.ts';
import type { RouteTable } from './routing/definitions/route-table.ts';
import type { Demand, ReviewContext } from './routing/demand.ts';
import type { Placement } from './routing/distribution.ts';
import type { MeshView } from './routing/mesh-view.ts';
import type { RoutingResult } from './routing/routes.ts';

/** What routes can match besides the event itself. */
export type Standing = EventStanding & Pick<ReviewContext, 'pull'>;

/** The first decision about an event, before its tasks are placed. */
export interface DecisionDraft {
  readonly event: MeshEvent;
  /** Wall-clock milliseconds. */
  readonly receivedAt: number;
  readonly standing: Standing;
  readonly routing: RoutingResult;
  readonly table: RouteTable;
  readonly isPaused: boolean;
  readonly isReviewer: (general: string) => boolean;
  /** Routes the event again, by other rules. */
  readonly routeBy: (rules: readonly RouteRule[]) => RoutingResult;
}

/** Fields of the decision's record, and the routing if it changes. */
export type Advice = Partial<DistributionRecord> & { readonly routing?: RoutingResult };

/** `at` is when the event arrived, so that a repeat builds the same records. */
export type RecordBuilder = (at: number) => Promise<readonly NewRecord[]>;

export type SupersededSlot = readonly [slot: SlotId, by: EventId];

/**
 * A capability's part in the decision about an event. The owner calls these steps from top to bottom. Unless one asks to
 * wait, write or load, the decision is synchronous, and is synced together with its event.
 */
export interface Adviser<Loaded = unknown> {
  start?(): Promise<void>;
  /** Monotonic time until which the decision waits. */
  awaitsUntil?(event: MeshEvent): number | undefined;
  /** Returns how to build the records to be written first; undefined if the event has none. */
  planRecords?(event: MeshEvent): RecordBuilder | undefined;
  /** Returns how to read what the later steps need from the logs; undefined if they need nothing. */
  planLoad?(event: MeshEvent): (() => Promise<Loaded | undefined>) | undefined;
  /** Like the next step and `place`, this also runs for `routes test`, so it must not change state. */
  describe?(event: MeshEvent, loaded?: Loaded): Partial<Standing>;
  adjustRouting?(routing: RoutingResult, event: MeshEvent, view: MeshView): RoutingResult;
  /** Returns the generals that learned routes keep for a subject. */
  listEarlierGenerals?(subject: string): readonly string[];
  decide?(draft: DecisionDraft, loaded?: Loaded): Advice | undefined;
  /** Chooses the nodes, also at each revision. Undefined leaves that to the routes' strategies. */
  place?(demands: readonly Demand[], event: MeshEvent, view: MeshView): Placement | undefined;
  /** Sees the decision before it is on disk, because the next event may be decided before then. */
  onDecided?(decision: DistributionRecord): void;
  /** Returns those of the untaken tasks that another event makes redundant. */
  findSuperseded?(event: MeshEvent, tasks: readonly Task[], loaded: Loaded): readonly SupersededSlot[];
  /** Sees the records of all nodes, and returns the open events to examine again. */
  onRecord?(record: MeshRecord): readonly EventId[] | undefined;
}

/** What each adviser has loaded for one event. */
export type LoadedFacts = ReadonlyMap<Adviser, unknown>;
