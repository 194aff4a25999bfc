import { progress, runSeries, type SeedResult } from '../whole/series.ts';
import { bite, type Teeth } from '../whole/teeth.ts';
import { type Judgement, judgeGrowth } from './judge.ts';
import { planOf } from './plan.ts';
import { CATCHING_SEEDS, GROWTH_PLANT_NAMES, type GrowthPlant } from './plants.ts';

const WORKER = new URL('./worker.ts', import.meta.url);

/** Runs seeds of the property of added nodes, and names those that failed. */
export async function runGrowthSeries(options: { wanted: readonly number[]; minutes: number }) {
  type Result = SeedResult & Omit<Judgement, 'story'>;
  const { results, failed, isWhole } = await runSeries<Result>({ ...options, worker: WORKER });
  for (const { seed, violations } of failed)
    process.stderr.write(`failed: npm run sim -- --growth --seed ${seed} --story\n  ${violations[0]}\n`);
  const summary = {
    seeds: results.length,
    failed: failed.length,
    addedNodeWorked: results.filter(({ seen }) => seen.some((each) => each.startsWith('added works'))).length,
    withExceptions: results.filter(({ exceptions }) => exceptions.length > 0).length,
  };
  return { summary, isGreen: isWhole && failed.length === 0 };
}

/** Describes one seed. Returns whether it is clean. */
export async function tellGrowth(options: { seed: number; plant: string | undefined }) {
  const plant = GROWTH_PLANT_NAMES.find((each) => each === options.plant);
  const { story, violations } = await judgeGrowth(planOf(options.seed), plant);
  process.stderr.write([...story, ...violations].map((line) => `${line}\n`).join(''));
  return violations.length === 0;
}

export function biteGrowth(options: { from: number; seeds: number }): Promise<Teeth<GrowthPlant>> {
  return bite({ ...options, plants: GROWTH_PLANT_NAMES, likely: CATCHING_SEEDS, worker: WORKER }, (plant, seed) =>
    progress(`${plant}: caught by seed ${seed}\n`),
  );
}
