import { MAX_ATTEMPTS } from '../../../protocols/dispatch.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import { BACKOFF_CAP_MS, backoffMs } from '../../policy/backoff.ts';
import { grantLease } from '../../policy/lease.ts';
import { isEnded, lastFailureOf, type Task } from '../../replica/tables/event-history.ts';
import { isRanked } from '../routing/distribution.ts';
import {
  bury,
  decided,
  hasFailed,
  held,
  type Moment,
  ready,
  type Step,
  spentOf,
  stay,
  type TaskState,
  without,
} from './state.ts';

export function recorded(before: TaskState, task: Task, moment: Moment): Step {
  if (isEnded(task)) return stay({ ...before, phase: 'ended' });
  const failures = failuresOf(task);
  const ranked = task.plan.candidates.filter(isRanked).map(({ peer }) => peer);
  const handedBack = countsOf(task.handedBack);
  const attempts = task.attempts.length;
  const counts = { failures, running: runningOf(task), attempts, waited: waitedOf(task), handedBack };
  const state = { ...decided(before), ranked, ...counts };
  const { lease } = before;
  switch (before.phase) {
    case 'held': {
      if (lease === undefined) return stay(state);
      if (gaveBack(before, state, lease.holder)) return stay(declinedBy(lease.holder, state));
      if (hasFailed(before, state, lease.holder)) return afterFailure(state, task, moment);
      const hasStarted = state.attempts > before.attempts && task.attempts.at(-1)?.by === lease.holder;
      return stay(hasStarted ? { ...state, lease: grantLease(lease.holder, moment.now) } : state);
    }
    case 'ready':
    case 'waiting':
    case 'put-off':
      return takenUp(before, state, task, moment);
    case 'offering': {
      const { offeredTo } = before;
      if (offeredTo === undefined) return stay(state);
      if (gaveBack(before, state, offeredTo)) return stay(declinedBy(offeredTo, state));
      // Records may arrive before the answer to the offer, and that answer may be lost.
      if (holderOf(task) === offeredTo) return stay(held(state, offeredTo, moment));
      return hasFailed(before, state, offeredTo) ? afterFailure(state, task, moment) : stay(state);
    }
    case 'dying':
    case 'ended':
      return stay(state);
  }
}

/** A node may hold the task although no answer said so: the answer was lost, or a former owner made the offer. */
function takenUp(before: TaskState, state: TaskState, task: Task, moment: Moment): Step {
  const holder = holderOf(task);
  if (holder !== undefined && !state.lapsed.includes(holder)) {
    return { state: held(state, holder, moment), effects: [{ type: 'remind', peer: holder }] };
  }
  const isNew = before.ranked.length === 0;
  if (isNew && task.state === 'failed') return afterFailure(state, task, moment);
  if (state.phase === 'put-off') return stay(state);
  const somebodyCame = !isNew && state.ranked.some((peer) => !before.ranked.includes(peer));
  return stay(somebodyCame ? ready(state) : state);
}

/** Returns the node that runs the task or has it in its inbox, as far as the records tell. */
export function holderOf(task: Task): PeerId | undefined {
  const last = task.attempts.at(-1);
  const { accepted } = task;
  if (accepted === undefined) return last !== undefined && last.failed === undefined ? last.by : undefined;
  const own = task.attempts.filter(({ by }) => by === accepted.by);
  // Both times come from the clock of that node.
  if (own.every(({ failed }) => failed === undefined || failed.at < accepted.at)) return accepted.by;
  return last !== undefined && last.failed === undefined ? last.by : undefined;
}

function failuresOf(task: Task): ReadonlyMap<PeerId, number> {
  return countsOf(task.attempts.filter(({ failed }) => failed !== undefined).map(({ by }) => by));
}

function waitedOf({ attempts, retried }: Task): number {
  return attempts.slice(retried?.attempts ?? 0).filter(({ failed }) => failed?.away !== undefined).length;
}

function countsOf(peers: readonly PeerId[]): ReadonlyMap<PeerId, number> {
  const counts = new Map<PeerId, number>();
  for (const peer of peers) counts.set(peer, (counts.get(peer) ?? 0) + 1);
  return counts;
}

/** True if the node is leaving and has handed the task back before it began (W8). */
function gaveBack(before: TaskState, after: TaskState, peer: PeerId): boolean {
  return (after.handedBack.get(peer) ?? 0) > (before.handedBack.get(peer) ?? 0);
}

/** Marks the task as ready, so that the other nodes are asked at once. */
function declinedBy(peer: PeerId, state: TaskState): TaskState {
  return { ...ready(state), declined: [...state.declined, peer] };
}

function runningOf(task: Task): ReadonlyMap<PeerId, number> {
  const last = new Map(task.attempts.map((attempt) => [attempt.by, attempt]));
  const unfailed = [...last.values()].filter(({ failed }) => failed === undefined);
  return new Map(unfailed.map(({ by, number }) => [by, number]));
}

function afterFailure(state: TaskState, task: Task, moment: Moment): Step {
  const spent = spentOf(state);
  const last = lastFailureOf(task);
  const why = `${last?.code}: ${last?.message}`;
  if (last?.away !== undefined) return stay(waitingFor(task, why, state));
  // While another node still runs the task, it may yet succeed.
  if (last?.final === true && task.state === 'failed') return bury(state, `not retryable: ${why}`);
  if (spent >= MAX_ATTEMPTS) return bury(state, `${spent} executions failed, the last with ${why}`);
  const { now, wall, chance } = moment;
  const offMs = (last?.notBefore ?? 0) - wall;
  if (offMs > 0) return putOff(state, offMs, why, moment);
  const dueAt = now + backoffMs(Math.max(0, spent - 1), chance);
  return stay({ ...without(state), phase: 'waiting', declined: [], dueAt });
}

/**
 * A service was unavailable. Other nodes may have another key and are asked at once; the node itself says how long it
 * is busy.
 */
function waitingFor({ attempts }: Task, why: string, state: TaskState): TaskState {
  const by = attempts.findLast(({ failed }) => failed !== undefined)?.by;
  return { ...(by === undefined ? ready(state) : declinedBy(by, state)), waitsFor: why };
}

/** Adds jitter, so that tasks that wait for the same time, such as midnight, do not all return at once. */
function putOff(state: TaskState, offMs: number, why: string, { now, chance }: Moment): Step {
  if (now + offMs >= state.giveUpAt) return bury(state, `a repeat is of no use before its deadline: ${why}`);
  const spreadMs = Math.floor(chance * Math.min(offMs, BACKOFF_CAP_MS));
  const dueAt = Math.min(now + offMs + spreadMs, state.giveUpAt);
  return stay({ ...without(state), phase: 'put-off', declined: [], dueAt });
}
