import type { Release } from '../../scripts/rigs/surface/releases.ts';
import { median } from '../median.ts';
import { type Percentiles, percentilesOf, round } from '../percentiles.ts';
import { cpuSeconds } from '../process-cpu.ts';
import { untilQuiet } from '../quiet.ts';
import { type ByThread, medianRound, ThreadCpu, totalOf } from '../thread-cpu.ts';
import { startBare } from './bare.ts';
import { startBullmq } from './bullmq.ts';
import { startJetstream } from './jetstream.ts';
import type { Contender, Measured } from './load.ts';
import { type Ours, startOurs } from './ours.ts';

export interface DispatchOptions {
  readonly rounds: number;
  readonly seconds: number;
  /** Seconds before the first measurement of each contender; a tenth of it before later ones. */
  readonly warmup: number;
  readonly inFlight: readonly number[];
  /** Folder for CPU profiles of our processes. */
  readonly profileDir?: string;
  /** A release that runs as a peer. */
  readonly against?: Release;
  readonly tell: (line: string) => void;
}

/** Medians over all rounds of one contender. */
interface DispatchSummary extends Percentiles {
  readonly perSecond: number;
  readonly rounds: readonly number[];
  /** Microseconds of processor time per task, by process; absent if the system does not provide it. */
  readonly cpuMicros?: Readonly<Record<string, number>>;
  /** Of mindmesh: the part of that time which follows the last task, when the orchestrator stores summaries. */
  readonly summaryMicros?: number;
}

interface OurSummary extends DispatchSummary {
  /** Microseconds per task in the last round, when the code is warm. */
  readonly threadMicros?: ByThread;
  /** From the synced event record to the synced result, in milliseconds. */
  readonly dispatch: Percentiles;
  /** From the submission to the synced end of the event. */
  readonly whole: Percentiles;
}

export interface DispatchLevel {
  readonly ours: OurSummary;
  readonly peers: Readonly<Record<string, DispatchSummary>>;
  /** Our tasks per second relative to each peer: the median over all rounds. */
  readonly ratios: Readonly<Record<string, number>>;
  /** The same for processor time per task. Absent in reports that did not wait for the summaries. */
  readonly cpuRatios?: Readonly<Record<string, number>>;
}

export interface DispatchReport {
  readonly case: 'dispatch';
  readonly taskBytes: number;
  /** By number of tasks in flight. */
  readonly inFlight: Readonly<Record<string, DispatchLevel>>;
  /** For the highest number in flight. */
  readonly ratios: Readonly<Record<string, number>>;
  /** With one task in flight: median milliseconds from the submission until a record is synced at a node. */
  readonly stages: Readonly<Record<string, number>>;
  /** How each contender was made to persist what it acknowledges. */
  readonly sync: Readonly<Record<string, string>>;
}

const TASK_BYTES = 1_024;

interface Sample extends DispatchSummary {
  readonly threadMicros: ByThread;
  readonly measured: Measured & Partial<Record<'dispatch' | 'whole', Float64Array>>;
}

export async function runDispatch(options: DispatchOptions): Promise<DispatchReport> {
  const most = Math.max(...options.inFlight);
  const contenders: Contender[] = [];
  try {
    contenders.push(await startBullmq(most), await startJetstream(most), await startBare());
    if (options.against !== undefined) contenders.push(await startOurs({ release: options.against }));
    const ours = await startOurs({ profileDir: options.profileDir });
    contenders.push(ours);
    const levels: Record<string, DispatchLevel> = {};
    for (const count of options.inFlight) levels[count] = await runLevel(count, contenders, options);
    return {
      case: 'dispatch',
      taskBytes: TASK_BYTES,
      inFlight: levels,
      ratios: levels[most]?.ratios ?? {},
      stages: await stagesOf(ours, options),
      sync: Object.fromEntries(contenders.map(({ name, setup }) => [name, setup.sync ?? ''])),
    };
  } finally {
    for (const contender of contenders) await contender.stop();
  }
}

/** Each round measures every contender once, so that other load on the machine affects them equally. */
async function runLevel(
  inFlight: number,
  contenders: readonly Contender[],
  options: DispatchOptions,
): Promise<DispatchLevel> {
  const samples = new Map(contenders.map(({ name }) => [name, [] as Sample[]]));
  for (let round = 0; round < options.rounds; round++) {
    for (const contender of contenders) {
      const warmupSeconds = round === 0 ? options.warmup : options.warmup / 10;
      const sample = await take(contender, { inFlight, seconds: options.seconds, warmupSeconds, bytes: TASK_BYTES });
      samples.get(contender.name)?.push(sample);
    }
  }
  const level = levelOf(samples);
  for (const line of linesOf(inFlight, level)) options.tell(line);
  return level;
}

async function take(contender: Contender, load: Parameters<Contender['run']>[0]): Promise<Sample> {
  const before = cpuOf(contender);
  const threads = new ThreadCpu(contender.name === 'ours' ? contender.pids : {});
  const pids = contender.hasBackgroundWork ? Object.values(contender.pids) : [];
  const afterwards = new ThreadCpu({ nodes: pids });
  const measured = await threads.during(async () => {
    const result = await contender.run(load);
    // Otherwise that work would be missing here, and would slow the next contender down.
    if (pids.length > 0) await afterwards.during(() => untilQuiet(pids));
    return result;
  });
  const after = cpuOf(contender);
  const cpuMicros = Object.fromEntries(
    Object.entries(after).map(([name, seconds]) => [
      name,
      Math.round(((seconds - (before[name] ?? 0)) * 1e6) / measured.total),
    ]),
  );
  return {
    measured,
    threadMicros: threads.microsPer(measured.total),
    perSecond: measured.roundTrip.length / measured.seconds,
    ...percentilesOf(measured.roundTrip),
    rounds: [],
    ...(pids.length > 0 && { summaryMicros: totalOf(afterwards.microsPer(measured.total)) }),
    ...(Object.keys(cpuMicros).length > 0 && { cpuMicros }),
  };
}

function cpuOf({ pids }: Contender): Record<string, number> {
  return Object.fromEntries(
    Object.entries(pids).flatMap(([name, pid]) => {
      const seconds = cpuSeconds([pid]);
      return seconds === undefined ? [] : [[name, seconds] as const];
    }),
  );
}

function levelOf(samples: ReadonlyMap<string, readonly Sample[]>): DispatchLevel {
  const ours = samples.get('ours') ?? [];
  const others = [...samples].filter(([name]) => name !== 'ours');
  const ratiosOf = (of: (sample: Sample) => number) => {
    const ratiosTo = (peer: readonly Sample[]) =>
      ours.map((each, i) => (peer[i] ? of(each) / of(peer[i]) : Number.NaN));
    return Object.fromEntries(others.map(([name, each]) => [name, round(median(ratiosTo(each)), 2)]));
  };
  return {
    ours: {
      ...summarise(ours),
      threadMicros: medianRound(ours.map(({ threadMicros }) => threadMicros)),
      dispatch: percentilesOfAll(ours.map(({ measured }) => measured.dispatch)),
      whole: percentilesOfAll(ours.map(({ measured }) => measured.whole)),
    },
    peers: Object.fromEntries(others.map(([name, each]) => [name, summarise(each)])),
    ratios: ratiosOf(({ perSecond }) => perSecond),
    ...(ours[0]?.cpuMicros && { cpuRatios: ratiosOf(({ cpuMicros = {} }) => totalOf(cpuMicros)) }),
  };
}

function summarise(samples: readonly Sample[]): DispatchSummary {
  const middle = (of: (sample: Sample) => number) => median(samples.map(of));
  const processes = Object.keys(samples[0]?.cpuMicros ?? {});
  return {
    perSecond: Math.round(middle(({ perSecond }) => perSecond)),
    p50: middle(({ p50 }) => p50),
    p99: middle(({ p99 }) => p99),
    rounds: samples.map(({ perSecond }) => Math.round(perSecond)),
    ...(samples[0]?.summaryMicros !== undefined && { summaryMicros: middle(({ summaryMicros = 0 }) => summaryMicros) }),
    ...(processes.length > 0 && {
      cpuMicros: Object.fromEntries(processes.map((name) => [name, middle(({ cpuMicros }) => cpuMicros?.[name] ?? 0)])),
    }),
  };
}

function percentilesOfAll(rounds: readonly (Float64Array | undefined)[]): Percentiles {
  const each = rounds.map((values) => percentilesOf(values ?? []));
  return { p50: median(each.map(({ p50 }) => p50)), p99: median(each.map(({ p99 }) => p99)) };
}

async function stagesOf(ours: Ours, { seconds, warmup }: DispatchOptions): Promise<Record<string, number>> {
  const stages = await ours.stages({ seconds, warmupSeconds: warmup / 10, bytes: TASK_BYTES });
  const middles = Object.entries(stages).map(([name, times]) => [name, percentilesOf(times).p50] as const);
  return Object.fromEntries(middles.sort(([, a], [, b]) => a - b));
}

function linesOf(inFlight: number, { ours, peers, ratios, cpuRatios }: DispatchLevel): string[] {
  return [['ours', ours] as const, ...Object.entries(peers)].map(([name, summary]) => {
    const ratio =
      ratios[name] === undefined
        ? ''
        : `  ours is ${ratios[name].toFixed(2)}×, with ${cpuRatios?.[name] ?? '?'}× the CPU`;
    const summaries = summary.summaryMicros === undefined ? '' : ` (summaries ${summary.summaryMicros})`;
    const cpu = Object.entries(summary.cpuMicros ?? {}).map(([process, micros]) => `${process} ${micros}`);
    const latency = `p50 ${summary.p50.toFixed(2)} ms  p99 ${summary.p99.toFixed(2)} ms`;
    return `${String(inFlight).padStart(3)} in flight  ${name.padEnd(17)} ${`${summary.perSecond}/s`.padStart(8)}  ${latency}  µs: ${cpu.join(', ')}${summaries}${ratio}`;
  });
}
