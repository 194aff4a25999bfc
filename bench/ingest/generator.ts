// The load generator. It runs in its own process and does as little work per request as possible, because it shares two
// cores with the server under test. Answers each `Load` message with a `Measured` message.
import { randomUUID } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { Connection } from './connection.ts';
import { RequestSource } from './request-source.ts';

export interface Load {
  readonly url: string;
  readonly secret: string;
  readonly connections: number;
  readonly seconds: number;
  /** Seconds before the measurement; requests in them do not count. */
  readonly warmupSeconds: number;
  /** Return the ids of deliveries that were answered with 202. */
  readonly withIds: boolean;
  /** Sign requests before the clock starts. Default: true. */
  readonly isPrepared?: boolean;
  /** See `SourceOptions`. */
  readonly repositories?: number;
}

export interface Measured {
  /** Requests within the measured seconds. */
  readonly requests: number;
  /** Requests including the warm-up. */
  readonly total: number;
  readonly seconds: number;
  readonly perSecond: number;
  /** Milliseconds. */
  readonly p50: number;
  readonly p99: number;
  /** Status → number of answers. */
  readonly statuses: Readonly<Record<string, number>>;
  readonly acknowledged: readonly string[];
  /** Processor share of the generator. Near 1, the generator itself was the limit. */
  readonly cpuShare: number;
}

/** Requests prepared per second of load before the clock starts; any others are made while it runs. */
const PREPARED_PER_SECOND = 15_000;

process.on('message', (load: Load) => {
  run(load).then(
    (measured) => process.send?.(measured),
    (error: unknown) => {
      throw error;
    },
  );
});
process.send?.({ ready: true, url: '' });

async function run(load: Load): Promise<Measured> {
  const { hostname, port, pathname } = new URL(load.url);
  const source = new RequestSource({
    host: `${hostname}:${port}`,
    path: pathname,
    secret: load.secret,
    run: randomUUID(),
    repositories: load.repositories,
  });
  if (load.isPrepared !== false) source.prepare(PREPARED_PER_SECOND * (load.warmupSeconds + load.seconds));
  const connections = await Promise.all(
    Array.from({ length: load.connections }, () => Connection.open(hostname, Number(port), source)),
  );
  const warm = await exchange(connections, load.warmupSeconds);
  source.forget();
  const cpu = process.cpuUsage();
  const start = performance.now();
  const answers = await exchange(connections, load.seconds);
  const seconds = (performance.now() - start) / 1000;
  const { user, system } = process.cpuUsage(cpu);
  for (const connection of connections) connection.close();
  const total = warm.length + answers.length;
  return {
    ...summarise(answers, seconds),
    total,
    ...source.outcome(load.withIds),
    cpuShare: (user + system) / 1e6 / seconds,
  };
}

/** Sends requests on every connection until the time is over, then waits for the last answers. */
async function exchange(connections: readonly Connection[], seconds: number): Promise<number[]> {
  const end = performance.now() + seconds * 1000;
  const latencies = await Promise.all(connections.map((connection) => connection.exchangeUntil(end)));
  return latencies.flat();
}

function summarise(latencies: number[], seconds: number) {
  const sorted = Float64Array.from(latencies).sort();
  const at = (share: number) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
  return { requests: sorted.length, seconds, perSecond: sorted.length / seconds, p50: at(0.5), p99: at(0.99) };
}

// Leaves no process behind if the benchmark is killed.
process.on('disconnect', () => process.exit());
