import { join } from 'node:path';
import type { Release } from '../../scripts/rigs/surface/releases.ts';
import { median } from '../median.ts';
import { ServerProcess } from '../server-process.ts';
import { medianRound } from '../thread-cpu.ts';
import { type Ledger, measure, type Sample } from './measure.ts';
import { DEFAULT_PAIR, PAIRS, startOurs, type Variant } from './ours.ts';
import { PEERS, startPeer } from './peers.ts';
import { release, type Target } from './target.ts';

export interface IngestOptions {
  readonly rounds: number;
  readonly seconds: number;
  /**
   * Seconds before the first measurement of each target, in which its code is compiled; a tenth of it before later
   * ones.
   */
  readonly warmup: number;
  readonly connections: readonly number[];
  readonly variants: readonly Variant[];
  /** A release that runs as a peer, in the same variant. */
  readonly against?: Release;
  /** Called with each line of progress. */
  readonly tell: (line: string) => void;
}

/** Medians over all rounds of one target with one number of connections. */
interface Summary extends Sample {
  readonly rounds: readonly number[];
}

export interface Level {
  readonly ours: Summary;
  readonly peers: Readonly<Record<string, Summary>>;
  /** Our requests per second relative to each peer: the median over all rounds. */
  readonly ratios: Readonly<Record<string, number>>;
}

type ReadBackCounts = Readonly<Record<string, number>>;

interface VariantReport {
  /** By number of connections. */
  readonly connections: Readonly<Record<string, Level>>;
  /** Results of reading the data back after kill -9. */
  readonly kept: ReadBackCounts;
  /** The same for the two nodes with default settings. */
  readonly keptByPair?: ReadBackCounts;
}

export type IngestReport = Readonly<Partial<Record<Variant, VariantReport>>>;

export async function runIngest(options: IngestOptions): Promise<IngestReport> {
  const report: Partial<Record<Variant, VariantReport>> = {};
  for (const variant of options.variants) report[variant] = await runVariant(variant, options);
  return report;
}

async function runVariant(variant: Variant, options: IngestOptions): Promise<VariantReport> {
  const generator = await ServerProcess.start(join(import.meta.dirname, 'generator.ts'));
  const targets: Target[] = [];
  const ledger: Ledger = new Map();
  try {
    const ours = await startOurs(variant);
    targets.push(ours);
    const { against } = options;
    if (against !== undefined)
      targets.push(await startOurs(variant, { name: `mindmesh ${against}`, release: against }));
    if (variant !== 'mesh') for (const pair of PAIRS) targets.push(await startOurs(variant, pair));
    for (const peer of PEERS) targets.push(await startPeer(peer));
    const connections: Record<string, Level> = {};
    for (const count of options.connections) {
      connections[count] = await runLevel(count, { variant, options, targets, generator, ledger });
    }
    release(targets);
    const verify = async (target: Target) => {
      const kept = (await target.verify?.(ledger.get(target) ?? [])) ?? {};
      const findings = Object.entries(kept).map(([name, value]) => `${name} ${value}`);
      options.tell(`${variant}, ${target.name}: ${findings.join(', ')}`);
      return kept;
    };
    const pair = targets.find(({ name }) => name === DEFAULT_PAIR);
    return { connections, kept: await verify(ours), keptByPair: pair && (await verify(pair)) };
  } finally {
    await generator.stop();
    for (const target of targets) await target.stop();
  }
}

interface Bench {
  readonly variant: Variant;
  readonly options: IngestOptions;
  readonly targets: readonly Target[];
  readonly generator: ServerProcess;
  readonly ledger: Ledger;
}

/** Each round measures every target once, so that other load on the machine affects them equally. */
async function runLevel(connections: number, bench: Bench): Promise<Level> {
  const { options, targets, generator, ledger } = bench;
  const samples = new Map(targets.map(({ name }) => [name, [] as Sample[]]));
  for (let round = 0; round < options.rounds; round++) {
    options.tell(`${bench.variant}, ${connections} connections: round ${round + 1} of ${options.rounds}`);
    for (const target of targets) {
      const warmupSeconds = ledger.has(target) ? options.warmup / 10 : options.warmup;
      const turn = { target, connections, seconds: options.seconds, warmupSeconds };
      samples.get(target.name)?.push(await measure(turn, targets, generator, ledger));
    }
  }
  const level = levelOf(samples);
  for (const line of linesOf(bench.variant, connections, level)) options.tell(line);
  return level;
}

function levelOf(samples: ReadonlyMap<string, readonly Sample[]>): Level {
  const ours = samples.get('ours') ?? [];
  const others = [...samples].filter(([name]) => name !== 'ours');
  return {
    ours: summarise(ours),
    peers: Object.fromEntries(others.map(([name, each]) => [name, summarise(each)])),
    ratios: Object.fromEntries(others.map(([name, each]) => [name, median(ratiosOf(ours, each))])),
  };
}

function ratiosOf(ours: readonly Sample[], peer: readonly Sample[]): number[] {
  return ours.map(({ perSecond }, round) => perSecond / (peer[round]?.perSecond ?? Number.NaN));
}

function summarise(samples: readonly Sample[]): Summary {
  const cpu = samples.flatMap(({ cpuMicros }) => cpuMicros ?? []);
  const byThread = samples.map(({ threadMicros }) => threadMicros).filter((each) => each !== undefined);
  return {
    ...(byThread.length > 0 && { threadMicros: medianRound(byThread) }),
    perSecond: median(samples.map((sample) => sample.perSecond)),
    p50: median(samples.map((sample) => sample.p50)),
    p99: median(samples.map((sample) => sample.p99)),
    generatorCpuShare: median(samples.map((sample) => sample.generatorCpuShare)),
    ...(cpu.length > 0 && { cpuMicros: median(cpu) }),
    rounds: samples.map((sample) => Math.round(sample.perSecond)),
  };
}

function linesOf(variant: string, connections: number, { ours, peers, ratios }: Level): string[] {
  return [['ours', ours] as const, ...Object.entries(peers)].map(([name, summary]) => {
    const ratio = ratios[name] === undefined ? '' : `  ours is ${ratios[name].toFixed(2)}×`;
    const cpu = summary.cpuMicros === undefined ? '' : `  ${summary.cpuMicros.toFixed(0).padStart(4)} µs cpu`;
    const latency = `p50 ${summary.p50.toFixed(2)} ms  p99 ${summary.p99.toFixed(2)} ms`;
    const rate = `${Math.round(summary.perSecond)}/s`.padStart(8);
    return `${variant.padEnd(9)} ${String(connections).padStart(3)} connections  ${name.padEnd(32)} ${rate}  ${latency}${cpu}${ratio}`;
  });
}
