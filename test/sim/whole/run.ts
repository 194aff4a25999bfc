import { peerNamed } from '../../fakes/cards.ts';
import {
  COUNTS,
  type Count,
  isConverged,
  isSweptLater,
  recoveryTimes,
  type Violation,
  violationsOf,
} from './checks.ts';
import { SimClock } from './clock.ts';
import { doFault } from './do-faults.ts';
import { Observer } from './observer.ts';
import { QUIET_MS, SimOperator } from './operator.ts';
import { deliver, redeliver } from './outside.ts';
import { plantInWork } from './planted-work.ts';
import type { Plant } from './plants.ts';
import { endOf, type Schedule } from './schedule.ts';
import { Trace } from './trace.ts';
import { World } from './world.ts';

export interface RunOptions {
  readonly plant?: Plant | undefined;
}

export interface Outcome {
  readonly schedule: Schedule;
  readonly violations: readonly Violation[];
  readonly counts: Readonly<Record<Count, number>>;
  /** Number of acknowledged events. */
  readonly events: number;
  /** Milliseconds until each settled event recovered. */
  readonly recoveries: readonly number[];
  readonly trace: Trace;
  readonly troubles: readonly string[];
  /** Simulated milliseconds. */
  readonly lasted: number;
}

/** Time limit for a mesh to settle after its last fault: several leases and the longest backoff. */
const SETTLE_MS = 600_000;
/** Time limit once a sweeper may request a missed event: its next pass, and the processing. */
const SWEPT_MS = 120_000;
const LOOK_EVERY_MS = 3_000;
/** Nothing may change for this long once the mesh has settled. */
const REST_MS = 20_000;

/** Runs a world from its first boot until it has settled. The same schedule gives the same run, byte for byte. */
export function run(schedule: Schedule, { plant }: RunOptions = {}): Promise<Outcome> {
  const unplant = plantInWork(plant);
  return runWorld(schedule, plant).finally(unplant);
}

async function runWorld(schedule: Schedule, plant: Plant | undefined): Promise<Outcome> {
  const { seed, mode, keepMs, nodes, deliveries, faults, failingWork } = schedule;
  const clock = new SimClock();
  const trace = new Trace();
  const names = new Map(nodes.map(({ name }) => [peerNamed(name), name]));
  const observer = new Observer({ clock, trace, names });
  const world = new World(nodes, { seed, mode, keepMs, plant, failingWork }, { clock, probe: observer, trace });
  observer.onEnded = (name) => world.endedByItself(name);
  world.github.redeliver = (guid) => redeliver(guid, world, observer);
  world.mend();
  for (const delivery of deliveries) clock.after(delivery.at, () => deliver(delivery, world, observer));
  for (const fault of faults) clock.after(fault.at, () => doFault(fault, world, observer));
  const operator = new SimOperator(schedule, world, observer);
  for (const fault of failingWork ? faults : []) {
    clock.after(endOf(fault) + 1, () => operator.visit(fault.type === 'key rejected' || fault.type === 'budget'));
  }
  await clock.runUntil(Math.max(...deliveries.map(({ at }) => at), ...faults.map(endOf)));
  world.mend();
  // The last visit finds out whether `status` is clean again.
  for (const waitMs of failingWork ? [0, QUIET_MS] : [0]) {
    await rest(schedule, world, observer);
    await clock.runUntil(clock.now + waitMs);
    operator.visit(true);
  }
  await rest(schedule, world, observer);
  return outcomeOf(schedule, world, observer, trace);
}

/** Waits until nothing is left to do, and a little longer. */
export async function rest(schedule: Schedule, world: World, observer: Observer): Promise<void> {
  const { clock } = world;
  let end = clock.now + SETTLE_MS;
  while (clock.now < end) {
    await clock.runUntil(clock.now + LOOK_EVERY_MS);
    if (isSweptLater(schedule, world)) end = Math.max(end, clock.now + SWEPT_MS);
    if (!isConverged(schedule, world, observer)) continue;
    await clock.runUntil(clock.now + REST_MS);
    if (isConverged(schedule, world, observer)) return;
  }
}

function outcomeOf(schedule: Schedule, world: World, observer: Observer, trace: Trace): Outcome {
  const violations = violationsOf(schedule, world, observer);
  const count = (name: Count) => violations.filter((each) => each.count === name).length;
  return {
    schedule,
    violations,
    counts: Object.fromEntries(COUNTS.map((name) => [name, count(name)])) as Record<Count, number>,
    events: observer.acked.size,
    // Failing work waits for its backoff or for an operator, and has checks of its own.
    recoveries: schedule.failingWork ? [] : recoveryTimes(schedule, observer),
    trace,
    troubles: observer.troubles,
    lasted: world.clock.now,
  };
}
