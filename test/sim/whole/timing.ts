import { type EventId, generalOfSlot, type SlotId } from '../../../protocols/ids.ts';
import { MINUTE_MS } from '../../../protocols/time.ts';
import { BACKOFF_CAP_MS } from '../../../roles/policy/backoff.ts';
import type { Violation } from './checks.ts';
import { type Begin, type Observer, taskKey } from './observer.ts';
import type { Call } from './outages.ts';
import { isCalm, type Schedule } from './schedule.ts';
import type { World } from './world.ts';

/** The pauses are random. That the last three of seven add up to less than this has a chance of five in a million. */
const MIN_PAUSES_MS = 1_000;
/** A task that had already started may still call. */
const IN_FLIGHT_MS = 1_000;
/** A node counts as healthy this long after its last failure. */
const HEALTHY_AFTER_MS = 2 * MINUTE_MS;
/** No task waits this long while a healthy node is idle. */
const MAX_WAIT_MS = 30_000;
/** Time for an owner to learn of a node's load. */
const LOAD_KNOWN_MS = 2_000;
/** Until a node's next presence, its owner may subtract a task that has ended there twice. */
const ESTIMATE_MS = 5_500;

/** Checks that attempts back off (W4), and that no node calls before the time that a Retry-After named. */
export function earlyViolations(schedule: Schedule, { outages: { calls } }: World, { retries }: Observer): Violation[] {
  const rejected = calls.filter(({ isRejected }) => isRejected);
  const hasty = [...Map.groupBy(rejected, ({ eventId, general }) => `${eventId} ${general}`).values()].flatMap(
    (all) => {
      const [fifth, ...later] = all.slice(4, 8);
      const last = later[2];
      if (!fifth || !last || !isCalm(schedule, fifth.at, last.at)) return [];
      const pausedMs = later.reduce((sum, { at }, i) => sum + at - (all[4 + i]?.endedAt ?? 0), 0);
      return pausedMs < MIN_PAUSES_MS
        ? [early(last, `made the last attempts with pauses of ${pausedMs} ms in all`)]
        : [];
    },
  );
  const impatient = calls.flatMap(({ node, general, endedAt = Number.POSITIVE_INFINITY, retryAt }) => {
    if (retryAt === undefined || !isCalm(schedule, endedAt, retryAt)) return [];
    // An operator can end every pause.
    if (retries.some(({ at }) => at >= endedAt - IN_FLIGHT_MS && at < retryAt)) return [];
    const next = calls.find(
      (each) => each.node === node && each.general === general && each.at > endedAt + IN_FLIGHT_MS,
    );
    return next && next.at < retryAt ? [early(next, `called ${retryAt - next.at} ms before its Retry-After`)] : [];
  });
  return [...hasty, ...impatient];
}

function early({ node, general, eventId }: Call, what: string): Violation {
  return { count: 'startedEarly', what: `${general} on ${node} ${what}`, eventId };
}

/** Checks that a task neither waits, nor goes to a busy node by its load, while a healthy node is idle. */
export function idleViolations(schedule: Schedule, world: World, observer: Observer): Violation[] {
  const tasks = [...observer.acked].flatMap(([eventId, ackedAt]) => {
    const { distribution, tasks: slots } = observer.storyOf(eventId);
    return slots.map((task) => {
      const endedAt = observer.ends.get(taskKey(eventId, task.slot))?.at(-1) ?? Number.POSITIVE_INFINITY;
      return { ...task, eventId, ackedAt, endedAt, queue: `${distribution?.subject} ${task.slot}` };
    });
  });
  return tasks.flatMap(({ eventId, slot, general, cluster, plan, ackedAt, queue }) => {
    const first = observer.begins.find((each) => each.eventId === eventId && each.slot === slot);
    if (first === undefined || !isCalm(schedule, ackedAt, first.at)) return [];
    const before = tasks.filter((each) => each.queue === queue && each.eventId !== eventId && each.ackedAt <= first.at);
    const ahead = before.filter((each) => each.ackedAt <= ackedAt + LOAD_KNOWN_MS);
    const turnAt = Math.max(ackedAt, ...ahead.map(({ endedAt }) => endedAt + LOAD_KNOWN_MS));
    const begins = observer.begins.filter((each) => generalOfSlot(each.slot) === general);
    const nodes = schedule.nodes.filter(
      (each) => each.offers.includes(general) && (cluster ?? each.cluster) === each.cluster,
    );
    const listIdle = (from: number, to: number, counts: (failed: Begin) => boolean) =>
      nodes
        .map(({ name }) => name)
        .filter((name) => begins.every((each) => each.node !== name || leavesIdle(each, from, to, counts)));
    const isAnyTasks = (each: Begin) => !isOwnFault(each, world.outages.badInputs);
    for (let from = turnAt; from + MAX_WAIT_MS < first.at; from += MAX_WAIT_MS) {
      const [idle] = listIdle(from, from + MAX_WAIT_MS, isAnyTasks);
      if (idle && !wasDead(eventId, slot, from, from + MAX_WAIT_MS, observer))
        return [leftIdle(eventId, `${slot} waited ${first.at - turnAt} ms, while ${idle} was healthy and idle`)];
    }
    const from = ackedAt - LOAD_KNOWN_MS;
    const recent = begins.filter(({ node, endedAt = 0 }) => node === first.node && endedAt > ackedAt - ESTIMATE_MS);
    const isBusy = recent.some(({ at }) => at < from) && recent.every(({ endedAt = 0 }) => endedAt > first.at);
    if (plan.strategy !== 'load_balanced' || turnAt > ackedAt || !isBusy) return [];
    const idle = listIdle(from, first.at, () => true).find(
      (name) => !begins.some((each) => each.node === name && isOnItsWay(each, first.at, observer)),
    );
    return idle
      ? [leftIdle(eventId, `${slot} went to the busy ${first.node}, while ${idle} was healthy and idle`)]
      : [];
  });
}

/** Whether the offer that led to an execution was sent, but not yet answered. The owner counts it as load from then on. */
function isOnItsWay({ eventId, slot, node }: Begin, time: number, { offers }: Observer): boolean {
  return (offers.get(taskKey(eventId, slot)) ?? []).some(
    ({ to, answer, sentAt, at }) => to === node && answer === 'accept' && sentAt <= time && time < at,
  );
}

/** Whether the task was a dead letter during a part of this time. It then waits for an operator, not for a node. */
function wasDead(eventId: EventId, slot: SlotId, from: number, to: number, { ends, retries }: Observer): boolean {
  const endedAt = ends.get(taskKey(eventId, slot))?.findLast((at) => at <= to);
  if (endedAt === undefined) return false;
  return !retries.some((retry) => retry.eventId === eventId && retry.at >= endedAt && retry.at <= from);
}

/** Whether an execution neither ran in this time, nor failed shortly before it. */
function leavesIdle(begin: Begin, from: number, to: number, counts: (failed: Begin) => boolean): boolean {
  const { at, endedAt = at, failure } = begin;
  const pauseMs = failure && counts(begin) ? Math.max(HEALTHY_AFTER_MS, Math.min(failure.pauseMs, BACKOFF_CAP_MS)) : 0;
  return at > to || endedAt + pauseMs < from;
}

/** A failure that tasks of other repositories would not meet says nothing about the node. */
function isOwnFault({ eventId, failure }: Begin, badInputs: ReadonlySet<EventId>): boolean {
  return failure?.code === 'budget-exceeded' || (badInputs.has(eventId) && failure?.isOutage === false);
}

function leftIdle(eventId: EventId, what: string): Violation {
  return { count: 'leftIdle', what, eventId };
}
