import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Load, Measured } from '../ingest/generator.ts';
import { BenchMesh } from '../nodes/bench-mesh.ts';
import { AGGREGATOR, GENERAL, ONE_TASK_EACH, ORCHESTRATOR } from '../nodes/task-mesh.ts';
import { round } from '../percentiles.ts';
import { ServerProcess } from '../server-process.ts';
import { type ByThread, describeThreads, ThreadCpu } from '../thread-cpu.ts';
import { folderBytes } from './folder-size.ts';
import { LEVEL_RULE, levelled, type SoakSample, type Verdict } from './levelled.ts';

export interface SoakOptions {
  readonly events: number;
  /** Time limit for the run, however many events are left. */
  readonly minutes: number;
  /** How long a settled event is kept, in seconds. */
  readonly keepSeconds: number;
  readonly tell: (line: string) => void;
}

export interface SoakReport {
  readonly case: 'soak';
  readonly events: number;
  /** More than `events` if the time ran out. */
  readonly wanted: number;
  readonly keepSeconds: number;
  readonly seconds: number;
  readonly samples: readonly SoakSample[];
  readonly verdict: Verdict;
  readonly rule: string;
  readonly levelled: boolean;
  /** Microseconds per event, without the time of the samples. */
  readonly threadMicros?: ByThread;
}

/**
 * Load comes in bursts of this length. The next one starts when the backlog of the previous one is nearly processed.
 */
const BURST_SECONDS = 1;
const CONNECTIONS = 64;
const MOST_OPEN = 500;
/**
 * Events of one subject are processed in order, so they must concern many repositories, as those of an organisation do.
 */
const REPOSITORIES = 50;
/** A sample is taken whenever this fraction of the events, or of the time, has passed. */
const SAMPLES = 40;
/** If nothing ends for this long, the mesh hangs. */
const STUCK_MS = 300_000;
const POLL_MS = 100;
const MIB = 2 ** 20;
const NODES = [AGGREGATOR, ORCHESTRATOR, GENERAL];

/** Retries must not last longer than ended events are kept. */
const overridesFor = (keepSeconds: number) => {
  const keep = `${keepSeconds}s`;
  return {
    ...ONE_TASK_EACH,
    node: { retention: keep },
    routing: { ...ONE_TASK_EACH.routing, deadline: keep, waitingDeadline: keep },
    // Every event becomes one task.
    routes: ONE_TASK_EACH.routes.map((route) => ({ ...route, match: {} })),
    ingest: { rate: { perSource: 1_000_000, burst: 1_000_000 } },
  };
};

/**
 * Sends real webhooks to an aggregator, replicates them and processes each one to its end, and takes samples while the
 * mesh is idle.
 */
export async function runSoak(options: SoakOptions): Promise<SoakReport> {
  const { events: wanted, minutes, keepSeconds, tell } = options;
  const mesh = await BenchMesh.start({ nodes: NODES, overrides: overridesFor(keepSeconds), exposeGc: true });
  const generator = await ServerProcess.start(join(import.meta.dirname, '../ingest/generator.ts'));
  try {
    const samples: SoakSample[] = [];
    const start = performance.now();
    const seconds = () => round((performance.now() - start) / 1_000, 1);
    const share = (events: number) => Math.max(events / wanted, seconds() / (60 * minutes));
    const cpu = new ThreadCpu(Object.fromEntries(NODES.map(({ name }) => [name, mesh.node(name).pid])));
    let events = 0;
    let looked = 0;
    while (share(events) < 1) {
      events += await cpu.during(() => burst(mesh, generator));
      await cpu.during(() => openAtMost(mesh, MOST_OPEN));
      if (share(events) < Math.min(1, looked + 1 / SAMPLES)) continue;
      await cpu.during(() => openAtMost(mesh, 0));
      looked = share(events);
      const sample = { seconds: seconds(), events, ...(await look(mesh)) };
      samples.push(sample);
      tell(lineOf(sample, wanted));
    }
    const verdict = levelled(samples, keepSeconds);
    const isLevel = Object.values(verdict).every(Boolean);
    tell(`levelled: ${isLevel} (${JSON.stringify(verdict)})`);
    const threadMicros = cpu.microsPer(events);
    tell(`processor time per event: ${describeThreads(threadMicros)}`);
    const facts = { events, wanted, keepSeconds, seconds: seconds(), threadMicros };
    return { case: 'soak', ...facts, samples, verdict, rule: LEVEL_RULE, levelled: isLevel };
  } finally {
    await generator.stop();
    await mesh.stop();
  }
}

/** @returns the number of acknowledged events */
async function burst(mesh: BenchMesh, generator: ServerProcess): Promise<number> {
  const load: Load = {
    url: `${mesh.url(AGGREGATOR.name)}/webhook/github`,
    secret: mesh.secret,
    connections: CONNECTIONS,
    seconds: BURST_SECONDS,
    warmupSeconds: 0,
    withIds: false,
    isPrepared: false,
    repositories: REPOSITORIES,
  };
  // Same messages as in the ingest benchmark.
  const { statuses } = (await generator.ask(load)) as Measured;
  const bad = Object.keys(statuses).filter((status) => status !== '202' && status !== '503');
  if (bad.length > 0) throw new Error(`the aggregator answered ${JSON.stringify(statuses)}`);
  return statuses['202'] ?? 0;
}

/**
 * Waits until at most this many events are open, both at the node that receives them and at the one that settles them.
 */
async function openAtMost(mesh: BenchMesh, most: number): Promise<void> {
  let least = Number.POSITIVE_INFINITY;
  let movedAt = performance.now();
  for (;;) {
    const [taken, decided] = await Promise.all([mesh.status(AGGREGATOR.name), mesh.status(ORCHESTRATOR.name)]);
    const open = Math.max(taken.events.open, decided.events.open);
    if (open <= most && (most > 0 || decided.log.records >= taken.log.records)) return;
    if (open < least) [least, movedAt] = [open, performance.now()];
    if (performance.now() - movedAt > STUCK_MS) throw new Error(`${open} events are open and none has ended for long`);
    await delay(POLL_MS);
  }
}

async function look(mesh: BenchMesh): Promise<Omit<SoakSample, 'seconds' | 'events'>> {
  const memory = await Promise.all(mesh.nodes.map((node) => node.ask('memory', {})));
  const disk = await Promise.all(NODES.map(({ name }) => folderBytes(mesh.dataDir(name))));
  const mib = (values: readonly number[]) => round(values.reduce((sum, value) => sum + value, 0) / MIB, 1);
  return {
    heapMib: mib(memory.map(({ heapBytes }) => heapBytes)),
    rssMib: mib(memory.map(({ rssBytes }) => rssBytes)),
    diskMib: mib(disk),
  };
}

function lineOf({ seconds, events, heapMib, rssMib, diskMib }: SoakSample, wanted: number): string {
  const memory = `heap ${heapMib} MiB  rss ${rssMib} MiB  disk ${diskMib} MiB`;
  return `${String(seconds).padStart(7)} s  ${String(events).padStart(8)} of ${wanted} events  ${memory}`;
}
