import { sumBy } from '#lib/sum.ts';
import { type ExperimentVerdict, type Figure, MEASURES, type Measure } from '#protocols/api/experiments.ts';
import type { RemarkOutcome } from '#protocols/records/outcome-records.ts';
import { compareRatios, estimateRatio, type Interval, type Observation } from './statistics.ts';
import type { TestedSubject } from './subjects.ts';

/** The subjects of one variant. */
export interface Arm {
  readonly counted: readonly TestedSubject[];
  readonly leftOut: number;
}

interface MeasureRule {
  readonly better: 'higher' | 'lower';
  /** The measure is a share, or a count of something that may be rare. */
  readonly isCount?: true;
  readonly isOfRemarks?: true;
  readonly observe: (subject: TestedSubject) => Observation;
}

/** Exclusions are not random, so more than a few could bias the result. */
const MAX_LEFT_OUT_SHARE = 0.1;

const RULES: Readonly<Record<Measure, MeasureRule>> = {
  done: {
    better: 'higher',
    isCount: true,
    observe: ({ ends }) => ({
      amount: sumBy(ends, ({ done }) => done),
      size: sumBy(ends, ({ done, failed }) => done + failed),
    }),
  },
  fixed: {
    better: 'higher',
    isCount: true,
    isOfRemarks: true,
    observe: (subject) => ({ amount: countRemarks(subject, ['fixed']), size: subject.remarks.length }),
  },
  disputed: {
    better: 'lower',
    isCount: true,
    isOfRemarks: true,
    observe: (subject) => ({ amount: countRemarks(subject, ['objected', 'thumbsDown']), size: subject.remarks.length }),
  },
  fixes: {
    better: 'higher',
    isCount: true,
    isOfRemarks: true,
    observe: (subject) => ({ amount: countRemarks(subject, ['fixed']), size: 1 }),
  },
  cost: {
    better: 'lower',
    observe: ({ ends }) => ({ amount: sumBy(ends, ({ costNanoUsd }) => costNanoUsd) / 1e9, size: 1 }),
  },
  time: {
    better: 'lower',
    observe: ({ ends }) => {
      const worked = ends.filter(({ done, failed }) => done + failed > 0);
      return { amount: sumBy(worked, ({ at, since }) => Math.max(0, at - since)), size: worked.length };
    },
  },
};

/** Returns the figures of each variant, and compares those of the others with the first. */
export function computeFigures(arms: readonly Arm[]): Figure[][] {
  const hasRemarks = arms.some(({ counted }) => counted.some(({ remarks }) => remarks.length > 0));
  const measures = MEASURES.filter((measure) => hasRemarks || RULES[measure].isOfRemarks !== true);
  const comparisons = measures.length * (arms.length - 1);
  const [base] = arms;
  return arms.map((arm) =>
    measures.map((measure) => ({
      measure,
      ...estimateRatio(arm.counted.map(RULES[measure].observe)),
      ...(base !== undefined && arm !== base && compareArms([base, arm], measure, comparisons)),
    })),
  );
}

export function isUnpriced({ ends }: TestedSubject): boolean {
  return ends.some((end) => end.isUnpriced);
}

function compareArms(
  arms: readonly [base: Arm, other: Arm],
  measure: Measure,
  comparisons: number,
): Pick<Figure, 'verdict' | 'difference'> {
  const { observe, better, isCount } = RULES[measure];
  const isUnreliable = arms.some(
    ({ counted, leftOut }) =>
      leftOut > MAX_LEFT_OUT_SHARE * (counted.length + leftOut) || (measure === 'cost' && counted.some(isUnpriced)),
  );
  if (isUnreliable) return { verdict: 'unreliable' };
  const terms = { comparisons, possible: isCount ? [0, 1] : [] };
  const difference = compareRatios(arms[0].counted.map(observe), arms[1].counted.map(observe), terms);
  return difference === undefined ? { verdict: 'too-few' } : { verdict: judge(difference, better), difference };
}

function judge({ low, high }: Interval, better: MeasureRule['better']): ExperimentVerdict {
  // Sums of equal amounts can differ by rounding errors.
  if (low <= 1e-9 && high >= -1e-9) return 'unclear';
  return low > 0 === (better === 'higher') ? 'better' : 'worse';
}

function countRemarks({ remarks }: TestedSubject, anyOf: readonly RemarkOutcome[]): number {
  return remarks.filter(({ outcomes }) => anyOf.some((outcome) => outcomes.includes(outcome))).length;
}
