import type { Offering } from './offering.ts';
import type { Scorer } from './rank.ts';

/** Small enough that one more task out of ten always outweighs both together. */
const SLOWNESS_WEIGHT = 0.03;
const DISTANCE_WEIGHT = 0.01;

/**
 * Prefers the node with the largest free share of its capacity. The failure rate multiplies the score: a node that
 * fails at once is never loaded and would otherwise attract all work. Latency and region only decide between nodes with
 * similar load.
 */
export const scoreByLoad: Scorer = (offering, pool, { region }) => {
  const room = Math.max(0, 1 - offering.load / offering.capacity);
  const distance = offering.region === region ? 0 : 1;
  const penalty = SLOWNESS_WEIGHT * computeSlowness(offering, pool) + DISTANCE_WEIGHT * distance;
  const score = room * (1 - offering.failureRate) - penalty;
  return { score: Math.max(0, score), reason: describeLoad(offering) };
};

/** 0 for the fastest node of the pool and for one without measurements; approaches 1 for slower nodes. */
function computeSlowness({ latencyMs }: Offering, pool: readonly Offering[]): number {
  if (latencyMs === undefined || latencyMs <= 0) return 0;
  const known = pool.flatMap((each) => each.latencyMs ?? []);
  return 1 - Math.min(...known) / latencyMs;
}

function describeLoad({ load, capacity, failureRate, latencyMs, region }: Offering): string {
  const speed = latencyMs === undefined ? '' : `, ${Math.round(latencyMs)} ms`;
  const failures = failureRate === 0 ? '' : `, ${Math.round(failureRate * 100)} % failed`;
  return `load ${load}/${capacity}${speed}${failures}, ${region}`;
}
