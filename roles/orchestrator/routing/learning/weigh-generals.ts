import { sumBy } from '#lib/sum.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { Weighing } from '#protocols/records/experiment-records.ts';
import type { RouteRule } from '#protocols/work/route.ts';
import type { TrackRecords } from './track-records.ts';
import { orderByWeight } from './weighted-order.ts';

export interface WeighingFacts {
  readonly records: TrackRecords;
  /** Generals that were asked to review the subject before. */
  readonly reviewers: readonly string[];
  /** Whether some node can take work of the general now. */
  readonly isAvailable: (general: string) => boolean;
}

/** With this many pull requests, the standard error of a score is below 0.1. */
const MIN_PULLS = 30;
/** A general without success still gets some subjects, or it could never show that it has improved. */
const MIN_SCORE = 0.05;

/**
 * The strategy `learned`: chooses one of the route's generals by its outcomes, or all while there is too little data.
 */
export function weighGenerals(
  { name: route, generals: named }: Pick<RouteRule, 'name' | 'generals'>,
  { subject, repository }: Pick<MeshEvent, 'subject' | 'repository'>,
  { records, reviewers, isAvailable }: WeighingFacts,
): Weighing {
  const names = [...new Set(named)];
  const language = records.findLanguage(repository);
  const known = names.map((general) => ({
    general,
    pulls: 0,
    ...(language !== undefined && records.get(general, language)),
  }));
  const isEnough = known.every(({ pulls }) => pulls >= MIN_PULLS);
  const raise = (score = 0) => Math.max(score, MIN_SCORE);
  const sum = sumBy(known, ({ score }) => raise(score));
  const weighed = known.map((each) => ({ ...each, weight: raise(each.score) / sum }));
  const facts = { route, language, needed: MIN_PULLS };
  const generals = isEnough ? weighed : known;
  // Only the general that made a remark can settle it, and only its next review replaces its check.
  const earlier = [...reviewers, ...records.listAuthors(subject)];
  const kept = names.filter((general) => earlier.includes(general));
  if (kept.length > 0) return { ...facts, generals, chosen: kept, isKept: true };
  if (!isEnough) return { ...facts, generals, chosen: names };
  const order = orderByWeight(
    ['learned', route, subject],
    weighed.map(({ general, weight }) => ({ name: general, weight })),
  ).map(({ name }) => name);
  return { ...facts, generals, chosen: [...order.filter(isAvailable), ...order].slice(0, 1) };
}
