import type { EventId, PeerId, SlotId } from '../../../protocols/ids.ts';
import { type Numbered, SortedLine } from './sorted-line.ts';

/**
 * Where a task stands in its line.
 *
 * - ready: can be offered
 * - undecided: becomes ready with a new decision
 * - offering: an offer is out
 * - held: a node works on the task or has it in its inbox
 * - aside: waits for something else and blocks nobody (W2: a parked or dead task does not block)
 */
export type LineStatus = 'ready' | 'undecided' | 'offering' | 'held' | 'aside';

export interface QueuedTask {
  readonly number: number;
  readonly status: LineStatus;
  readonly holder?: PeerId;
}

/** Whether a task may be offered now. `only`: to that node alone. */
export type Gate = 'go' | 'wait' | { readonly only: PeerId };

/**
 * Keeps the order within a subject (W2). For each slot of a subject at most one offer is out, and ready tasks go by
 * number. While a node holds a task, the next one goes to the same node, which works on them by number; so two replicas
 * never work on one subject at once. If both sides of a partition gave tasks of a subject to different nodes, the next
 * task waits until only one of them has any.
 */
export class SubjectLines {
  /** By subject and slot. */
  readonly #lines = new Map<string, Map<SlotId, Line>>();

  set(subject: string, slot: SlotId, eventId: EventId, place: QueuedTask): void {
    const lines = this.#lines.get(subject) ?? new Map<SlotId, Line>();
    const line = lines.get(slot) ?? new Line();
    line.set(eventId, place);
    this.#lines.set(subject, lines.set(slot, line));
  }

  delete(subject: string, slot: SlotId, eventId: EventId): void {
    const lines = this.#lines.get(subject);
    const line = lines?.get(slot);
    line?.delete(eventId);
    if (line?.size === 0) lines?.delete(slot);
    if (lines?.size === 0) this.#lines.delete(subject);
  }

  gate(subject: string, slot: SlotId, eventId: EventId): Gate {
    return this.#lineOf(subject, slot)?.gate(eventId) ?? 'go';
  }

  /** All open events for one slot of one subject. */
  eventsOf(subject: string, slot: SlotId): Iterable<EventId> {
    return this.#lineOf(subject, slot)?.events() ?? [];
  }

  /** Waiting tasks, by number. */
  waitingOf(subject: string, slot: SlotId): Iterable<EventId> {
    return this.#lineOf(subject, slot)?.waiting() ?? [];
  }

  /** The ready task with the lowest number. */
  next(subject: string, slot: SlotId): EventId | undefined {
    return this.#lineOf(subject, slot)?.next()?.item;
  }

  /** Slots with open tasks. */
  slotsOf(subject: string): Iterable<SlotId> {
    return this.#lines.get(subject)?.keys() ?? [];
  }

  #lineOf(subject: string, slot: SlotId): Line | undefined {
    return this.#lines.get(subject)?.get(slot);
  }
}

/**
 * One slot of one subject. An alert that fires all night has thousands of open events, so only `events` visits all of
 * them.
 */
class Line {
  readonly #places = new Map<EventId, QueuedTask>();
  /** Tasks that can be offered and tasks that wait, by number. An undecided task is in both. */
  readonly #ready = new SortedLine<EventId>();
  readonly #waiting = new SortedLine<EventId>();
  #offers = 0;
  /** Number of tasks that each node holds. */
  readonly #holders = new Map<PeerId, number>();

  get size(): number {
    return this.#places.size;
  }

  events(): Iterable<EventId> {
    return this.#places.keys();
  }

  *waiting(): Iterable<EventId> {
    for (const { item } of this.#waiting) yield item;
  }

  set(eventId: EventId, place: QueuedTask): void {
    this.delete(eventId);
    this.#places.set(eventId, place);
    const { status, number, holder } = place;
    if (status === 'ready' || status === 'undecided') this.#ready.add(eventId, number);
    if (status === 'undecided' || status === 'aside') this.#waiting.add(eventId, number);
    if (status === 'offering') this.#offers++;
    if (status === 'held' && holder !== undefined) this.#holders.set(holder, (this.#holders.get(holder) ?? 0) + 1);
  }

  delete(eventId: EventId): void {
    const place = this.#places.get(eventId);
    if (place === undefined) return;
    this.#places.delete(eventId);
    const { status, number, holder } = place;
    if (status === 'ready' || status === 'undecided') this.#ready.remove(eventId, number);
    if (status === 'undecided' || status === 'aside') this.#waiting.remove(eventId, number);
    if (status === 'offering') this.#offers--;
    if (status === 'held' && holder !== undefined) this.#release(holder);
  }

  gate(eventId: EventId): Gate {
    const own = this.#places.get(eventId);
    if (this.#offers > (own?.status === 'offering' ? 1 : 0)) return 'wait';
    const next = this.next();
    if (next !== undefined && next.at < (own?.number ?? Number.POSITIVE_INFINITY)) return 'wait';
    const ownHolder = own?.status === 'held' ? own.holder : undefined;
    const others = [...this.#holders].filter(([holder, count]) => holder !== ownHolder || count > 1);
    if (others.length > 1) return 'wait';
    const only = others[0]?.[0];
    return only === undefined ? 'go' : { only };
  }

  next(): Numbered<EventId> | undefined {
    return this.#ready.get(0);
  }

  #release(holder: PeerId): void {
    const left = (this.#holders.get(holder) ?? 0) - 1;
    if (left > 0) this.#holders.set(holder, left);
    else this.#holders.delete(holder);
  }
}
