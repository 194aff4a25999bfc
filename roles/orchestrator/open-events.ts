import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId, PeerId, Position, SlotId } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { type EventHistoryParts, loadFacts } from '../replica/queries/event-histories.ts';
import { foldEventHistory } from '../replica/queries/fold-history.ts';
import type { EventHistory, Fact } from '../replica/tables/event-history.ts';
import { positionKey } from '../replica/tables/projection.ts';

/** How a slot ends without a result: as a dead letter, or superseded by another event. */
type SlotEnding =
  { readonly type: 'dead'; readonly reason: string } | { readonly type: 'superseded'; readonly by: EventId };

/** An unsettled event. Its records are only a cache and can always be read again. */
export interface OpenEvent {
  readonly id: EventId;
  /** Absent until the event's body has been read. */
  subject?: string;
  /** Also undefined while no orchestrator is known. */
  owner?: PeerId;
  /** Monotonic milliseconds before which this node only watches. */
  actFrom: number;
  /** Wall-clock time until which the last step has withheld the investigation of an alert from the scheduler. */
  postponedUntil?: number;
  readonly facts: Map<string, Fact>;
  /** Whether `facts` holds every record that this node has about the event. */
  isComplete: boolean;
  /** Set while the records are being read. */
  loading?: Promise<void>;
  /** Whether a new decision must be made. */
  replan: boolean;
  /** Slots that must end undone, and why. */
  readonly endings: Map<SlotId, SlotEnding>;
  isQueued: boolean;
  isRunning: boolean;
}

/**
 * Size of the LRU cache of events' records, about 10 kB each. A larger value saves reads while many events are in
 * progress.
 */
const MAX_CACHED_EVENTS = 2_000;

/** All unsettled events, with the records of recently used ones in memory. */
export class OpenEvents {
  readonly #parts: EventHistoryParts;
  readonly #events = new Map<EventId, OpenEvent>();
  /** Events with records in memory, least recently used first. */
  readonly #cached = new Set<OpenEvent>();

  constructor(parts: EventHistoryParts) {
    this.#parts = parts;
  }

  get size(): number {
    return this.#events.size;
  }

  get(id: EventId): OpenEvent | undefined {
    return this.#events.get(id);
  }

  all(): IterableIterator<OpenEvent> {
    return this.#events.values();
  }

  /** @param isComplete true if no record about the event can be stored here already */
  open(id: EventId, isComplete: boolean): OpenEvent {
    const event: OpenEvent = {
      id,
      actFrom: 0,
      facts: new Map(),
      isComplete,
      replan: false,
      endings: new Map(),
      isQueued: false,
      isRunning: false,
    };
    this.#events.set(id, event);
    return event;
  }

  close(event: OpenEvent): void {
    this.#events.delete(event.id);
    this.#cached.delete(event);
  }

  add(event: OpenEvent, position: Position, record: MeshRecord): void {
    event.facts.set(positionKey(position), { position, record });
    this.#touch(event);
  }

  /** Drops the records from memory, unless they are being read at the moment. */
  evict(event: OpenEvent): void {
    if (event.loading !== undefined) return;
    event.facts.clear();
    event.isComplete = false;
    this.#cached.delete(event);
  }

  async loadHistory(event: OpenEvent): Promise<EventHistory> {
    await this.#ensureLoaded(event);
    return foldEventHistory(event.id, this.factsOf(event));
  }

  /** Returns the authoritative copy of the event's body (I2), with its recorded trust (T6). */
  async loadBody(event: OpenEvent): Promise<MeshEvent | undefined> {
    await this.#ensureLoaded(event);
    const facts = this.factsOf(event).filter(({ record }) => record.type === 'event' || record.type === 'distribution');
    return foldEventHistory(event.id, facts).event;
  }

  factsOf(event: OpenEvent): Fact[] {
    return [...event.facts.values()];
  }

  async #ensureLoaded(event: OpenEvent): Promise<void> {
    this.#touch(event);
    while (!event.isComplete) {
      event.loading ??= this.#load(event);
      await event.loading;
    }
  }

  /** Records committed during the read arrive through `add`; a record that comes both ways is stored once. */
  async #load(event: OpenEvent): Promise<void> {
    try {
      for (const fact of await loadFacts(event.id, this.#parts)) event.facts.set(positionKey(fact.position), fact);
      event.isComplete = true;
    } finally {
      event.loading = undefined;
    }
  }

  #touch(event: OpenEvent): void {
    if (this.#events.get(event.id) !== event) return;
    this.#cached.delete(event);
    this.#cached.add(event);
    for (const oldest of this.#cached) {
      if (this.#cached.size <= MAX_CACHED_EVENTS) return;
      if (oldest !== event && !oldest.isRunning) this.evict(oldest);
    }
  }
}
