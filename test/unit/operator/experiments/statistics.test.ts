import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareRatios, estimateRatio, type Observation } from '../../../../operator/experiments/statistics.ts';
import { seeded } from '../../../fakes/manual-runtime.ts';

const SHARE = { comparisons: 1, possible: [0, 1] };
const RUNS = 200;

function repeat<T>(length: number, make: () => T): T[] {
  return Array.from({ length }, make);
}

/** An author fixes all remarks of a pull request or none, and a few pull requests have most remarks. */
function drawPull(fixedShare: number, random: () => number): Observation {
  const size = Math.ceil(30 * random() ** 3);
  return { amount: random() < fixedShare ? size : 0, size };
}

function splitIntoRemarks(pulls: readonly Observation[]): Observation[] {
  return pulls.flatMap(({ amount, size }) => repeat(size, () => ({ amount: amount / size, size: 1 })));
}

/** Returns the share of experiments in which somebody who looks after every twenty subjects ever sees a difference. */
function countAlarms(
  draw: (variant: 0 | 1, random: () => number) => Observation,
  prepare = (all: Observation[]) => all,
) {
  const random = seeded(7);
  const alarms = repeat(RUNS, () => {
    const [a, b] = [repeat(200, () => draw(0, random)), repeat(200, () => draw(1, random))];
    return [40, 60, 80, 100, 120, 140, 160, 180, 200].some((count) => {
      const interval = compareRatios(prepare(a.slice(0, count)), prepare(b.slice(0, count)), SHARE);
      return interval !== undefined && (interval.low > 0 || interval.high < 0);
    });
  });
  return alarms.filter(Boolean).length / RUNS;
}

test('experiments / statistics / equal variants rarely differ, however often one looks', () => {
  assert.ok(countAlarms((_, random) => drawPull(0.5, random)) <= 0.05);
});

test('experiments / statistics / they would often differ if remarks counted as independent', () => {
  assert.ok(countAlarms((_, random) => drawPull(0.5, random), splitIntoRemarks) > 0.4);
});

test('experiments / statistics / equal costs with a long tail rarely differ', () => {
  assert.ok(countAlarms((_, random) => ({ amount: Math.exp(6 * random() ** 4), size: 1 })) <= 0.05);
});

test('experiments / statistics / a large difference is found', () => {
  assert.ok(countAlarms((variant, random) => drawPull(variant === 0 ? 0.3 : 0.7, random)) >= 0.9);
});

test('experiments / statistics / 29 subjects are too few, and so are many beside a giant', () => {
  const small = (count: number) => repeat(count, () => ({ amount: 1, size: 2 }));
  assert.equal(compareRatios(small(100), small(29), SHARE), undefined);
  assert.ok(compareRatios(small(100), small(30), SHARE));
  const withGiant = [...small(100), { amount: 500, size: 500 }];
  assert.equal(estimateRatio(withGiant).effectiveSubjects, 1);
  assert.equal(compareRatios(small(100), withGiant, SHARE), undefined);
  assert.deepEqual(estimateRatio([{ amount: 0, size: 0 }]), { effectiveSubjects: 0 });
});

test('experiments / statistics / thirty successes on both sides do not prove equality', () => {
  const perfect = repeat(30, () => ({ amount: 1, size: 1 }));
  const { low, high } = compareRatios(perfect, perfect, SHARE) ?? assert.fail();
  assert.ok(low < -0.1 && high > 0.1);
  assert.ok((compareRatios(perfect, perfect, { ...SHARE, comparisons: 6 })?.high ?? 0) > high);
});
