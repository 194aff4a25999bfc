import { resolve } from 'node:path';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { median } from '../median.ts';
import type { BenchOptions } from '../options.ts';
import type { Feature } from './feature.ts';
import { GUARDED_FEATURES, VIEW_FEATURES, WORK_FEATURES } from './node-features.ts';
import type { Cost } from './probe.ts';
import { LIMIT_FEATURES, ONE_LINE_REVIEW, REVIEW_FEATURES } from './review-features.ts';
import { type Site, startSite } from './site.ts';

interface Row extends Pick<Feature, 'name' | 'via' | 'input' | 'isConstant'> {
  readonly small: Cost;
  readonly large: Cost;
}

export interface GrowthReport {
  readonly case: 'growth';
  readonly rounds: number;
  /** Processor time of a whole `mindmesh review` of one line in the small repository. No turn may take longer. */
  readonly oneLineMs: number;
  readonly rows: readonly Row[];
  readonly failures: readonly string[];
}

type Sample = Pick<Row, 'small' | 'large'>;

const FEATURES = [...REVIEW_FEATURES, ...WORK_FEATURES, ...VIEW_FEATURES, ...LIMIT_FEATURES, ...GUARDED_FEATURES];
/** A view is so cheap that one periodic job of a node would multiply its cost. */
const VIEW_SAMPLES = 3;
const MAX_RATIO = 12;
const MAX_CONSTANT_RATIO = 2;

/** Runs every feature at a small site and at one ten times as large, in turns. Each round has new sites. */
export async function runGrowth({ rounds, only, profileDir, tell }: BenchOptions): Promise<GrowthReport> {
  const features = FEATURES.filter((each) => each === ONE_LINE_REVIEW || only.test(describe(each)));
  const samples = new Map<Feature, Sample[]>(features.map((feature) => [feature, []]));
  const daemon = await releasedDaemon();
  const profiling = profileDir === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${resolve(profileDir)}`];
  const profiled = { ...daemon, args: [...profiling, ...daemon.args] };
  for (let round = 1; round <= rounds; round++) {
    tell(`round ${round} of ${rounds}: starting the sites`);
    await using stack = new AsyncDisposableStack();
    const [small, large] = [await startSite(1, daemon, stack), await startSite(10, profiled, stack)];
    // Fills the code cache.
    for (const site of [small, large]) await measure(ONE_LINE_REVIEW, site);
    for (const feature of features) {
      for (let left = feature.isConstant ? VIEW_SAMPLES : 1; left > 0; left--) {
        const sample = { small: await measure(feature, small), large: await measure(feature, large) };
        tell(`${describe(feature)}: ${formatCost(sample.small)} → ${formatCost(sample.large)}`);
        samples.get(feature)?.push(sample);
      }
    }
  }
  const rows = [...samples].map(([{ name, via, input, isConstant }, all]) => {
    const [small, large] = [takeMedians(all.map((each) => each.small)), takeMedians(all.map((each) => each.large))];
    return { name, via, input, isConstant, small, large };
  });
  const oneLineMs = rows[features.indexOf(ONE_LINE_REVIEW)]?.small.cpuMs ?? 0;
  return { case: 'growth', rounds, oneLineMs, rows, failures: rows.flatMap((row) => listFailures(row, oneLineMs)) };
}

async function measure(feature: Feature, site: Site): Promise<Cost> {
  const run = async () => site.meter.measure(await feature.prepare(site), feature.isLocal ? [] : site.pids);
  const result = await Promise.race([run(), site.killed]);
  if (typeof result === 'string') throw new Error(`During ${describe(feature)}, the node ${result}.`);
  return result;
}

function takeMedians(costs: readonly Cost[]): Cost {
  const take = (key: keyof Cost) => Math.round(median(costs.map((cost) => cost[key])));
  return { cpuMs: take('cpuMs'), turnMs: take('turnMs'), peakMib: take('peakMib') };
}

function listFailures({ small, large, ...feature }: Row, oneLineMs: number): string[] {
  const [ratio, limit] = [large.cpuMs / small.cpuMs, feature.isConstant ? MAX_CONSTANT_RATIO : MAX_RATIO];
  return [
    ...(ratio > limit ? [`takes ${ratio.toFixed(1)} times as long on the large input; the limit is ${limit}`] : []),
    ...(large.turnMs > oneLineMs ? [`has a turn of ${large.turnMs} ms; a review of one line takes ${oneLineMs}`] : []),
  ].map((failure) => `${describe(feature)} ${failure}`);
}

function describe({ name, via }: Pick<Feature, 'name' | 'via'>): string {
  return `${name} (${via})`;
}

function formatCost({ cpuMs, turnMs, peakMib }: Cost): string {
  return `${Math.round(cpuMs)} ms, turn ${Math.round(turnMs)} ms, ${Math.round(peakMib)} MiB`;
}
