// Each task must reach a node that can run it, in the order of its subject, although nodes fill up, fail or vanish and
// their reported loads are out of date (W2–W4). A task is a pure state machine (state.ts). This file feeds it records,
// replies and timers, and sends the offers that it returns.
// 1. A task waits for its turn in its subject, also behind one that has failed and will be retried. While a node holds
//    an earlier one, only that node may get it.
// 2. It is offered to one node at a time, in the order that the decision ranked them, skipping those without room.
//    Nodes that have failed it go last. If only an unranked node could take it, the event is decided again.
// 3. A node that accepts holds a lease, which its heartbeats renew. After a failure or an expired lease, offers resume.
// 4. If no node accepts, the task waits until one has room, or for a growing delay. After the delay, nodes that only
//    seem to be full are asked too. A pull request may not concern a service, so its node is asked even without room.
// 5. It becomes a dead letter after a permanent failure, too many attempts, the refusal of all nodes, or its deadline.

import type { EventId, PeerId, SlotId } from '#protocols/ids.ts';
import type { Note } from '#protocols/work/dispatch.ts';
import type { OfferNote } from '#protocols/work/offer-note.ts';
import { isInteractive, limitBackground } from '../../policy/priority.ts';
import type { Task } from '../../replica/tables/event-history.ts';
import type { ClusterView } from '../cluster-view.ts';
import { isRanked } from '../routing/distribution.ts';
import { matchNodes } from '../routing/match.ts';
import { findCommonOutage, hasCapacity, isKnownFull, type Offering } from '../routing/offering.ts';
import { type TaskEntry, type TaskTerms, taskKey } from './entry.ts';
import { FullMarks } from './full-marks.ts';
import { type Assignment, OfferSender, type OfferSenderParts } from './offer-sender.ts';
import { isEligible } from './offers.ts';
import {
  type OfferOutcome,
  type PeerAvailability,
  type TaskEffect,
  type TaskFact,
  type TaskPhase,
  type TaskState,
  toReady,
} from './state.ts';
import { TaskStore } from './store.ts';
import type { OfferGate } from './subject-queues.ts';
import { transition } from './transition.ts';

export interface TaskSchedulerParts extends Omit<OfferSenderParts, 'fullMarks'> {
  readonly clusterView: ClusterView;
  /** True while tasks that go before this one may be unknown. It is not offered until `retry`. */
  readonly isHeldBack: (general: string, subject: string, number: number) => boolean;
  /** Called when nodes appeared that the decision about this event does not rank. */
  readonly replan: (eventId: EventId) => void;
  /** Called when a slot ends as a dead letter. */
  readonly deadLetter: (eventId: EventId, slot: SlotId, reason: string) => void;
  /** Called when a slot ends because the event `by` superseded it. */
  readonly supersede: (eventId: EventId, slot: SlotId, by: EventId) => void;
}

interface PendingTry {
  readonly key: string;
  /** Whether to ask nodes that seem to be full, if no other has room. */
  readonly includeFull: boolean;
}

/**
 * Drives the tasks of the events this node owns: which node gets an offer, when, and what follows from its answer (W3,
 * W4).
 */
export class TaskScheduler {
  readonly #parts: TaskSchedulerParts;
  readonly #store: TaskStore;
  readonly #fullMarks: FullMarks;
  readonly #sender: OfferSender;
  readonly #tries: PendingTry[] = [];
  /** Slots for which capacity may have been freed. */
  readonly #woken = new Set<SlotId>();
  #isTrying = false;

  constructor(parts: TaskSchedulerParts) {
    const { clusterView, runtime } = parts;
    this.#parts = parts;
    this.#fullMarks = new FullMarks({ clusterView, runtime, onEnd: (general) => this.#onMarkEnd(general) });
    this.#sender = new OfferSender({ ...parts, fullMarks: this.#fullMarks });
    this.#store = new TaskStore({
      clusterView,
      runtime,
      onReady: (key) => this.#tries.push({ key, includeFull: false }),
      onCapacity: (slot) => this.#woken.add(slot),
      onDue: (key) => this.#onDue(key),
    });
  }

  /** Applies the current records of a task. A task seen for the first time starts. */
  update(assignment: Assignment, task: Task, terms: TaskTerms): void {
    const known = this.#findCurrent(taskKey(assignment.eventId, task.slot), task.round);
    const entry = known ?? this.#store.open(assignment, task, terms);
    entry.assignment = assignment;
    entry.needs = terms.needs;
    entry.candidates = task.plan.candidates;
    this.#apply(entry, { type: 'recorded', task });
    if (known === undefined && entry.state.phase === 'ready') this.#store.enqueue(entry);
    if (known === undefined) for (const each of [entry, ...this.#store.findSuperseded(entry)]) this.#supersede(each);
    this.#runTries();
  }

  /** Forgets an event that has ended or that another node owns now. Late answers are ignored. */
  drop(eventId: EventId): void {
    this.#store.closeAll(eventId);
    this.#runTries();
  }

  /** Stops offering this task to anyone. */
  withdraw(eventId: EventId, slot: SlotId): void {
    const entry = this.#store.get(taskKey(eventId, slot));
    if (entry !== undefined) this.#store.close(entry);
    this.#runTries();
  }

  /** Handles a heartbeat or result note of an execution. Only the record decides how it ended. */
  note(from: PeerId, note: Note): void {
    const entry = this.#store.get(taskKey(note.eventId, note.slot));
    if (entry !== undefined && !isFromFailedExecution(note, from, entry.state)) {
      this.#apply(entry, { type: 'running', peer: from });
      if (note.type === 'running') this.#store.park(entry, from, note.isParked === true);
    }
    this.#runTries();
  }

  /** Retries tasks that wait for capacity, after nodes or loads have changed. */
  wake(): void {
    for (const slot of this.#store.awaitedSlots()) this.#woken.add(slot);
    this.#runTries();
  }

  /** Call when a node has recorded its card. It may have a higher budget, so the tasks that wait for one are tried again. */
  endPostponements(): void {
    for (const entry of this.#store.listPostponed()) this.#store.setState(entry, toReady(entry.state));
    this.#runTries();
  }

  /** Call when tasks of the subject may no longer be held back. */
  retry(subject: string): void {
    this.#store.retry(subject);
    this.#runTries();
  }

  /** True if the task is offered, held or ending, or has ended. A new decision leaves such a task alone. */
  isTaken(eventId: EventId, slot: SlotId): boolean {
    const phase = this.#store.get(taskKey(eventId, slot))?.state.phase;
    return phase === 'offering' || phase === 'held' || phase === 'dying' || phase === 'ended';
  }

  offersOf(eventId: EventId): OfferNote[] {
    return this.#sender.offersOf(eventId);
  }

  /** True if a task of the event waits for room at the general. */
  isWaiting(eventId: EventId, general: string): boolean {
    return this.#store.isWaiting(eventId, general);
  }

  counts(): Record<TaskPhase, number> {
    return this.#store.counts();
  }

  stop(): void {
    this.#fullMarks.stop();
    this.#store.clear();
    this.#tries.length = 0;
    this.#woken.clear();
  }

  /** A task that an operator retried counts as a new one. */
  #findCurrent(key: string, round: number): TaskEntry | undefined {
    const known = this.#store.get(key);
    if (known === undefined || known.state.round === round) return known;
    this.#store.close(known);
    return undefined;
  }

  #apply(entry: TaskEntry, fact: TaskFact): void {
    const { runtime } = this.#parts;
    const { state, effects } = transition(entry.state, fact, {
      now: runtime.monotonic(),
      wall: runtime.wall(),
      random: runtime.random(),
    });
    this.#store.setState(entry, state);
    for (const effect of effects) this.#perform(entry, effect);
  }

  #onDue(key: string): void {
    const entry = this.#store.get(key);
    if (entry === undefined) return;
    // Before the try that every ready task gets: if that one backed off first, the round would count twice.
    this.#tries.push({ key, includeFull: true });
    this.#apply(entry, { type: 'due' });
    this.#runTries();
  }

  #onMarkEnd(general: string): void {
    this.#store.wake(general);
    this.#runTries();
  }

  /** Loops instead of recursing: the end of one task may release a whole queue. */
  #runTries(): void {
    if (this.#isTrying) return;
    this.#isTrying = true;
    while (this.#tries.length > 0 || this.#woken.size > 0) {
      const next = this.#tries.shift();
      const entry = next && this.#store.get(next.key);
      if (entry !== undefined) this.#try(entry, next?.includeFull ?? false);
      if (this.#tries.length === 0) this.#fillCapacity();
    }
    this.#isTrying = false;
  }

  /** Assigns freed capacity to the tasks that wait for it, until it is used up. */
  #fillCapacity(): void {
    for (const slot of this.#woken) {
      this.#woken.delete(slot);
      for (const entry of this.#store.iterateWaiting(slot)) {
        if (entry.state.phase !== 'waiting') continue;
        if (!this.#parts.clusterView.hasRoom(entry.state.general, entry.cluster)) break;
        this.#advance(entry, false, true);
      }
    }
  }

  /** @param includeFull also ask nodes that seem to be full */
  #try(entry: TaskEntry, includeFull: boolean): void {
    const { phase } = entry.state;
    if (phase === 'ready' || (phase === 'waiting' && includeFull)) this.#advance(entry, includeFull, false);
  }

  #advance(entry: TaskEntry, includeFull: boolean, patient: boolean): void {
    this.#supersede(entry);
    const gate = this.#resolveGate(entry);
    const only = pinnedPeer(gate);
    const withRoom = this.#buildView(entry, false);
    const hasTaker = withRoom.askable.some((peer) => isEligible(entry.state, peer));
    const needsFull = includeFull && only === undefined && !hasTaker;
    const view = needsFull ? this.#buildView(entry, true) : withRoom;
    if (gate === 'wait' || (only !== undefined && view.askable.length === 0)) {
      this.#apply(entry, { type: 'blocked' });
    } else {
      this.#apply(entry, { type: 'go', view, patient });
    }
  }

  #resolveGate(entry: TaskEntry): OfferGate {
    const { subject, number } = entry.assignment;
    return this.#parts.isHeldBack(entry.state.general, subject, number) ? 'wait' : this.#store.gateOf(entry);
  }

  #supersede(entry: TaskEntry): void {
    const by = this.#store.findSuccessor(entry);
    if (by !== undefined) this.#apply(entry, { type: 'superseded', by });
  }

  #buildView(entry: TaskEntry, includeFull: boolean): PeerAvailability {
    const { clusterView } = this.#parts;
    const { state } = entry;
    // The task may have lost its turn while its offer was out. After a refusal it must not overtake tasks that go
    // first.
    const gate = this.#resolveGate(entry);
    const only = pinnedPeer(gate);
    const offerings = this.#listFit(entry);
    const takers = offerings.filter((each) => clusterView.canTake(each, entry.assignment.model));
    const isInTurn = gate !== 'wait' && !this.#isBehind(entry, takers);
    // A node accepts up to its whole capacity, so background work never tries one that seems to be full.
    const asksFull = includeFull && !entry.needs?.isBackground;
    const share = (each: Offering) => ({ ...each, capacity: adjustCapacity(each.capacity, entry) });
    const askable = (isInTurn ? takers : [])
      .map(share)
      .filter(
        (each) => (asksFull ? !isKnownFull(each) : hasCapacity(each)) && (only === undefined || each.peer === only),
      );
    // The node accepts a review that will not call its service, whatever the state of that service.
    const mayScreen = isInTurn && only === undefined && entry.needs?.isOnPull && (includeFull || state.tries === 0);
    if (mayScreen && !askable.some(({ peer }) => isEligible(state, peer)))
      askable.push(
        ...takers.filter((each) => each.hasService && state.ranked.includes(each.peer) && isEligible(state, each.peer)),
      );
    const toPeers = (nodes: readonly Offering[]) => nodes.map(({ peer }) => peer);
    const hasLiveNode = takers.length > 0;
    return { askable: toPeers(askable), known: toPeers(offerings), hasLiveNode, outage: findCommonOutage(takers) };
  }

  /**
   * Returns the nodes that have what the task needs (W13). A slot cannot move to another cluster, so if it was given to
   * one that cannot do the work, that cluster does what it can.
   */
  #listFit({ state, cluster, needs, assignment }: TaskEntry): readonly Offering[] {
    const { clusterView } = this.#parts;
    const { eventId: id, subject, isQuestion } = assignment;
    const terms = { isQuestion, needs, isPlaced: true };
    const offerings = matchNodes({ id, subject }, state.general, terms, clusterView).filter(
      (each) => each.org === clusterView.org && (cluster === undefined || each.cluster === cluster),
    );
    const fit = offerings.filter(({ missing }) => missing === undefined);
    return fit.length > 0 ? fit : offerings.map((each) => ({ ...each, missing: undefined }));
  }

  /**
   * An earlier task that waits goes first (W2). One that no live node may run blocks nobody, because it may wait for
   * days.
   */
  #isBehind(entry: TaskEntry, takers: readonly Offering[]): boolean {
    if (takers.length === 0) return false;
    const { clusterView } = this.#parts;
    for (const earlier of this.#store.waitingBefore(entry)) {
      // A node that was only full or unavailable gets its rank in the next decision.
      const mayRun = (node: Offering) =>
        earlier.candidates.some((each) => each.peer === node.peer && (isRanked(each) || each.missing === undefined)) &&
        !earlier.state.refused.includes(node.peer) &&
        clusterView.canTake(node, earlier.assignment.model);
      if (this.#listFit(earlier).some(mayRun)) return true;
    }
    return false;
  }

  #perform(entry: TaskEntry, effect: TaskEffect): void {
    const { eventId } = entry.assignment;
    switch (effect.type) {
      case 'offer':
        // Read now: if that task fails before the offer is sent, the node must still refuse this one.
        this.#send(entry, effect.peer, this.#store.heldBefore(entry));
        break;
      case 'remind':
        // A reminder does not wait for its turn, and a node that has given the task back takes it for a new offer.
        this.#send(entry, effect.peer, this.#store.openBefore(entry));
        break;
      case 'replan':
        this.#parts.replan(eventId);
        break;
      case 'bury':
        this.#parts.deadLetter(eventId, entry.slot, effect.reason);
        break;
      case 'supersede':
        this.#parts.supersede(eventId, entry.slot, effect.by);
        break;
    }
  }

  #send(entry: TaskEntry, peer: PeerId, after: EventId | undefined): void {
    const task = {
      assignment: entry.assignment,
      slot: entry.slot,
      priority: entry.priority,
      after,
      state: () => (this.#store.get(entry.key) === entry ? entry.state : undefined),
      onReply: (answer: OfferOutcome) => {
        this.#apply(entry, { type: 'answered', peer, answer, view: this.#buildView(entry, false) });
        this.#runTries();
      },
    };
    this.#sender.send(peer, task);
  }
}

/**
 * A note may arrive after the record of the failure, above all on a node with both roles. Taken as a heartbeat, it
 * would delay the task's next attempt for a whole lease.
 */
function isFromFailedExecution(note: Note, from: PeerId, { failures, running, attempts }: TaskState): boolean {
  if (note.type === 'result') return !note.ok;
  return failures.has(from) && !running.has(from) && note.attempt <= attempts;
}

/** Returns the load below which a node is offered this task. */
function adjustCapacity(capacity: number, { needs, priority, assignment: { subject } }: TaskEntry): number {
  if (needs?.isBackground) return limitBackground(capacity);
  return isInteractive({ subject, priority }) ? 2 * capacity : capacity;
}

function pinnedPeer(gate: OfferGate): PeerId | undefined {
  return typeof gate === 'string' ? undefined : gate.only;
}
