import { ASKING_PLANTS, type AskingPlant } from '../whole/plants.ts';
import { progress, runSeries } from '../whole/series.ts';
import { isClean } from '../whole/summary.ts';
import { bite, type Teeth } from '../whole/teeth.ts';
import { ASKING_COUNTS } from './asking-checks.ts';
import { type AskingResult, runAsking } from './asking-run.ts';

const WORKER = new URL('./asking-worker.ts', import.meta.url);

interface SeriesOptions {
  readonly wanted: readonly number[];
  readonly minutes: number;
}

/** Runs seeds in which generals ask each other, names those that failed, and returns the sums. */
export async function runAskingSeries(options: SeriesOptions): Promise<{ summary: object; isGreen: boolean }> {
  const { results, failed, isWhole } = await runSeries<AskingResult>({ ...options, worker: WORKER });
  for (const { seed, violations } of failed)
    process.stderr.write(`failed: npm run sim -- --asking --seed ${seed} --story\n  ${violations[0]}\n`);
  const sum = (of: (result: AskingResult) => number) => results.reduce((total, result) => total + of(result), 0);
  const summary = {
    seeds: results.length,
    events: sum(({ events }) => events),
    children: sum(({ children }) => children),
    circles: sum(({ circles }) => circles),
    ...Object.fromEntries(ASKING_COUNTS.map((name) => [name, sum(({ counts }) => counts[name])])),
  };
  return { summary, isGreen: isWhole && failed.length === 0 };
}

/** Describes one seed. Returns whether it is clean. */
export async function tellAsking(options: { seed: number; plant: string | undefined }): Promise<boolean> {
  const plant = ASKING_PLANTS.find((each) => each === options.plant);
  const { result, trace } = await runAsking(options.seed, plant);
  const lines = trace.lines.map(({ at, where, what, eventId = '' }) => `${at} ${where} ${eventId} ${what}`);
  process.stderr.write([...lines, ...result.violations].map((line) => `${line}\n`).join(''));
  return isClean(result);
}

export function biteAsking(options: { from: number; seeds: number }): Promise<Teeth<AskingPlant>> {
  return bite({ ...options, plants: ASKING_PLANTS, worker: WORKER }, (plant, seed) =>
    progress(`${plant}: caught by seed ${seed}\n`),
  );
}
