import type { PeerId } from '#protocols/ids.ts';
import { MAX_ATTEMPTS } from '#protocols/work/dispatch.ts';
import { isLeaseExpired, renewLease } from '../../policy/lease.ts';
import {
  countUsedAttempts,
  endAsDeadLetter,
  stay,
  type TaskState,
  type TransitionContext,
  type TransitionResult,
  toHeld,
  toReady,
} from './state.ts';

/**
 * A node that was presumed dead and turns out to be alive gets the task back, unless another node has taken it
 * meanwhile.
 */
export function applyHeartbeat(state: TaskState, peer: PeerId, context: TransitionContext): TransitionResult {
  const isFree = state.phase === 'ready' || state.phase === 'waiting' || state.phase === 'put-off';
  if (isFree && state.ranked.includes(peer)) return stay(toHeld(state, peer, context));
  return stay(extendLease(state, peer, context));
}

export function applyDue(state: TaskState, { now }: TransitionContext): TransitionResult {
  const isDelayed = state.phase === 'waiting' || state.phase === 'put-off';
  if (isDelayed && now >= (state.dueAt ?? now)) return stay(toReady(state));
  if (state.phase !== 'held' || state.lease === undefined || !isLeaseExpired(state.lease, now)) return stay(state);
  const spent = countUsedAttempts(state);
  if (spent >= MAX_ATTEMPTS)
    return endAsDeadLetter(state, `${spent} attempts were made, and the last one stopped sending heartbeats`);
  const lapsed = [...new Set([...state.lapsed, state.lease.holder])];
  return stay({ ...toReady(state), lapsed });
}

export function extendLease(state: TaskState, peer: PeerId, { now }: TransitionContext): TaskState {
  return state.lease === undefined ? state : { ...state, lease: renewLease(state.lease, peer, now) };
}
