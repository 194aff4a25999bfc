import { progress, runSeries, type SeedResult } from '../whole/series.ts';
import { leaveOut } from '../whole/shrink.ts';
import { bite, type Teeth } from '../whole/teeth.ts';
import { formatPlan, type Plan, planOf } from './plan.ts';
import { REVIEW_PLANT_NAMES, type ReviewPlant } from './plants.ts';
import { type ReviewRun, runReviews } from './run.ts';

const WORKER = new URL('./worker.ts', import.meta.url);
const MAX_SHRINK_RUNS = 60;

/** Runs seeds of the property of reviews, and names those that failed. */
export async function runReviewSeries(options: { wanted: readonly number[]; minutes: number }) {
  type Result = SeedResult & Pick<ReviewRun, 'violations'>;
  const { results, failed, isWhole } = await runSeries<Result>({ ...options, worker: WORKER });
  for (const { seed, violations } of failed)
    process.stderr.write(`failed: npm run sim -- --reviews --seed ${seed} --story\n  ${violations[0]}\n`);
  return { summary: { seeds: results.length, failed: failed.length }, isGreen: isWhole && failed.length === 0 };
}

/** Describes one seed, and unless `whole` is set, reduces a failure to its shortest plan. Returns whether it is clean. */
export async function tellReviews(options: { seed: number; whole: boolean; plant: string | undefined }) {
  const plant = REVIEW_PLANT_NAMES.find((each) => each === options.plant);
  const first = { plan: planOf(options.seed), run: await runReviews(planOf(options.seed), plant) };
  const isClean = first.run.violations.length === 0;
  const { plan, run } = isClean || options.whole ? first : await shrink(first, plant);
  process.stderr.write([formatPlan(plan), ...run.story, ...run.violations].map((line) => `${line}\n`).join(''));
  return isClean;
}

export function biteReviews(options: { from: number; seeds: number }): Promise<Teeth<ReviewPlant>> {
  return bite({ ...options, plants: REVIEW_PLANT_NAMES, worker: WORKER }, (plant, seed) =>
    progress(`${plant}: caught by seed ${seed}\n`),
  );
}

/** Removes steps as long as the rest fails in the same way. */
async function shrink(failed: { plan: Plan; run: ReviewRun }, plant: ReviewPlant | undefined) {
  const toKind = (violation = '') => violation.replace(/^#\d+| at [0-9a-f]{7} .*/g, '');
  const kind = toKind(failed.run.violations[0]);
  let best = failed;
  let left = MAX_SHRINK_RUNS;
  await leaveOut(failed.plan.steps.length, async (keep) => {
    if (left-- <= 0) return false;
    const plan = { ...best.plan, steps: best.plan.steps.filter((_, i) => keep(i)) };
    const run = await runReviews(plan, plant);
    const isSame = run.violations.some((each) => toKind(each) === kind);
    if (isSame) best = { plan, run };
    return isSame;
  });
  return best;
}
