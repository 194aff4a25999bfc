import type { Release } from '../../scripts/rigs/surface/releases.ts';
import { BenchMesh } from '../nodes/bench-mesh.ts';
import type { Traced } from '../nodes/messages.ts';
import { AGGREGATOR, GENERAL, ONE_TASK_EACH, ORCHESTRATOR } from '../nodes/task-mesh.ts';
import { type Percentiles, percentilesOf } from '../percentiles.ts';
import type { ByThread, ThreadCpu } from '../thread-cpu.ts';
import { type ReleaseTime, takeTurns } from '../turns.ts';

export interface LatencyOptions {
  readonly events: number;
  readonly against?: Release;
  readonly profileDir?: string;
  readonly tell: (line: string) => void;
}

export interface LatencyReport {
  readonly case: 'latency';
  readonly events: number;
  /** Milliseconds between two events. */
  readonly everyMs: number;
  readonly bytes: number;
  /**
   * From the sync of the event's record at the aggregator, which triggers the 202, to its sync at the orchestrator; ms.
   */
  readonly acknowledgedToOrchestrator: Percentiles;
  /** From the call that appends the record to its sync at the aggregator; ms. */
  readonly appendToAcknowledged: Percentiles;
  /** Microseconds per event. */
  readonly threadMicros?: ByThread;
  readonly against?: ReleaseTime;
}

/** Sends events through a mesh, and adds up their cost. */
interface Meter {
  readonly threads: ThreadCpu;
  /** When each event was appended, by its id. */
  readonly calledAt: ReadonlyMap<string, number>;
  measure(events: number): Promise<void>;
}

const EVERY_MS = 10;
const BYTES = 1_024;
/** Maximum number of events for warming up, in which the code of three new processes is compiled. */
const WARMUP_EVENTS = 500;
const EVENTS_PER_TURN = 200;

/** Runs an aggregator, an orchestrator and a general that processes every event: three processes on one machine. */
export async function runLatency({ events, against, profileDir, tell }: LatencyOptions): Promise<LatencyReport> {
  const plan = { nodes: [AGGREGATOR, ORCHESTRATOR, GENERAL], overrides: ONE_TASK_EACH };
  await using ourMesh = await BenchMesh.start({ ...plan, profileDir });
  await using releasedMesh = against && (await BenchMesh.start({ ...plan, release: against }));
  const ours = await warmUp(ourMesh, events);
  const released = releasedMesh && (await warmUp(releasedMesh, events));
  await takeTurns(released === undefined ? [ours] : [ours, released], { events, perTurn: EVENTS_PER_TURN });
  const traceOf = async ({ name }: { name: string }) => timesOf(await ourMesh.node(name).ask('traced', {}));
  const [acknowledged, arrived] = [await traceOf(AGGREGATOR), await traceOf(ORCHESTRATOR)];
  const report: LatencyReport = {
    case: 'latency',
    events,
    everyMs: EVERY_MS,
    bytes: BYTES,
    acknowledgedToOrchestrator: percentilesOf(differences(acknowledged, arrived)),
    appendToAcknowledged: percentilesOf(differences(ours.calledAt, acknowledged)),
    threadMicros: ours.threads.microsPer(events),
    against: against && released && { release: against, threadMicros: released.threads.microsPer(events) },
  };
  const { p50, p99 } = report.acknowledgedToOrchestrator;
  tell(`acknowledged → at the orchestrator: p50 ${p50.toFixed(2)} ms  p99 ${p99.toFixed(2)} ms, ${events} events`);
  return report;
}

async function warmUp(mesh: BenchMesh, events: number): Promise<Meter> {
  const [aggregator, orchestrator] = [mesh.node(AGGREGATOR.name), mesh.node(ORCHESTRATOR.name)];
  const send = async (count: number) => {
    const appended = await aggregator.ask('append', { inFlight: 1, everyMs: EVERY_MS, bytes: BYTES, count });
    const { epoch, origin, length, lastEventId } = appended;
    await orchestrator.ask('reach', { epoch, origin, length, lastEventId });
    return appended.calledAt;
  };
  await send(Math.min(events, WARMUP_EVENTS));
  for (const node of [aggregator, orchestrator]) await node.ask('trace', { types: ['event'] });
  const threads = mesh.threadCpu();
  const calledAt = new Map<string, number>();
  const measure = async (count: number) => {
    for (const [id, at] of await threads.during(() => send(count))) calledAt.set(id, at);
  };
  return { threads, calledAt, measure };
}

function timesOf({ events }: Traced): ReadonlyMap<string, number> {
  return new Map([...events].flatMap(([id, { event }]) => (event === undefined ? [] : [[id, event] as const])));
}

/** Returns the difference for each event in both maps. */
function differences(from: ReadonlyMap<string, number>, to: ReadonlyMap<string, number>): number[] {
  return [...from].flatMap(([id, start]) => {
    const end = to.get(id);
    return end === undefined ? [] : [end - start];
  });
}
