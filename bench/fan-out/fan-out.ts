import { setTimeout as delay } from 'node:timers/promises';
import type { Release } from '../../scripts/rigs/surface/releases.ts';
import { BenchMesh } from '../nodes/bench-mesh.ts';
import type { BenchNode } from '../nodes/bench-node.ts';
import type { Appended } from '../nodes/messages.ts';
import { type Percentiles, percentilesOf } from '../percentiles.ts';
import { type ByThread, ThreadCpu } from '../thread-cpu.ts';
import { type ReleaseTime, takeTurns } from '../turns.ts';
import type { Arrivals } from './nats.ts';

export interface FanOutOptions {
  readonly events: number;
  readonly nodes: number;
  readonly against?: Release;
  readonly tell: (line: string) => void;
}

/** Milliseconds since the call that sends an event. */
export interface FanOutTimes {
  /** Until a receiver has the event, over all receivers and events. */
  readonly each: Percentiles;
  /** Until the last receiver has the event. */
  readonly last: Percentiles;
}

export interface FanOutReport {
  readonly case: 'fan-out';
  readonly nodes: number;
  readonly events: number;
  readonly everyMs: number;
  readonly bytes: number;
  /** A node has an event once its record is verified and synced there. */
  readonly ours: FanOutTimes;
  /** `core` stores nothing; `jetstream` stores before it delivers, but its receivers store nothing. */
  readonly nats: { readonly core: FanOutTimes; readonly jetstream: FanOutTimes; readonly sync: string };
  /** Microseconds per event. */
  readonly threadMicros?: ByThread;
  readonly against?: ReleaseTime;
}

/** Sends events through a mesh, and adds up their cost. */
interface Meter extends Pick<Arrivals, 'sentAt'> {
  readonly threads: ThreadCpu;
  measure(events: number): Promise<void>;
}

const MIN_EVERY_MS = 100;
/** All receivers share this machine. At a higher rate, the figures would measure the queue for its processor. */
const EVERY_MS_PER_NODE = 20;
/** Longer than two rounds of anti-entropy, the slowest way for a record to arrive. */
const ARRIVAL_TIMEOUT_MS = 40_000;
const BYTES = 1_024;
const MAX_WARMUP_EVENTS = 50;
const EVENTS_PER_TURN = 20;
const OVERRIDES = { ingest: { github: { secrets: [] } } };

/**
 * Sends events from one node to `nodes` others, each a real node in its own process, and does the same with NATS and as
 * many processes. The nodes start at once, and discover each other through two of them.
 */
export async function runFanOut(options: FanOutOptions): Promise<FanOutReport> {
  const { events, nodes, tell } = options;
  // `npm test` loads this file without the packages of bench/.
  const { runNatsFanOut } = await import('./nats.ts');
  const everyMs = Math.max(MIN_EVERY_MS, EVERY_MS_PER_NODE * nodes);
  const { threadMicros, against, ...arrivals } = await runOurs(options, everyMs);
  const ours = fanOutTimes(arrivals, nodes);
  const { core, jetstream, sync } = await runNatsFanOut({ events, receivers: nodes, everyMs, bytes: BYTES });
  const nats = { core: fanOutTimes(core, nodes), jetstream: fanOutTimes(jetstream, nodes), sync };
  for (const [name, { each, last }] of Object.entries({ ours, core: nats.core, jetstream: nats.jetstream })) {
    tell(`${nodes} nodes  ${name.padEnd(9)} each p50 ${each.p50} p99 ${each.p99} ms  last p50 ${last.p50} ms`);
  }
  return { case: 'fan-out', nodes, events, everyMs, bytes: BYTES, ours, nats, threadMicros, against };
}

async function runOurs(
  options: FanOutOptions,
  everyMs: number,
): Promise<Arrivals & Pick<FanOutReport, 'threadMicros' | 'against'>> {
  const { events, against } = options;
  await using ourMesh = await startMesh(options);
  await using releasedMesh = against && (await startMesh(options, against));
  const ours = await warmUp(ourMesh, events, everyMs);
  const released = releasedMesh && (await warmUp(releasedMesh, events, everyMs));
  await takeTurns(released === undefined ? [ours] : [ours, released], { events, perTurn: EVENTS_PER_TURN });
  const traces = await Promise.all(ourMesh.nodes.slice(1).map((node) => node.ask('traced', {})));
  return {
    sentAt: ours.sentAt,
    arrived: traces.map(({ events }) => new Map([...events].map(([id, { event = Number.NaN }]) => [id, event]))),
    threadMicros: ours.threads.microsPer(events),
    against: against && released && { release: against, threadMicros: released.threads.microsPer(events) },
  };
}

async function startMesh({ nodes: receivers, tell }: FanOutOptions, release?: Release): Promise<BenchMesh> {
  const names = Array.from({ length: receivers + 1 }, (_, i) => `node-${i}`);
  const nodes = names.map((name) => ({ name, role: 'aggregator', generals: [] }) as const);
  const startedAt = performance.now();
  const mesh = await BenchMesh.start({ nodes, join: names.slice(-2), overrides: OVERRIDES, release });
  tell(
    `${names.length} nodes started and found each other in ${Math.round((performance.now() - startedAt) / 1_000)} s`,
  );
  return mesh;
}

async function warmUp(mesh: BenchMesh, events: number, everyMs: number): Promise<Meter> {
  const [sender, ...others] = mesh.nodes;
  if (sender === undefined) throw new Error('there is no sender');
  const send = async (count: number) => {
    const appended = await sender.ask('append', { inFlight: 1, everyMs, bytes: BYTES, count });
    await waitForArrival(others, appended);
    return appended.calledAt;
  };
  await send(Math.min(events, MAX_WARMUP_EVENTS));
  await Promise.all(others.map((node) => node.ask('trace', { types: ['event'] })));
  const threads = new ThreadCpu({ sender: sender.pid, receivers: others.map(({ pid }) => pid) });
  const sentAt = new Map<string, number>();
  const measure = async (count: number) => {
    for (const [id, at] of await threads.during(() => send(count))) sentAt.set(id, at);
  };
  return { threads, sentAt, measure };
}

/** @throws Error that names the receivers whose copy of the log is incomplete after the timeout */
export async function waitForArrival(
  receivers: readonly Pick<BenchNode, 'name' | 'ask'>[],
  appended: Appended,
  timeout: Promise<unknown> = delay(ARRIVAL_TIMEOUT_MS, undefined, { ref: false }),
): Promise<void> {
  const pending = new Set(receivers.map(({ name }) => name));
  const arrivals = receivers.map((node) => node.ask('reach', appended).then(() => pending.delete(node.name)));
  await Promise.race([Promise.all(arrivals), timeout]);
  if (pending.size === 0) return;
  throw new Error(`the sender's log did not reach its length of ${appended.length} on ${[...pending].join(', ')}`);
}

/** @throws Error if an event did not arrive everywhere */
export function fanOutTimes({ sentAt, arrived }: Arrivals, receivers: number): FanOutTimes {
  const each: number[] = [];
  const last: number[] = [];
  for (const [id, start] of sentAt) {
    const times = arrived.flatMap((at) => at.get(id) ?? []).map((at) => at - start);
    if (times.length < receivers) throw new Error(`${id} arrived at ${times.length} of ${receivers} receivers`);
    each.push(...times);
    last.push(Math.max(...times));
  }
  return { each: percentilesOf(each), last: percentilesOf(last) };
}
