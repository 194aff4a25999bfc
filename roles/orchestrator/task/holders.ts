import type { PeerId } from '#protocols/ids.ts';
import { DAY_MS } from '#protocols/time.ts';
import { MAX_ATTEMPTS } from '#protocols/work/dispatch.ts';
import { BACKOFF_CAP_MS, backoffMs } from '../../policy/backoff.ts';
import { usesAttempt } from '../../policy/failure.ts';
import { grantLease } from '../../policy/lease.ts';
import { findLastFailure, getRetryTime, isEnded, type Task } from '../../replica/tables/event-history.ts';
import { isRanked } from '../routing/distribution.ts';
import {
  clearPhaseFields,
  clearUndecided,
  countUsedAttempts,
  endAsDeadLetter,
  hasFailed,
  stay,
  type TaskState,
  type TransitionContext,
  type TransitionResult,
  toHeld,
  toReady,
} from './state.ts';

export function applyRecords(before: TaskState, task: Task, context: TransitionContext): TransitionResult {
  if (isEnded(task)) return stay({ ...before, phase: 'ended' });
  const failures = countFailures(task);
  const ranked = task.plan.candidates.filter(isRanked).map(({ peer }) => peer);
  const handedBack = countByPeer(task.handedBack);
  const attempts = task.attempts.length;
  const counts = {
    failures,
    running: findRunningAttempts(task),
    attempts,
    outageAttempts: countOutageAttempts(task),
    handedBack,
  };
  const state = { ...clearUndecided(before), ranked, ...counts, ...awaitAllowance(before, task, context) };
  const { lease } = before;
  switch (before.phase) {
    case 'held': {
      if (lease === undefined) return stay(state);
      if (hasHandedBack(before, state, lease.holder)) return stay(markDeclined(lease.holder, state));
      if (hasFailed(before, state, lease.holder)) return handleFailure(state, task, context);
      const hasStarted = state.attempts > before.attempts && task.attempts.at(-1)?.by === lease.holder;
      return stay(hasStarted ? { ...state, lease: grantLease(lease.holder, context.now) } : state);
    }
    case 'ready':
    case 'waiting':
    case 'put-off':
      return reconcileHolder(before, state, task, context);
    case 'offering': {
      const { offeredTo } = before;
      if (offeredTo === undefined) return stay(state);
      if (hasHandedBack(before, state, offeredTo)) return stay(markDeclined(offeredTo, state));
      // Records may arrive before the reply to the offer, and that reply may be lost.
      if (findHolder(task) === offeredTo) return stay(toHeld(state, offeredTo, context));
      return hasFailed(before, state, offeredTo) ? handleFailure(state, task, context) : stay(state);
    }
    case 'dying':
    case 'ended':
      return stay(state);
  }
}

/** A task has a day after each renewal of the allowance. Its general ends the wait, so that it is no dead letter. */
function awaitAllowance(state: TaskState, task: Task, { now, wall }: TransitionContext): Partial<TaskState> {
  const failure = findLastFailure(task);
  if (failure?.code !== 'allowance-spent') return state.lacksAllowance ? { lacksAllowance: false } : {};
  const end = now + Math.max(0, (failure.notBefore ?? 0) - wall) + DAY_MS;
  return { lacksAllowance: true, giveUpAt: Math.max(state.giveUpAt, end), abandonAt: Math.max(state.abandonAt, end) };
}

/** A node may hold the task although no reply confirmed it: the reply was lost, or a former owner made the offer. */
function reconcileHolder(
  before: TaskState,
  state: TaskState,
  task: Task,
  context: TransitionContext,
): TransitionResult {
  const holder = findHolder(task);
  if (holder !== undefined && !state.lapsed.includes(holder)) {
    return { state: toHeld(state, holder, context), effects: [{ type: 'remind', peer: holder }] };
  }
  const isNew = before.ranked.length === 0;
  // This node may have started with a higher budget, and finding that out costs nothing.
  if (isNew && task.state === 'failed' && getRetryTime(task) === undefined) return handleFailure(state, task, context);
  if (state.phase === 'put-off') return stay(state);
  const hasNewCandidate = !isNew && state.ranked.some((peer) => !before.ranked.includes(peer));
  return stay(hasNewCandidate ? toReady(state) : state);
}

/** Returns the node that runs the task or has it in its inbox, according to the records. */
export function findHolder(task: Task): PeerId | undefined {
  const last = task.attempts.at(-1);
  const { accepted } = task;
  if (accepted === undefined) return last !== undefined && last.failed === undefined ? last.by : undefined;
  const own = task.attempts.filter(({ by }) => by === accepted.by);
  // Both times come from the clock of that node.
  if (own.every(({ failed }) => failed === undefined || failed.at < accepted.at)) return accepted.by;
  return last !== undefined && last.failed === undefined ? last.by : undefined;
}

function countFailures(task: Task): ReadonlyMap<PeerId, number> {
  return countByPeer(task.attempts.filter(({ failed }) => failed !== undefined).map(({ by }) => by));
}

function countOutageAttempts({ attempts, retried }: Task): number {
  return attempts.slice(retried?.attempts ?? 0).filter(({ failed }) => failed && !usesAttempt(failed)).length;
}

function countByPeer(peers: readonly PeerId[]): ReadonlyMap<PeerId, number> {
  const counts = new Map<PeerId, number>();
  for (const peer of peers) counts.set(peer, (counts.get(peer) ?? 0) + 1);
  return counts;
}

/** True if the node is shutting down and has handed the task back before it began (W8). */
function hasHandedBack(before: TaskState, after: TaskState, peer: PeerId): boolean {
  return (after.handedBack.get(peer) ?? 0) > (before.handedBack.get(peer) ?? 0);
}

/** Marks the task as ready, so that the other nodes are asked at once. */
function markDeclined(peer: PeerId, state: TaskState): TaskState {
  return { ...toReady(state), declined: [...state.declined, peer] };
}

function findRunningAttempts(task: Task): ReadonlyMap<PeerId, number> {
  const last = new Map(task.attempts.map((attempt) => [attempt.by, attempt]));
  const unfailed = [...last.values()].filter(({ failed }) => failed === undefined);
  return new Map(unfailed.map(({ by, number }) => [by, number]));
}

function handleFailure(state: TaskState, task: Task, context: TransitionContext): TransitionResult {
  const spent = countUsedAttempts(state);
  const last = findLastFailure(task);
  const why = `${last?.code}: ${last?.message}`;
  if (last?.away !== undefined) return stay(waitForService(task, why, state));
  // While another node still runs the task, it may yet succeed.
  if (last?.final === true && task.state === 'failed') return endAsDeadLetter(state, `not retryable: ${why}`);
  if (spent >= MAX_ATTEMPTS) return endAsDeadLetter(state, `${spent} attempts failed, the last with ${why}`);
  const { now, wall, random } = context;
  const delayMs = (last?.notBefore ?? 0) - wall;
  if (delayMs > 0) return postpone(state, delayMs, why, context);
  const dueAt = now + backoffMs(Math.max(0, spent - 1), random);
  // Not `waiting`: the failure itself frees capacity, which would end the backoff at once.
  return stay({ ...clearPhaseFields(state), phase: 'put-off', declined: [], dueAt });
}

/**
 * A service was unavailable. Other nodes may have another key and are asked at once; the node itself says how long it
 * is busy.
 */
function waitForService({ attempts }: Task, why: string, state: TaskState): TaskState {
  const by = attempts.findLast(({ failed }) => failed !== undefined)?.by;
  return { ...(by === undefined ? toReady(state) : markDeclined(by, state)), waitsFor: why };
}

/** Adds jitter, so that tasks that wait for the same time, such as midnight, do not all return at once. */
function postpone(
  state: TaskState,
  delayMs: number,
  why: string,
  { now, random }: TransitionContext,
): TransitionResult {
  if (now + delayMs >= state.giveUpAt)
    return endAsDeadLetter(state, `no retry is possible before the deadline: ${why}`);
  const jitterMs = Math.floor(random * Math.min(delayMs, BACKOFF_CAP_MS));
  const dueAt = Math.min(now + delayMs + jitterMs, state.giveUpAt);
  return stay({ ...clearPhaseFields(state), phase: 'put-off', isPostponed: true, declined: [], dueAt });
}
