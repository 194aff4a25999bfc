import { MINUTE_MS } from '../../../protocols/time.ts';
import type { Violation } from './checks.ts';
import { type Observer, taskKey } from './observer.ts';
import { endOf, type Fault, type Schedule } from './schedule.ts';
import type { World } from './world.ts';

type DiskStall = Extract<Fault, { type: 'disk stall' }>;

/** Time for the other nodes to do the work of a node whose disk has stalled. */
const TAKEOVER_MS = 3 * MINUTE_MS;

/** Checks what must hold around the stall of a disk, in a world without other faults. */
export function stallViolations({ faults, hasOnlyStalls }: Schedule, world: World, observer: Observer): Violation[] {
  const stalls = hasOnlyStalls ? faults.filter((fault) => fault.type === 'disk stall') : [];
  return stalls.flatMap((stall) => [...lateTasks(stall, world, observer), ...repeatedEffects(stall, world)]);
}

/** Only the tasks of a broadcast in the cluster of a stalled general may wait for it. */
function lateTasks(stall: DiskStall, world: World, observer: Observer): Violation[] {
  const { cluster, roles } = world.host(stall.node).card;
  return [...observer.acked].flatMap(([eventId, ackedAt]) => {
    const dueAt = Math.max(stall.at, ackedAt) + TAKEOVER_MS;
    if (dueAt > endOf(stall) || (observer.settledAt.get(eventId) ?? Number.POSITIVE_INFINITY) <= dueAt) return [];
    const { tasks } = observer.storyOf(eventId);
    const others = tasks.filter((task) => !(roles.includes('general') && task.cluster === cluster));
    const late = others.filter(({ slot }) => (observer.doneAt.get(taskKey(eventId, slot)) ?? 0) > dueAt);
    return late.map(({ slot }) => ({ count: 'notConverged', what: `${slot} waited for ${stall.node}`, eventId }));
  });
}

/** A node that wakes must not write a comment that another node wrote meanwhile, even if the copy is removed later. */
function repeatedEffects(stall: DiskStall, world: World): Violation[] {
  const { peer } = world.host(stall.node).card;
  const { written } = world.github;
  const meanwhile = written.filter(({ by, at }) => by !== peer && at >= stall.at && at < endOf(stall));
  const keys = new Set(meanwhile.map(({ key }) => key));
  return written
    .filter(({ by, at, key }) => by === peer && at >= endOf(stall) && keys.has(key))
    .map(({ key }) => ({ count: 'duplicatedEffects', what: `${stall.node} woke and wrote ${key} again` }));
}
