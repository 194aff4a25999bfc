import { HOUR_MS, MINUTE_MS } from '../../../protocols/time.ts';
import { type Chance, chanceOf } from './chance.ts';
import { drawStall } from './generate-faults.ts';
import { type Fault, type Schedule, type ScheduleOptions, scheduleOf } from './schedule.ts';

/** Time between two stalls, in which the mesh recovers from the first. */
const GAP_MS = 6 * MINUTE_MS;
const STALLS = 3;

/**
 * Returns a world in which one thing at a time stops answering, for seconds or for hours, and then continues. Nothing
 * else fails, so every delay is due to that stall. Webhooks arrive around its start and around its end.
 */
export function stallScheduleOf({ seed, events }: ScheduleOptions): Schedule {
  const { mode, nodes, deliveries } = scheduleOf({ seed, events });
  const chance = chanceOf(seed).fork('stalls');
  const faults: Fault[] = [];
  const edges: number[] = [];
  for (let at = MINUTE_MS; faults.length < STALLS;) {
    const ms = drawDuration(chance);
    faults.push(drawStall({ at, ms }, nodes, chance));
    edges.push(at, at + ms);
    at += ms + GAP_MS;
  }
  // Keeps the order and the bursts of the deliveries, and moves an equal share of them to each edge.
  const share = Math.ceil(deliveries.length / edges.length);
  let lastAt = 0;
  const moved = deliveries.map((delivery, i) => {
    const sinceFirst = delivery.at - (deliveries[i - (i % share)]?.at ?? 0);
    lastAt = Math.max(lastAt, (edges[Math.floor(i / share)] ?? 0) - 10_000 + sinceFirst);
    return { ...delivery, at: lastAt };
  });
  return { seed, mode, nodes, deliveries: moved, faults, hasOnlyStalls: true };
}

function drawDuration(chance: Chance): number {
  if (chance.percent(35)) return chance.whole(2_000, 30_000);
  return chance.percent(80) ? chance.whole(30_000, 6 * MINUTE_MS) : chance.whole(HOUR_MS, 2 * HOUR_MS);
}
