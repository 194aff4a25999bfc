import { compareText } from '#protocols/ids.ts';
import type { Candidate } from '#protocols/records/record.ts';
import type { Strategy } from '#protocols/work/dispatch.ts';
import type { Offering } from './offering.ts';
import { findUnavailableReason } from './offering.ts';
import { rankOfferings, type Scorer, type SelectionContext } from './rank.ts';
import type { Selection } from './selection.ts';

export type Selector = (offerings: readonly Offering[], context: SelectionContext) => Selection;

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

/** Picks the nodes in turn, ordered by id. The cursor advances with every choice. */
const scoreByTurn: Scorer = (offering, pool, { cursor }) => {
  const index = pool.indexOf(offering);
  const turn = (index - (cursor % pool.length) + pool.length) % pool.length;
  return {
    score: 1 - turn / pool.length,
    reason: turn === 0 ? 'next in rotation' : `position ${turn + 1} in rotation`,
  };
};

/** Fit counts nine times as much as load: a better fitting node is worth waiting for. */
const FIT_WEIGHT = 0.9;

/**
 * Prefers the node whose specialisations cover most of the requested capabilities; among equals, the less loaded one.
 */
const scoreByFit: Scorer = (offering, pool, context) => {
  const wanted = [...new Set(context.wanted.map(normalizeCapability))];
  const offered = new Set(offering.specialisations.map(normalizeCapability));
  const fitting = wanted.filter((each) => offered.has(each));
  const fit = wanted.length === 0 ? 0 : fitting.length / wanted.length;
  const load = scoreByLoad(offering, pool, context);
  return {
    score: FIT_WEIGHT * fit + (1 - FIT_WEIGHT) * load.score,
    reason: `${fitting.length > 0 ? `matches ${fitting.join(', ')}` : 'matches no requested capability'}; ${load.reason}`,
  };
};

/** How each strategy picks the instance of a routed general that gets the work. */
export const SELECTORS: Readonly<Record<Strategy, Selector>> = {
  broadcast: selectBroadcast,
  round_robin: selectOne(scoreByTurn),
  load_balanced: selectOne(scoreByLoad),
  capability: selectOne(scoreByFit),
};

function selectOne(score: Scorer): Selector {
  return (offerings, context) => ({ parts: [{ candidates: rankOfferings(offerings, score, context) }] });
}

/** Picks every cluster that offers the general, and in each cluster the least loaded node (W6). */
function selectBroadcast(offerings: readonly Offering[], context: SelectionContext): Selection {
  const own = offerings.filter(({ org }) => org === context.org);
  const clusters = [...new Set(own.map(({ cluster }) => cluster))].sort(compareText);
  const parts = clusters.map((cluster) => {
    const here = own.filter((each) => each.cluster === cluster);
    return { cluster, here, candidates: rankOfferings(here, scoreByLoad, context) };
  });
  // A cluster that cannot do the work, or where a person deactivated the general, is neither chosen nor waited for.
  const active = parts.filter(({ here }) =>
    here.some(({ status, missing }) => status !== 'inactive' && missing === undefined),
  );
  const unranked = [
    ...parts.filter((part) => !active.includes(part)).flatMap((part) => part.candidates),
    ...listForeignCandidates(offerings, context),
  ];
  const [first, ...rest] = active.map(({ cluster, candidates }) => ({ cluster, candidates }));
  return first === undefined
    ? { parts: [{ candidates: unranked }] }
    : { parts: [{ ...first, candidates: [...first.candidates, ...unranked] }, ...rest] };
}

function listForeignCandidates(offerings: readonly Offering[], { org }: SelectionContext): Candidate[] {
  return offerings
    .filter((each) => each.org !== org)
    .map((each) => ({
      peer: each.peer,
      cluster: each.cluster,
      score: 0,
      reason: findUnavailableReason(each, org) ?? 'in another org',
    }));
}

/** Treats `Code review`, `code-review` and `code_review` as the same word. */
function normalizeCapability(text: string): string {
  return text.toLowerCase().replaceAll(/[^a-z0-9]+/g, '_');
}

/** 0 for the fastest node of the pool and for one without measurements; approaches 1 for slower nodes. */
function computeSlowness({ latencyMs }: Offering, pool: readonly Offering[]): number {
  if (latencyMs === undefined || latencyMs <= 0) return 0;
  const known = pool.flatMap((each) => each.latencyMs ?? []);
  return 1 - Math.min(...known) / latencyMs;
}

function describeLoad({ load, capacity, failureRate, latencyMs, region }: Offering): string {
  const speed = latencyMs === undefined ? '' : `, ${Math.round(latencyMs)} ms per task`;
  const failures = failureRate === 0 ? '' : `, ${Math.round(failureRate * 100)} % failed`;
  return `load ${load}/${capacity}${speed}${failures}, region ${region}`;
}
