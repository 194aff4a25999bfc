import type { EventId, PeerId, SlotId } from '#protocols/ids.ts';
import { type SortedEntry, SortedQueue } from './sorted-queue.ts';

/**
 * Where a task stands in its queue.
 *
 * - ready: can be offered
 * - undecided: becomes ready with a new decision
 * - offering: an offer is out
 * - held: a node works on the task or has it in its inbox
 * - delayed: has failed, and keeps its position until its next attempt
 * - aside: waits for room, a node or the allowance, or is ending. The scheduler decides whether later tasks wait for it
 */
export type QueueStatus = 'ready' | 'undecided' | 'delayed' | 'offering' | 'held' | 'aside';

export interface QueuedTask {
  readonly number: number;
  readonly status: QueueStatus;
  readonly holder?: PeerId;
}

/** Whether a task may be offered now. `only`: to that node alone. */
export type OfferGate = 'go' | 'wait' | { readonly only: PeerId };

/**
 * Keeps the order within a subject (W2). For each slot of a subject at most one offer is out, and ready tasks go by
 * number. While a node holds a task, the next one goes to the same node, which works on them by number; so two replicas
 * never work on one subject at once. If both sides of a partition gave tasks of a subject to different nodes, the next
 * task waits until only one of them has any.
 */
export class SubjectQueues {
  /** By subject and slot. */
  readonly #queues = new Map<string, Map<SlotId, SlotQueue>>();

  set(subject: string, slot: SlotId, eventId: EventId, task: QueuedTask): void {
    const queues = this.#queues.get(subject) ?? new Map<SlotId, SlotQueue>();
    const queue = queues.get(slot) ?? new SlotQueue();
    queue.set(eventId, task);
    this.#queues.set(subject, queues.set(slot, queue));
  }

  delete(subject: string, slot: SlotId, eventId: EventId): void {
    const queues = this.#queues.get(subject);
    const queue = queues?.get(slot);
    queue?.delete(eventId);
    if (queue?.size === 0) queues?.delete(slot);
    if (queues?.size === 0) this.#queues.delete(subject);
  }

  gate(subject: string, slot: SlotId, eventId: EventId): OfferGate {
    return this.#findQueue(subject, slot)?.gate(eventId) ?? 'go';
  }

  /** All open events for one slot of one subject. */
  eventsOf(subject: string, slot: SlotId): Iterable<EventId> {
    return this.#findQueue(subject, slot)?.events() ?? [];
  }

  /** Waiting tasks, by number. */
  waitingOf(subject: string, slot: SlotId): Iterable<EventId> {
    return this.#findQueue(subject, slot)?.waiting() ?? [];
  }

  /** The task with the next lower number that a node holds. */
  heldBefore(subject: string, slot: SlotId, number: number): EventId | undefined {
    return this.#findQueue(subject, slot)?.heldBefore(number);
  }

  /** The open task with the next lower number. */
  openBefore(subject: string, slot: SlotId, number: number): EventId | undefined {
    return this.#findQueue(subject, slot)?.openBefore(number);
  }

  /** The ready or delayed task with the lowest number. */
  next(subject: string, slot: SlotId): EventId | undefined {
    return this.#findQueue(subject, slot)?.next()?.item;
  }

  /** Slots with open tasks. */
  slotsOf(subject: string): Iterable<SlotId> {
    return this.#queues.get(subject)?.keys() ?? [];
  }

  #findQueue(subject: string, slot: SlotId): SlotQueue | undefined {
    return this.#queues.get(subject)?.get(slot);
  }
}

/**
 * One slot of one subject. An alert that fires all night has thousands of open events, so only `events` visits all of
 * them.
 */
class SlotQueue {
  readonly #tasks = new Map<EventId, QueuedTask>();
  /** Tasks that later ones must not overtake, and tasks that wait, by number. An undecided task is in both. */
  readonly #ready = new SortedQueue<EventId>();
  readonly #waiting = new SortedQueue<EventId>();
  readonly #held = new SortedQueue<EventId>();
  readonly #open = new SortedQueue<EventId>();
  #offers = 0;
  /** Number of tasks that each node holds. */
  readonly #holders = new Map<PeerId, number>();

  get size(): number {
    return this.#tasks.size;
  }

  events(): Iterable<EventId> {
    return this.#tasks.keys();
  }

  *waiting(): Iterable<EventId> {
    for (const { item } of this.#waiting) yield item;
  }

  set(eventId: EventId, task: QueuedTask): void {
    this.delete(eventId);
    this.#tasks.set(eventId, task);
    const { status, number, holder } = task;
    this.#open.add(eventId, number);
    if (blocksLaterTasks(status)) this.#ready.add(eventId, number);
    if (status === 'undecided' || status === 'aside') this.#waiting.add(eventId, number);
    if (status === 'offering') this.#offers++;
    if (status === 'held') this.#held.add(eventId, number);
    if (status === 'held' && holder !== undefined) this.#holders.set(holder, (this.#holders.get(holder) ?? 0) + 1);
  }

  delete(eventId: EventId): void {
    const task = this.#tasks.get(eventId);
    if (task === undefined) return;
    this.#tasks.delete(eventId);
    const { status, number, holder } = task;
    this.#open.remove(eventId, number);
    if (blocksLaterTasks(status)) this.#ready.remove(eventId, number);
    if (status === 'undecided' || status === 'aside') this.#waiting.remove(eventId, number);
    if (status === 'offering') this.#offers--;
    if (status === 'held') this.#held.remove(eventId, number);
    if (status === 'held' && holder !== undefined) this.#release(holder);
  }

  gate(eventId: EventId): OfferGate {
    const own = this.#tasks.get(eventId);
    if (this.#offers > (own?.status === 'offering' ? 1 : 0)) return 'wait';
    const next = this.next();
    if (next !== undefined && next.at < (own?.number ?? Number.POSITIVE_INFINITY)) return 'wait';
    const ownHolder = own?.status === 'held' ? own.holder : undefined;
    const others = [...this.#holders].filter(([holder, count]) => holder !== ownHolder || count > 1);
    if (others.length > 1) return 'wait';
    const only = others[0]?.[0];
    return only === undefined ? 'go' : { only };
  }

  heldBefore(number: number): EventId | undefined {
    return this.#held.findBelow(number)?.item;
  }

  openBefore(number: number): EventId | undefined {
    return this.#open.findBelow(number)?.item;
  }

  next(): SortedEntry<EventId> | undefined {
    return this.#ready.get(0);
  }

  #release(holder: PeerId): void {
    const remaining = (this.#holders.get(holder) ?? 0) - 1;
    if (remaining > 0) this.#holders.set(holder, remaining);
    else this.#holders.delete(holder);
  }
}

function blocksLaterTasks(status: QueueStatus): boolean {
  return status === 'ready' || status === 'undecided' || status === 'delayed';
}
