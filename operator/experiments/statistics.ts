import { sumBy } from '#lib/sum.ts';

/** One subject's contribution to a ratio. Subjects are independent of one another; their remarks and tasks are not. */
export interface Observation {
  readonly amount: number;
  /** Remarks, tasks or events behind the amount; 1 for a figure per subject. */
  readonly size: number;
}

export interface Estimate {
  /** Absent without observations. */
  readonly value?: number;
  /** Kish's effective sample size: a few large subjects count as few, however many small ones there are. */
  readonly effectiveSubjects: number;
}

export interface Interval {
  readonly low: number;
  readonly high: number;
}

export interface ComparisonTerms {
  /** Number of intervals that are reported together, for the Bonferroni correction. */
  readonly comparisons: number;
  /** Values that are possible even if they were not observed. */
  readonly possible: readonly number[];
}

/** Below this, a mean is too far from normally distributed. */
export const MIN_SUBJECTS = 30;
/** Probability that any interval of an experiment ever excludes the true value. */
const ALPHA = 0.05;
/** Makes the intervals tightest at about a hundred subjects. */
const MIXTURE_SUBJECTS = 10;

export function estimateRatio(observations: readonly Observation[]): Estimate {
  const size = sumBy(observations, (each) => each.size);
  if (size === 0) return { effectiveSubjects: 0 };
  return {
    value: sumBy(observations, ({ amount }) => amount) / size,
    effectiveSubjects: Math.floor(size ** 2 / sumBy(observations, (each) => each.size ** 2)),
  };
}

/**
 * Returns the interval of the ratio of `other` minus that of `base`; undefined if the samples are too small. It is an
 * asymptotic confidence sequence with a normal mixture boundary: unlike a t interval, it stays valid under continuous
 * monitoring and optional stopping.
 */
export function compareRatios(
  base: readonly Observation[],
  other: readonly Observation[],
  { comparisons, possible }: ComparisonTerms,
): Interval | undefined {
  const [a, b] = [estimateRatio(base), estimateRatio(other)];
  const subjects = Math.min(a.effectiveSubjects, b.effectiveSubjects);
  if (a.value === undefined || b.value === undefined || subjects < MIN_SUBJECTS) return undefined;
  const seen = [...base, ...other].flatMap(({ amount, size }) => (size > 0 ? [amount / size] : []));
  const values = [...seen, ...possible].sort((x, y) => x - y);
  const extremes = [values[0] ?? 0, values.at(-1) ?? 0];
  const variance = computeVariance(base, a.value, extremes) + computeVariance(other, b.value, extremes);
  const mixed = subjects + MIXTURE_SUBJECTS;
  const boundary = (mixed / subjects) * Math.log(mixed / (MIXTURE_SUBJECTS * (ALPHA / comparisons) ** 2));
  const margin = Math.sqrt(boundary * variance);
  return { low: b.value - a.value - margin, high: b.value - a.value + margin };
}

/**
 * Cluster-robust variance of a ratio. Adds a pseudo-observation at each extreme: thirty successes in a row have no
 * variance, but do not prove that the next one is a success.
 */
function computeVariance(observations: readonly Observation[], ratio: number, extremes: readonly number[]): number {
  const count = observations.filter(({ size }) => size > 0).length;
  const total = sumBy(observations, ({ size }) => size);
  const observed = sumBy(observations, ({ amount, size }) => (amount - ratio * size) ** 2);
  const imagined = sumBy(extremes, (value) => (((value - ratio) * total) / count) ** 2);
  return ((count / (count - 1)) * (observed + imagined)) / total ** 2;
}
