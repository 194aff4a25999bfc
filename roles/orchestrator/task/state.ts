import type { EventId, PeerId, SlotId } from '#protocols/ids.ts';
import type { OfferReply } from '#protocols/work/dispatch.ts';
import { grantLease, type Lease } from '../../policy/lease.ts';
import type { Task } from '../../replica/tables/event-history.ts';

/**
 * State of one slot of one event, as the event's owner drives it: a pure state machine. Records decide (`recorded`);
 * answers and timers only move the task on between records. Times are monotonic milliseconds of this node.
 *
 * - ready: can be offered
 * - offering: an offer is out
 * - held: a node took the task and renews its lease
 * - waiting: until `dueAt`, or until there is capacity
 * - put-off: until `dueAt`, even if there is capacity, because the last execution failed
 * - dying: its end is being written
 * - ended
 */
export type TaskPhase = 'ready' | 'offering' | 'held' | 'waiting' | 'put-off' | 'dying' | 'ended';

export interface TaskDeadlines {
  /** Deadline for retries, and while an outage lasts. */
  readonly giveUpAt: number;
  /** Deadline while the task waits for a node, or for room on one. */
  readonly abandonAt: number;
  /** Length of a last chance. */
  readonly lastChanceMs: number;
}

export interface TaskState extends TaskDeadlines {
  readonly slot: SlotId;
  readonly general: string;
  readonly phase: TaskPhase;
  /** Nodes in the order of the decision. Only they get offers, because records of other nodes do not count (W3). */
  readonly ranked: readonly PeerId[];
  /** The node that has an open offer. */
  readonly offeredTo?: PeerId;
  readonly lease?: Lease;
  /** Nodes that declined for now in this round. */
  readonly declined: readonly PeerId[];
  /** Nodes that refused permanently. */
  readonly refused: readonly PeerId[];
  /** Reason of the last refusal. */
  readonly refusal?: string;
  /** Nodes whose lease ran out. */
  readonly lapsed: readonly PeerId[];
  /** Failed executions per node. */
  readonly failures: ReadonlyMap<PeerId, number>;
  /** Number of the execution that began on each node and has not failed. */
  readonly running: ReadonlyMap<PeerId, number>;
  /** Executions that have begun, on any node. */
  readonly attempts: number;
  /** How often an operator retried the task, and how many executions no longer count since then. */
  readonly round: number;
  readonly discountedAttempts: number;
  /** Executions since then that only found a service unavailable or a budget spent. They do not count as attempts. */
  readonly outageAttempts: number;
  /** Message of the last outage. */
  readonly waitsFor?: string;
  /** How often each node handed the task back before it began. */
  readonly handedBack: ReadonlyMap<PeerId, number>;
  /** Rounds without a taker since a node last held the task. */
  readonly tries: number;
  readonly retryAfterMs: number;
  readonly dueAt?: number;
  /**
   * A new decision was requested. Until then the task keeps its position in its subject, because only the decision is
   * missing (W2).
   */
  readonly isUndecided?: true;
  /** The task is put off until a budget is renewed. */
  readonly isPostponed?: true;
  /** The last execution found the outsiders' allowance used up. */
  readonly lacksAllowance?: boolean;
  /**
   * Nobody could try the task while its owner or its nodes were off. So no deadline ends it before `until`, unless more
   * than `attempts` executions have begun (W4).
   */
  readonly lastChance: { readonly attempts: number; readonly until: number };
}

/** Nodes that can be asked at this moment. */
export interface PeerAvailability {
  readonly askable: readonly PeerId[];
  /** All nodes that offer the general, in any state. */
  readonly known: readonly PeerId[];
  /** Whether some node could take the task if it had room and the task were in turn. */
  readonly hasLiveNode?: boolean;
  /** Set if the general is paused on all those nodes: what they wait for. */
  readonly outage?: string;
}

/** The reply to an offer, or its absence. */
export type OfferOutcome = OfferReply | { readonly type: 'unreachable' };

export type TaskFact =
  /** The current records of the task. */
  | { readonly type: 'recorded'; readonly task: Task }
  /** The task may be offered: nothing in its subject is in the way. `patient`: only if a node can take it at once. */
  | { readonly type: 'go'; readonly view: PeerAvailability; readonly patient: boolean }
  | { readonly type: 'answered'; readonly peer: PeerId; readonly answer: OfferOutcome; readonly view: PeerAvailability }
  /** A heartbeat of an execution. */
  | { readonly type: 'running'; readonly peer: PeerId }
  /** Another task of the subject blocks this one. It is offered as soon as it is unblocked (W2). */
  | { readonly type: 'blocked' }
  /** A newer event covers everything that this one would. */
  | { readonly type: 'superseded'; readonly by: EventId }
  /** The time of `nextDueTime` has come. */
  | { readonly type: 'due' };

/** Clocks and random number with which a fact is applied. */
export interface TransitionContext {
  /** Monotonic milliseconds. */
  readonly now: number;
  /** Wall-clock milliseconds, for comparison with times that other nodes recorded. */
  readonly wall: number;
  /** 0 ≤ random < 1 */
  readonly random: number;
}

export type TaskEffect =
  | { readonly type: 'offer'; readonly peer: PeerId }
  /**
   * Repeats the offer to the node that holds the task. The node answers as before and learns who owns the event now.
   */
  | { readonly type: 'remind'; readonly peer: PeerId }
  /** Nodes appeared that the decision does not rank. */
  | { readonly type: 'replan' }
  /** The task ends as a dead letter. */
  | { readonly type: 'bury'; readonly reason: string }
  /** The task ends because another event superseded it. */
  | { readonly type: 'supersede'; readonly by: EventId };

export interface TransitionResult {
  readonly state: TaskState;
  readonly effects: readonly TaskEffect[];
}

/** @param startedAt monotonic milliseconds at which this node started */
export function createTaskState(task: Task, deadlines: TaskDeadlines, startedAt: number): TaskState {
  return {
    slot: task.slot,
    general: task.general,
    phase: 'ready',
    ranked: [],
    declined: [],
    refused: [],
    lapsed: [],
    failures: new Map(),
    running: new Map(),
    attempts: 0,
    round: task.round,
    discountedAttempts: task.retried?.attempts ?? 0,
    outageAttempts: 0,
    handedBack: new Map(),
    tries: 0,
    retryAfterMs: 0,
    ...deadlines,
    lastChance: { attempts: task.attempts.length, until: startedAt + deadlines.lastChanceMs },
  };
}

/** Executions that count towards the maximum (W4). */
export function countUsedAttempts({ attempts, discountedAttempts, outageAttempts }: TaskState): number {
  return attempts - discountedAttempts - outageAttempts;
}

/** Returns when the `due` fact must be applied; undefined while only other facts can change the state. */
export function nextDueTime(state: TaskState): number | undefined {
  if (state.phase === 'held') return state.lease?.until;
  return state.phase === 'waiting' || state.phase === 'put-off' ? state.dueAt : undefined;
}

/** The node that has the task or an open offer for it. */
export function assigneeOf(state: TaskState): PeerId | undefined {
  if (state.phase === 'offering') return state.offeredTo;
  return state.phase === 'held' ? state.lease?.holder : undefined;
}

/**
 * Returns how many earlier executions an offer to `peer` reports. A node with an execution in progress gets the number
 * that it accepted then, so that it recognises the offer and does not start again.
 */
export function countPriorAttempts(state: TaskState, peer: PeerId): number {
  const running = state.running.get(peer);
  return running === undefined ? state.attempts : running - 1;
}

/** Whether a failure of `peer` was recorded between two states. */
export function hasFailed(before: TaskState, after: TaskState, peer: PeerId): boolean {
  return (after.failures.get(peer) ?? 0) > (before.failures.get(peer) ?? 0);
}

export function toHeld(state: TaskState, peer: PeerId, { now }: TransitionContext): TaskState {
  const lapsed = state.lapsed.filter((each) => each !== peer);
  return { ...clearPhaseFields(state), phase: 'held', lease: grantLease(peer, now), declined: [], lapsed, tries: 0 };
}

export function toReady(state: TaskState): TaskState {
  return { ...clearPhaseFields(state), phase: 'ready' };
}

export function endAsDeadLetter(state: TaskState, reason: string): TransitionResult {
  return { state: { ...clearPhaseFields(state), phase: 'dying' }, effects: [{ type: 'bury', reason }] };
}

/** Removes the fields that belong to one phase only. */
export function clearPhaseFields({
  offeredTo: _offeredTo,
  lease: _lease,
  dueAt: _dueAt,
  isUndecided: _isUndecided,
  isPostponed: _isPostponed,
  ...rest
}: TaskState): Omit<TaskState, 'offeredTo' | 'lease' | 'dueAt' | 'isUndecided' | 'isPostponed'> {
  return rest;
}

/** The requested decision has been made, or is no longer needed. */
export function clearUndecided({ isUndecided: _isUndecided, ...rest }: TaskState): TaskState {
  return rest;
}

export function stay(state: TaskState): TransitionResult {
  return { state, effects: [] };
}
