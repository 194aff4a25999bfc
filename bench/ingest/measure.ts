import { cpuSeconds } from '../process-cpu.ts';
import type { ServerProcess } from '../server-process.ts';
import { type ByThread, ThreadCpu } from '../thread-cpu.ts';
import type { Load, Measured } from './generator.ts';
import { isolate, type Target } from './target.ts';

/** Result of one target under one load for a few seconds. */
export interface Sample {
  readonly perSecond: number;
  readonly p50: number;
  readonly p99: number;
  /** Microseconds of processor time per request; absent if the system does not provide it. */
  readonly cpuMicros?: number;
  /** The same by thread, for mindmesh; of several rounds, in the last one. */
  readonly threadMicros?: ByThread;
  readonly generatorCpuShare: number;
}

export interface Turn {
  readonly target: Target;
  readonly connections: number;
  readonly seconds: number;
  readonly warmupSeconds: number;
}

/** Ids of all deliveries that were answered with 202, by target: the input of `verify`. */
export type Ledger = Map<Target, string[]>;

/** @throws Error if any answer is not a success: refusing requests is fast, but no achievement */
export async function measure(
  turn: Turn,
  targets: readonly Target[],
  generator: ServerProcess,
  ledger: Ledger,
): Promise<Sample> {
  const { target, connections, seconds, warmupSeconds } = turn;
  isolate(target, targets);
  const before = cpuSeconds(target.pids);
  const load: Load = {
    url: target.url,
    secret: target.secret,
    connections,
    seconds,
    warmupSeconds,
    withIds: target.verify !== undefined,
  };
  const [pid] = target.name === 'ours' ? target.pids : [];
  const threads = new ThreadCpu(pid === undefined ? {} : { aggregator: pid });
  const measured = decode(await threads.during(() => generator.ask(load)));
  await target.finish?.();
  const after = cpuSeconds(target.pids);
  failOnRefusals(target, measured);
  ledger.set(target, (ledger.get(target) ?? []).concat(measured.acknowledged));
  return {
    perSecond: measured.perSecond,
    p50: measured.p50,
    p99: measured.p99,
    ...(pid !== undefined && { threadMicros: threads.microsPer(measured.total) }),
    generatorCpuShare: measured.cpuShare,
    ...(before !== undefined && after !== undefined && { cpuMicros: ((after - before) * 1e6) / measured.total }),
  };
}

function decode(message: unknown): Measured {
  if (typeof message === 'object' && message !== null && 'perSecond' in message) return message as Measured;
  throw new Error('the generator answered something else than a measurement');
}

function failOnRefusals({ name, verify }: Target, { statuses }: Measured): void {
  const bad = Object.keys(statuses).filter((status) => status !== '200' && status !== '202');
  // Our server answers a duplicate with 200. Then the generator sent something twice, and nothing was stored.
  const repeats = verify !== undefined && statuses['200'] !== undefined;
  if (bad.length > 0 || repeats) throw new Error(`${name} answered ${JSON.stringify(statuses)}`);
}
