import { omitUndefined } from '#lib/omit-undefined.ts';
import { compareText } from '#protocols/ids.ts';
import type { Candidate } from '#protocols/records/record.ts';
import { rendezvousWeight } from '../../policy/rendezvous.ts';
import { findUnavailableReason, formatFull, hasCapacity, isLive, type Offering } from './offering.ts';

/** What a strategy knows besides the nodes. */
export interface SelectionContext {
  /** The event's org. Nodes of other orgs get work by other means (W7). */
  readonly org: string;
  /** Region of the deciding node. */
  readonly region: string;
  /** Whether nodes of that region are asked before others. */
  readonly nearFirst?: boolean;
  /** Breaks ties, so that a retry finds the same order. */
  readonly subject: string;
  /** How often round robin has chosen this general. */
  readonly cursor: number;
  /** Capabilities that the event asks for, compared with specialisations as words. */
  readonly wanted: readonly string[];
}

/** Rates a node from 0 to 1 (higher is better) and says why. `pool`: the nodes it competes with. */
export type Scorer = (
  offering: Offering,
  pool: readonly Offering[],
  context: SelectionContext,
) => { readonly score: number; readonly reason: string };

/**
 * Maximum number of candidates per slot: a record holds 256 KiB, a candidate takes about 200 bytes, and an event has at
 * most a few dozen slots.
 */
const MAX_CANDIDATES = 48;
/** Puts nodes that a person set to busy after all others. */
const SET_BUSY_PENALTY = 2;
/** Puts nodes of other regions after all near ones. */
const FAR_PENALTY = 1;

/**
 * Orders the nodes by score. Nodes that cannot be asked stay in the list without a rank, with the reason. So do full
 * nodes, unless all are full: then they are asked once they have room.
 */
export function rankOfferings(
  offerings: readonly Offering[],
  score: Scorer,
  context: SelectionContext,
): readonly Candidate[] {
  const available = offerings.filter((each) => isLive(each, context.org));
  const withCapacity = available.filter(hasCapacity);
  const pool = [...(withCapacity.length > 0 ? withCapacity : available)].sort((a, b) => compareText(a.peer, b.peer));
  const ranked = pool.map((each) => scoreCandidate(each, pool, score, context)).sort(byScore(context.subject));
  const others = offerings.filter((each) => !pool.includes(each));
  return truncateCandidates([
    ...ranked.map((candidate, rank) => ({ ...candidate, rank })),
    ...others.map((each) => toCandidate(each, 0, findUnavailableReason(each, context.org) ?? formatFull(each))),
  ]);
}

function scoreCandidate(
  offering: Offering,
  pool: readonly Offering[],
  score: Scorer,
  context: SelectionContext,
): Candidate {
  const result = score(offering, pool, context);
  const isFar = context.nearFirst === true && offering.region !== context.region;
  const notes = [
    result.reason,
    ...(isFar ? [`in region ${offering.region}: ranked after the nodes in ${context.region}`] : []),
    ...(hasCapacity(offering) ? [] : [`${formatFull(offering)}, queued until it accepts tasks`]),
    ...(offering.status === 'busy' ? ['marked busy by an operator: ranked last'] : []),
  ];
  const value = result.score - (offering.status === 'busy' ? SET_BUSY_PENALTY : 0) - (isFar ? FAR_PENALTY : 0);
  return toCandidate(offering, Math.round(value * 10_000) / 10_000, notes.join('; '));
}

function byScore(subject: string): (a: Candidate, b: Candidate) => number {
  return (a, b) =>
    b.score - a.score || compareText(rendezvousWeight(subject, b.peer), rendezvousWeight(subject, a.peer));
}

function toCandidate({ peer, cluster, missing }: Offering, score: number, reason: string): Candidate {
  return { peer, cluster, score, reason, ...omitUndefined({ missing }) };
}

function truncateCandidates(candidates: readonly Candidate[]): readonly Candidate[] {
  if (candidates.length <= MAX_CANDIDATES) return candidates;
  const kept = candidates.slice(0, MAX_CANDIDATES);
  const last = kept.at(-1);
  if (last === undefined) return kept;
  const more = `${last.reason}; ${candidates.length - MAX_CANDIDATES} more nodes are not listed`;
  return [...kept.slice(0, -1), { ...last, reason: more }];
}
