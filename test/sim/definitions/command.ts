import { sumBy } from '../../../lib/sum.ts';
import { progress, runSeries, type SeriesOptions } from '../whole/series.ts';
import { isClean } from '../whole/summary.ts';
import { bite, type Teeth } from '../whole/teeth.ts';
import { judgeSets, SET_COUNTS, type SetResult } from './checks.ts';
import { drawPlan } from './plan.ts';
import { runSets, SET_PLANTS, type SetPlant } from './run.ts';

const WORKER = new URL('./worker.ts', import.meta.url);

/** Runs seeds in which sets are applied, names those that failed, and returns the sums. */
export async function runSetSeries(
  options: Pick<SeriesOptions, 'wanted' | 'minutes'>,
): Promise<{ summary: object; isGreen: boolean }> {
  const { results, failed, isWhole } = await runSeries<SetResult>({ ...options, worker: WORKER });
  for (const { seed, violations } of failed)
    process.stderr.write(`failed: npm run sim -- --definitions --seed ${seed} --story\n  ${violations[0]}\n`);
  const summary = {
    seeds: results.length,
    applies: sumBy(results, ({ applies }) => applies),
    lostSets: sumBy(results, ({ lostSets }) => lostSets),
    answers: sumBy(results, ({ answers }) => answers),
    ...Object.fromEntries(SET_COUNTS.map((name) => [name, sumBy(results, ({ counts }) => counts[name])])),
  };
  return { summary, isGreen: isWhole && failed.length === 0 };
}

/** Describes one seed. Returns whether it is clean. */
export async function tellSets(options: { seed: number; plant: string | undefined }): Promise<boolean> {
  const plant = SET_PLANTS.find((each) => each === options.plant);
  const run = await runSets(drawPlan(options.seed), plant);
  const result = judgeSets(run);
  const lines = run.trace.lines.map(({ at, where, what, eventId = '' }) => `${at} ${where} ${eventId} ${what}`);
  process.stderr.write([...lines, ...result.violations].map((line) => `${line}\n`).join(''));
  return isClean(result);
}

export function biteSets(options: { from: number; seeds: number }): Promise<Teeth<SetPlant>> {
  return bite({ ...options, plants: SET_PLANTS, worker: WORKER }, (plant, seed) =>
    progress(`${plant}: caught by seed ${seed}\n`),
  );
}
