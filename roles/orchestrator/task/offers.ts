import type { EventId, PeerId } from '#protocols/ids.ts';
import { backoffMs } from '../../policy/backoff.ts';
import { extendLease } from './leases.ts';
import {
  clearPhaseFields,
  endAsDeadLetter,
  type OfferOutcome,
  type PeerAvailability,
  stay,
  type TaskState,
  type TransitionContext,
  type TransitionResult,
  toHeld,
} from './state.ts';

export function startOffering(
  state: TaskState,
  view: PeerAvailability,
  patient: boolean,
  context: TransitionContext,
): TransitionResult {
  if (!isWaiting(state)) return stay(state);
  if (patient && !view.askable.some((peer) => isEligible(state, peer))) return stay(state);
  return offerNext(state, view, context);
}

export function applyReply(
  state: TaskState,
  peer: PeerId,
  answer: OfferOutcome,
  view: PeerAvailability,
  context: TransitionContext,
): TransitionResult {
  const isAwaited = state.phase === 'offering' && state.offeredTo === peer;
  if (answer.type === 'accept') {
    // A node that declined in this round cannot have the task: if it ever accepted, it has handed the task back since.
    const isFree = isAwaited || (isWaiting(state) && !state.declined.includes(peer));
    return stay(isFree ? toHeld(state, peer, context) : extendLease(state, peer, context));
  }
  if (!isAwaited) return stay(state);
  return offerNext(recordRejection(state, peer, answer), view, context);
}

function offerNext(state: TaskState, view: PeerAvailability, context: TransitionContext): TransitionResult {
  const peer = state.ranked
    .filter((each) => view.askable.includes(each) && isEligible(state, each))
    .sort(byTrackRecord(state))[0];
  if (peer !== undefined) {
    return {
      state: { ...clearPhaseFields(state), phase: 'offering', offeredTo: peer },
      effects: [{ type: 'offer', peer }],
    };
  }
  if (view.askable.some((each) => !state.ranked.includes(each) && isEligible(state, each))) {
    const backedOff = backOff(state, view, context);
    if (backedOff.state.phase === 'dying') return backedOff;
    return { state: { ...backedOff.state, isUndecided: true }, effects: [{ type: 'replan' }] };
  }
  if (view.known.length > 0 && view.known.every((each) => state.refused.includes(each))) {
    return endAsDeadLetter(state, `every node that runs the general refused the task: ${state.refusal}`);
  }
  return backOff(state, view, context);
}

function isWaiting({ phase }: TaskState): boolean {
  return phase === 'ready' || phase === 'waiting';
}

export function isEligible(state: TaskState, peer: PeerId): boolean {
  return !state.refused.includes(peer) && !state.declined.includes(peer);
}

/** Nodes whose lease ran out go last, then fewer failures go first, then the ranking decides (the sort is stable). */
function byTrackRecord({ failures, lapsed }: TaskState): (a: PeerId, b: PeerId) => number {
  const silent = (peer: PeerId) => (lapsed.includes(peer) ? 1 : 0);
  return (a, b) => silent(a) - silent(b) || (failures.get(a) ?? 0) - (failures.get(b) ?? 0);
}

/**
 * Nobody took the task in this round. Backs off with full jitter until the deadline (W4). Only a task that waits for
 * a node, or for room on one, gets the later deadline.
 */
function backOff(state: TaskState, view: PeerAvailability, { now, random }: TransitionContext): TransitionResult {
  const isStuck = view.askable.length > 0 || view.outage !== undefined;
  const deadline = isStuck || now < state.giveUpAt ? state.giveUpAt : state.abandonAt;
  const lastChance = isStuck || view.hasLiveNode ? state.lastChance : renewLastChance(state, now);
  const end = state.attempts > lastChance.attempts ? deadline : Math.max(deadline, lastChance.until);
  if (now >= end) return endAsDeadLetter(state, formatDeadlineReason(state, view));
  const wait = Math.max(backoffMs(state.tries, random), state.retryAfterMs);
  return stay({
    ...clearPhaseFields(state),
    phase: 'waiting',
    lastChance,
    tries: state.tries + 1,
    declined: [],
    retryAfterMs: 0,
    dueAt: Math.min(now + wait, end),
  });
}

/** No node is live. One that returns may be busy at first, which must not end the task. */
function renewLastChance(
  { attempts, lastChance, lastChanceMs, abandonAt }: TaskState,
  now: number,
): TaskState['lastChance'] {
  return { attempts, until: Math.max(lastChance.until, Math.min(now + lastChanceMs, abandonAt)) };
}

function formatDeadlineReason({ waitsFor }: TaskState, { askable, hasLiveNode, outage }: PeerAvailability): string {
  const reason = 'no node accepted the task before the deadline';
  if (outage !== undefined) return `${reason}, because ${outage}${waitsFor === undefined ? '' : `: ${waitsFor}`}`;
  if (askable.length > 0) return reason;
  return hasLiveNode
    ? `${reason}, because all were busy`
    : 'no node running the general was available before the deadline';
}

function recordRejection(state: TaskState, peer: PeerId, answer: Exclude<OfferOutcome, { type: 'accept' }>): TaskState {
  if (answer.type === 'refuse' && answer.final) {
    return { ...state, refused: [...state.refused, peer], refusal: answer.reason };
  }
  const declined = [...state.declined, peer];
  if (answer.type !== 'busy') return { ...state, declined };
  const delayMs = state.retryAfterMs === 0 ? answer.retryAfterMs : Math.min(state.retryAfterMs, answer.retryAfterMs);
  return { ...state, declined, retryAfterMs: delayMs };
}

/** Applies only while nobody can have begun the task. A node that has it in its inbox decides for itself. */
export function applySuperseded(state: TaskState, by: EventId): TransitionResult {
  const isUntouched = state.attempts === 0 && state.lapsed.length === 0 && state.round === 0;
  if (!isWaiting(state) || !isUntouched) return stay(state);
  return { state: { ...clearPhaseFields(state), phase: 'dying' }, effects: [{ type: 'supersede', by }] };
}
