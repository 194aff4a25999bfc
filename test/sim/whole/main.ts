import { randomInt } from 'node:crypto';
import { parseArgs } from 'node:util';
import { BACKOFF_CAP_MS } from '../../../roles/policy/backoff.ts';
import { withUsage } from '../../../scripts/shared/with-usage.ts';
import { ALERTS } from '../alerts/command.ts';
import { biteAsking, runAskingSeries, tellAsking } from '../asking/asking-command.ts';
import { biteSets, runSetSeries, tellSets } from '../definitions/command.ts';
import { biteGrowth, runGrowthSeries, tellGrowth } from '../growth/command.ts';
import { biteOrgs, runOrgSeries, tellOrgs } from '../orgs/org-command.ts';
import { biteReviews, runReviewSeries, tellReviews } from '../reconciliation/command.ts';
import { chooseSchedule } from './failing-work.ts';
import { LIKELY_SEEDS, PLANTS, type Plant, STALL_PLANTS } from './plants.ts';
import { WORKER } from './pool.ts';
import { run } from './run.ts';
import { FIRST_SEED_WITH_LIES } from './schedule.ts';
import { progress, runSeries } from './series.ts';
import { shrink } from './shrink.ts';
import { storyOf } from './story.ts';
import { isClean, RECOVERY_MS, type Result, summaryOf } from './summary.ts';
import { bite, type Teeth } from './teeth.ts';

const USAGE = `npm run sim -- [--seeds 100] [--from 1] [--new 0] [--events 200] [--minutes 9] [--json]
npm run sim -- --seed N --story [--events 200] [--plant "no sync"] [--whole]
npm run sim -- --teeth [--seeds 60] [--events 200] [--json]
npm run sim -- --stalls …                             disks, peers, models and forges that stop answering, and continue
npm run sim -- --orgs 2 …                             two organisations that lend each other generals; without --events
npm run sim -- --asking …                             generals that ask each other; without --events
npm run sim -- --reviews …                            people who work on pull requests, and their checks; without --events
npm run sim -- --growth …                             a mesh, and the same mesh with one more node; without --events
npm run sim -- --definitions …                        sets of generals that are applied while events arrive; without --events
npm run sim -- --alerts …                             weeks of alerts, and their channel; without --events and --teeth

--new adds so many seeds in a row, from a place chosen at random and printed.
`;
/** Failed seeds are shrunk and described; more than a few descriptions are no help. */
const MAX_STORIES = 3;
/** Range in which new seeds start: above any that people choose, but still short. */
const NEW_FROM = { least: FIRST_SEED_WITH_LIES, below: 2 ** 32 - 1_000_000 } as const;

const TWO_ORGS = { tell: tellOrgs, bite: biteOrgs, runSeries: runOrgSeries };
const ASKING = { tell: tellAsking, bite: biteAsking, runSeries: runAskingSeries };
const REVIEWS = { tell: tellReviews, bite: biteReviews, runSeries: runReviewSeries };
const GROWTH = { tell: tellGrowth, bite: biteGrowth, runSeries: runGrowthSeries };
const DEFINITIONS = { tell: tellSets, bite: biteSets, runSeries: runSetSeries };

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      seeds: { type: 'string' },
      from: { type: 'string', default: '1' },
      new: { type: 'string', default: '0' },
      minutes: { type: 'string', default: 'Infinity' },
      events: { type: 'string', default: '200' },
      seed: { type: 'string' },
      story: { type: 'boolean', default: false },
      whole: { type: 'boolean', default: false },
      plant: { type: 'string' },
      teeth: { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
      orgs: { type: 'string', default: '1' },
      stalls: { type: 'boolean', default: false },
      asking: { type: 'boolean', default: false },
      reviews: { type: 'boolean', default: false },
      growth: { type: 'boolean', default: false },
      alerts: { type: 'boolean', default: false },
      definitions: { type: 'boolean', default: false },
    },
  });
  const [from, events] = [Number(values.from), Number(values.events)];
  const { json, whole, seed, stalls } = values;
  const other =
    (values.alerts && ALERTS) ||
    (values.definitions && DEFINITIONS) ||
    (values.growth && GROWTH) ||
    (values.reviews && REVIEWS) ||
    (values.asking && ASKING) ||
    (values.orgs === '2' && TWO_ORGS);
  if (seed !== undefined) {
    const one = { seed: Number(seed), whole, plant: values.plant };
    return (await (other ? other.tell(one) : tellOne({ ...one, events, stalls }))) ? 0 : 1;
  }
  if (values.teeth) {
    const tries = { from, seeds: Number(values.seeds ?? 60) };
    return showTeeth(await (other ? other.bite(tries) : biteOne({ ...tries, events, stalls })), json);
  }
  const wanted = [...rowOf(from, Number(values.seeds ?? 100)), ...newSeeds(Number(values.new))];
  const series = { wanted, minutes: Number(values.minutes) };
  const { summary, isGreen } = await (other ? other.runSeries(series) : runMany({ ...series, events, stalls }));
  return say(json ? `${JSON.stringify(summary)}\n` : `${tableOf(summary)}\n`, isGreen ? 0 : 1);
}

function rowOf(from: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, i) => from + i);
}

/** Returns random seeds, which find faults that the known ones cannot. */
function newSeeds(count: number): readonly number[] {
  if (count === 0) return [];
  const from = randomInt(NEW_FROM.least, NEW_FROM.below);
  process.stderr.write(`${count} new seeds; to repeat them: npm run sim -- --seeds ${count} --from ${from}\n`);
  return rowOf(from, count);
}

interface WorldKind {
  readonly events: number;
  readonly stalls: boolean;
}

interface ManyOptions extends WorldKind {
  readonly wanted: readonly number[];
  readonly minutes: number;
}

async function runMany({ events, stalls, ...options }: ManyOptions): Promise<{ summary: object; isGreen: boolean }> {
  const job = { events, stalls };
  const { results, failed, isWhole } = await runSeries<Result>({ ...options, worker: WORKER, job });
  for (const { seed } of failed.slice(0, MAX_STORIES)) await tellOne({ seed, ...job, plant: undefined, whole: false });
  for (const { seed } of failed)
    process.stderr.write(
      `failed: npm run sim -- --seed ${seed} --events ${events}${stalls ? ' --stalls' : ''} --story\n`,
    );
  const summary = summaryOf(results);
  // After hours without a service, a general tries it again only after its longest backoff.
  const limitMs = RECOVERY_MS + (stalls ? BACKOFF_CAP_MS : 0);
  const isSlow = summary.recoveryP99Ms > limitMs;
  if (isSlow) process.stderr.write(`events took too long to recover: p99 is to be at most ${limitMs} ms\n`);
  return { summary, isGreen: isWhole && failed.length === 0 && !isSlow };
}

/** Describes one seed. Returns whether it is clean. */
async function tellOne(
  options: WorldKind & {
    seed: number;
    plant: string | undefined;
    whole: boolean;
  },
): Promise<boolean> {
  const { seed, events, stalls, whole } = options;
  const plant = [...PLANTS, ...STALL_PLANTS].find((each) => each === options.plant);
  const outcome = await run(chooseSchedule({ seed, events, stalls }), { plant });
  const isGood = isClean(outcome);
  process.stderr.write(storyOf(isGood || whole ? outcome : await shrink(outcome, { plant })));
  return isGood;
}

function biteOne({ from, seeds, ...job }: WorldKind & { from: number; seeds: number }): Promise<Teeth<Plant>> {
  const plants = job.stalls ? STALL_PLANTS : PLANTS;
  return bite<Plant>({ from, seeds, plants, likely: LIKELY_SEEDS, worker: WORKER, job }, (plant, seed) =>
    progress(`${plant}: caught by seed ${seed}\n`),
  );
}

function showTeeth(teeth: Teeth<string>, isJson: boolean): number {
  const shown = isJson
    ? JSON.stringify(teeth)
    : tableOf({ ...teeth.seeds, planted: teeth.planted, caught: teeth.caught });
  return say(`${shown}\n`, teeth.caught === teeth.planted ? 0 : 1);
}

function tableOf(facts: object): string {
  return Object.entries(facts)
    .map(([name, value]) => `${name.padEnd(22)} ${value}`)
    .join('\n');
}

function say(text: string, code: number): number {
  process.stdout.write(text);
  return code;
}

process.exitCode = await withUsage(USAGE, main);
