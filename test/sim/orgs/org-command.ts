import { progress, runSeries } from '../whole/series.ts';
import { isClean } from '../whole/summary.ts';
import { bite, type Teeth } from '../whole/teeth.ts';
import { runOrgs } from './org-run.ts';
import { shrinkOrgs, storyOfOrgs } from './org-story.ts';
import type { OrgResult } from './org-worker.ts';
import { planOf } from './plan.ts';
import { ORG_PLANTS, type OrgPlant } from './plants.ts';
import { ORG_COUNTS } from './watcher.ts';

export const ORG_WORKER = new URL('./org-worker.ts', import.meta.url);
/** Failed seeds are shrunk and described; more than a few descriptions are no help. */
const MAX_STORIES = 3;

export interface OrgSeriesOptions {
  readonly wanted: readonly number[];
  readonly minutes: number;
}

/** Runs seeds with two orgs, describes those that failed, and returns the sums. */
export async function runOrgSeries(options: OrgSeriesOptions): Promise<{ summary: object; isGreen: boolean }> {
  const { results, failed, isWhole } = await runSeries<OrgResult>({ ...options, worker: ORG_WORKER });
  for (const { seed } of failed.slice(0, MAX_STORIES)) await tellOrgs({ seed, plant: undefined, whole: false });
  for (const { seed } of failed) process.stderr.write(`failed: npm run sim -- --orgs 2 --seed ${seed} --story\n`);
  const sum = (of: (result: OrgResult) => number) => results.reduce((total, result) => total + of(result), 0);
  const summary = {
    seeds: results.length,
    events: sum(({ events }) => events),
    ...Object.fromEntries(ORG_COUNTS.map((name) => [name, sum(({ counts }) => counts[name])])),
  };
  return { summary, isGreen: isWhole && failed.length === 0 };
}

/** Describes one seed. Returns whether it is clean. */
export async function tellOrgs(options: { seed: number; plant: string | undefined; whole: boolean }): Promise<boolean> {
  const plant = ORG_PLANTS.find((each) => each === options.plant);
  const outcome = await runOrgs(planOf(options.seed), plant);
  const isGood = isClean(outcome);
  process.stderr.write(storyOfOrgs(isGood || options.whole ? outcome : await shrinkOrgs(outcome, plant)));
  return isGood;
}

/** Builds each bug between orgs into the nodes, and searches for the first seed that detects it. */
export function biteOrgs(options: { from: number; seeds: number }): Promise<Teeth<OrgPlant>> {
  return bite({ ...options, plants: ORG_PLANTS, worker: ORG_WORKER }, (plant, seed) =>
    progress(`${plant}: caught by seed ${seed}\n`),
  );
}
