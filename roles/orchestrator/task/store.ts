import { type EventId, generalOfSlot, type PeerId, type SlotId } from '#protocols/ids.ts';
import { DAY_MS } from '#protocols/time.ts';
import { DelayQueue } from '../../background/delay-queue.ts';
import { parsePriority } from '../../policy/priority.ts';
import { supersedes } from '../../policy/supersede.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Task } from '../../replica/tables/event-history.ts';
import type { ClusterView } from '../cluster-view.ts';
import { BlockedTasks } from './blocked-tasks.ts';
import { type TaskEntry, type TaskTerms, taskKey } from './entry.ts';
import type { Assignment } from './offer-sender.ts';
import { assigneeOf, createTaskState, nextDueTime, type TaskPhase, type TaskState } from './state.ts';
import { type OfferGate, type QueueStatus, SubjectQueues } from './subject-queues.ts';

export interface TaskStoreParts {
  readonly clusterView: ClusterView;
  readonly runtime: Runtime;
  /** Called when a task may be offered. */
  readonly onReady: (key: string) => void;
  /** Called when capacity may have been freed for a slot. */
  readonly onCapacity: (slot: SlotId) => void;
  /** Called when a task is due. */
  readonly onDue: (key: string) => void;
}

/** Maximum number of waiting tasks that are considered when capacity is freed. Most can take it; a few may not. */
const MAX_WAKE_BATCH = 64;

/**
 * The tasks of the events this node owns, with everything derived from their states: when each is due, which wait for
 * room, which node holds what, and the order within each subject.
 */
export class TaskStore {
  readonly #parts: TaskStoreParts;
  readonly #entries = new Map<string, TaskEntry>();
  readonly #keys = new Map<EventId, Set<string>>();
  readonly #queues = new SubjectQueues();
  readonly #waiting: BlockedTasks;
  readonly #due: DelayQueue;
  /** Monotonic milliseconds. */
  readonly #startedAt: number;

  constructor(parts: TaskStoreParts) {
    this.#parts = parts;
    this.#startedAt = parts.runtime.monotonic();
    this.#waiting = new BlockedTasks(() => parts.runtime.monotonic());
    this.#due = new DelayQueue(parts.runtime, parts.onDue);
  }

  get(key: string): TaskEntry | undefined {
    return this.#entries.get(key);
  }

  open(assignment: Assignment, task: Task, { head, needs, repository = '', deadlines }: TaskTerms): TaskEntry {
    const { slot, cluster, plan } = task;
    const key = taskKey(assignment.eventId, slot);
    // Background work must not overtake other tasks by waiting.
    const since = this.#parts.runtime.monotonic() + (needs?.isBackground ? DAY_MS : 0);
    const state = createTaskState(task, deadlines(), this.#startedAt);
    const priority = parsePriority(plan.priority);
    const terms = { cluster, head, needs, repository, priority, candidates: plan.candidates };
    const entry = { key, slot, ...terms, since, assignment, state, isParked: false };
    this.#entries.set(key, entry);
    this.#keys.getOrInsertComputed(assignment.eventId, () => new Set()).add(key);
    return entry;
  }

  close(entry: TaskEntry): void {
    this.setState(entry, { ...entry.state, phase: 'ended' });
    this.#entries.delete(entry.key);
  }

  closeAll(eventId: EventId): void {
    for (const key of this.#keys.get(eventId) ?? []) {
      const entry = this.#entries.get(key);
      if (entry !== undefined) this.close(entry);
    }
    this.#keys.delete(eventId);
  }

  clear(): void {
    this.#due.stop();
    this.#entries.clear();
    this.#keys.clear();
  }

  counts(): Record<TaskPhase, number> {
    const counts = { ready: 0, offering: 0, held: 0, waiting: 0, 'put-off': 0, dying: 0, ended: 0 };
    for (const { state } of this.#entries.values()) counts[state.phase]++;
    return counts;
  }

  isWaiting(eventId: EventId, general: string): boolean {
    const states = [...(this.#keys.get(eventId) ?? [])].map((key) => this.#entries.get(key)?.state);
    return states.some((state) => state?.phase === 'waiting' && state.general === general);
  }

  listPostponed(): TaskEntry[] {
    return [...this.#entries.values()].filter(({ state }) => state.isPostponed);
  }

  /** Slots that tasks wait for. */
  awaitedSlots(): SlotId[] {
    return this.#waiting.slots();
  }

  /** Reports possible capacity for each slot of the general that tasks wait for. */
  wake(general: string): void {
    for (const slot of this.#waiting.slots()) if (generalOfSlot(slot) === general) this.#parts.onCapacity(slot);
  }

  /**
   * Yields the tasks that wait for a slot, in the order in which they should be offered: subjects by urgency and by the
   * turn of their repository, tasks of one subject by number (W2).
   */
  *iterateWaiting(slot: SlotId): Iterable<TaskEntry> {
    const inTurn = new Set<TaskEntry>();
    for (const key of this.#waiting.iterateWaiting(slot, MAX_WAKE_BATCH)) {
      const entry = this.#entries.get(key);
      const earliest = entry && this.#earliest(entry, inTurn);
      if (earliest === undefined || inTurn.has(earliest)) continue;
      inTurn.add(earliest);
      yield earliest;
    }
  }

  /** Returns the first waiting task of the same slot and subject that has not had its turn. */
  #earliest(entry: TaskEntry, hadTurn: ReadonlySet<TaskEntry>): TaskEntry {
    for (const each of this.#waitingSiblings(entry)) if (!hadTurn.has(each)) return each;
    return entry;
  }

  /** Offers the next task of each slot of the subject. */
  retry(subject: string): void {
    for (const slot of this.#queues.slotsOf(subject)) this.#tryNext(subject, slot);
  }

  /** Whether the order within the subject lets the task be offered. */
  gateOf({ assignment: { subject, eventId }, slot }: TaskEntry): OfferGate {
    return this.#queues.gate(subject, slot, eventId);
  }

  /** Returns the event of the task that must end on the subject's node before this one starts (W2). */
  heldBefore({ assignment: { subject, number }, slot }: TaskEntry): EventId | undefined {
    return this.#queues.heldBefore(subject, slot, number);
  }

  /** Returns the event of the open task that directly precedes this one in its subject, wherever that task is. */
  openBefore({ assignment: { subject, number }, slot }: TaskEntry): EventId | undefined {
    return this.#queues.openBefore(subject, slot, number);
  }

  /** Yields the tasks of the same slot and subject with a lower number, which wait for room or for a node. */
  *waitingBefore(entry: TaskEntry): Iterable<TaskEntry> {
    for (const other of this.#waitingSiblings(entry)) {
      if (other.assignment.number >= entry.assignment.number) return;
      yield other;
    }
  }

  /** Returns the newest open event that supersedes this task (W2). */
  findSuccessor(entry: TaskEntry): EventId | undefined {
    if (entry.head === undefined) return undefined;
    let newest: TaskEntry | undefined;
    for (const other of this.#siblings(entry)) {
      if (!isSupersededBy(entry, other) || other.state.phase === 'dying') continue;
      if (newest === undefined || other.assignment.number > newest.assignment.number) newest = other;
    }
    return newest?.assignment.eventId;
  }

  /** Returns the tasks that this one supersedes. */
  findSuperseded(entry: TaskEntry): TaskEntry[] {
    return entry.head === undefined ? [] : [...this.#siblings(entry)].filter((other) => isSupersededBy(other, entry));
  }

  /** Sets the new state and updates everything derived from it. */
  setState(entry: TaskEntry, state: TaskState): void {
    const before = entry.state;
    entry.state = state;
    this.#syncDue(entry);
    this.#syncBlocked(entry, before);
    this.#syncLoad(entry, before);
    this.#syncQueue(entry, before);
  }

  /** Records that the node that holds the task has parked it, or continues it. */
  park(entry: TaskEntry, peer: PeerId, isParked: boolean): void {
    const { general } = entry.state;
    if (assigneeOf(entry.state) !== peer || entry.isParked === isParked) return;
    entry.isParked = isParked;
    if (isParked) this.#countEnded(peer, general);
    else this.#parts.clusterView.countAssigned(peer, general);
  }

  /** Puts the task in the queue of its subject. */
  enqueue({ assignment: { subject, eventId, number }, key, slot, state }: TaskEntry): void {
    const holder = assigneeOf(state);
    const status = toQueueStatus(state);
    this.#queues.set(subject, slot, eventId, { number, status, holder });
    if (status === 'ready' || status === 'undecided') this.#parts.onReady(key);
  }

  /** Open tasks of the same slot and subject, including this one. */
  #siblings({ assignment: { subject }, slot }: TaskEntry): Iterable<TaskEntry> {
    return this.#iterateEntries(this.#queues.eventsOf(subject, slot), slot);
  }

  /** Waiting tasks of the same slot and subject, by number. */
  *#waitingSiblings({ assignment: { subject }, slot }: TaskEntry): Iterable<TaskEntry> {
    for (const each of this.#iterateEntries(this.#queues.waitingOf(subject, slot), slot)) {
      if (each.state.phase === 'waiting') yield each;
    }
  }

  *#iterateEntries(events: Iterable<EventId>, slot: SlotId): Iterable<TaskEntry> {
    for (const eventId of events) {
      const entry = this.#entries.get(taskKey(eventId, slot));
      if (entry !== undefined) yield entry;
    }
  }

  #syncDue({ key, state }: TaskEntry): void {
    const at = nextDueTime(state);
    if (at === undefined) this.#due.clear(key);
    else this.#due.set(key, at);
  }

  #syncBlocked(entry: TaskEntry, before: TaskState): void {
    const { state } = entry;
    if (before.phase === 'held' && state.phase !== 'held') entry.since = this.#parts.runtime.monotonic();
    if ((state.phase === 'waiting') === (before.phase === 'waiting')) return;
    if (state.phase === 'waiting') this.#waiting.add(state.slot, entry);
    else this.#waiting.remove(state.slot, entry);
  }

  #syncLoad(entry: TaskEntry, before: TaskState): void {
    const { clusterView } = this.#parts;
    const { state, isParked } = entry;
    const [previousAssignee, assignee] = [assigneeOf(before), assigneeOf(state)];
    if (previousAssignee === assignee) return;
    if (assignee !== undefined) clusterView.countAssigned(assignee, state.general);
    if (previousAssignee === undefined) return;
    entry.isParked = false;
    if (isParked) return;
    // Only a node that held the task has less load now; one that declined it is as full as before.
    if (before.phase === 'held') this.#countEnded(previousAssignee, state.general);
    else clusterView.countUnassigned(previousAssignee, state.general);
  }

  #countEnded(peer: PeerId, general: string): void {
    this.#parts.clusterView.countEnded(peer, general);
    this.wake(general);
  }

  #syncQueue(entry: TaskEntry, before: TaskState): void {
    const { state, assignment } = entry;
    const isSame = state.phase === before.phase && state.isUndecided === before.isUndecided;
    if (isSame && assigneeOf(state) === assigneeOf(before)) return;
    if (state.phase === 'ended') this.#queues.delete(assignment.subject, entry.slot, assignment.eventId);
    else this.enqueue(entry);
    if (state.phase !== 'offering') this.#tryNext(assignment.subject, entry.slot);
  }

  #tryNext(subject: string, slot: SlotId): void {
    const next = this.#queues.next(subject, slot);
    if (next !== undefined) this.#parts.onReady(taskKey(next, slot));
  }
}

function isSupersededBy(older: TaskEntry, newer: TaskEntry): boolean {
  if (older.head === undefined || newer.head === undefined) return false;
  return newer.assignment.number > older.assignment.number && supersedes(newer.head, older.head);
}

function toQueueStatus({ phase, isUndecided, lacksAllowance }: TaskState): QueueStatus {
  switch (phase) {
    case 'ready':
    case 'offering':
    case 'held':
      return phase;
    case 'waiting':
      return isUndecided ? 'undecided' : 'aside';
    case 'put-off':
      // Otherwise an outsider could hold up the members' tasks of the subject.
      return lacksAllowance ? 'aside' : 'delayed';
    case 'dying':
    case 'ended':
      return 'aside';
  }
}
