import { readFile } from 'node:fs/promises';
import { alertEvent } from '../../test/support/alerting/alert-event.ts';
import { median } from '../median.ts';
import { monotonicMs } from '../monotonic.ts';
import { BenchMesh } from '../nodes/bench-mesh.ts';
import { GENERAL, ONE_TASK_EACH, ORCHESTRATOR } from '../nodes/task-mesh.ts';
import { round } from '../percentiles.ts';
import { untilQuiet } from '../quiet.ts';

export interface BacklogOptions {
  /** The smaller backlog. */
  readonly events: number;
  readonly rounds: number;
  readonly profileDir?: string;
  readonly tell: (line: string) => void;
}

interface Return {
  /** From the start of the general's process until it has caught up with the logs, and is ready (W8). */
  readonly catchUpMs: number;
  /** From then until the orchestrator has the first result of the backlog. */
  readonly firstResultMs: number;
  /** From then, when a critical alert for the same general arrives, until the orchestrator has its result. */
  readonly alertMs: number;
  /** From then until the awaited events are settled. */
  readonly drainMs: number;
  /** Peak resident memory of the orchestrator since its start. */
  readonly peakMib: number;
}

/** Times are medians over the rounds. Only the last round waits for the whole backlog, and gives `drainMs`. */
interface BacklogLevel extends Return {
  readonly events: number;
}

export interface BacklogReport {
  readonly case: 'backlog';
  readonly rounds: number;
  readonly levels: readonly BacklogLevel[];
  /** The larger backlog relative to the smaller one. */
  readonly ratios: { readonly firstResult: number; readonly alert: number };
  readonly failures: readonly string[];
}

const FACTOR = 10;
const MAX_RATIO = 2;
const MAX_PEAK_MIB = 600;
const EVENT_BYTES = 1_024;
const CAPACITY = 64;

const [ROUTE] = ONE_TASK_EACH.routes;
const OVERRIDES = {
  ...ONE_TASK_EACH,
  routes: [ROUTE, { ...ROUTE, name: 'alerts', match: { severity: ['critical'] }, priority: 'critical' }],
  generals: ONE_TASK_EACH.generals.map((each) => ({ ...each, capacity: CAPACITY, concurrency: CAPACITY })),
};

/** Lets a general return to a backlog, and to ten times that backlog. Only on Linux. */
export async function runBacklog(options: BacklogOptions): Promise<BacklogReport> {
  const { events, rounds, tell } = options;
  const returns = new Map([events, events * FACTOR].map((count) => [count, [] as Return[]]));
  for (let left = rounds; left > 0; left--) {
    for (const [count, all] of returns) {
      all.push(await measureReturn(count, left === 1, options));
      tell(`${count} events: ${JSON.stringify(all.at(-1))}`);
    }
  }
  const [small, large] = [...returns].map(([count, all]) => summarise(count, all)) as [BacklogLevel, BacklogLevel];
  const ratios = {
    firstResult: round(large.firstResultMs / small.firstResultMs, 2),
    alert: round(large.alertMs / small.alertMs, 2),
  };
  const failures = [
    ...Object.entries(ratios).flatMap(([name, ratio]) =>
      ratio <= MAX_RATIO
        ? []
        : `${name} takes ${ratio} times as long with ${large.events} events; the limit is ${MAX_RATIO}`,
    ),
    ...[small, large].flatMap(({ peakMib }) =>
      peakMib < MAX_PEAK_MIB ? [] : `the orchestrator reached ${peakMib} MiB; it must stay below ${MAX_PEAK_MIB} MiB`,
    ),
  ];
  return { case: 'backlog', rounds, levels: [small, large], ratios, failures };
}

async function measureReturn(count: number, isDrained: boolean, { profileDir }: BacklogOptions): Promise<Return> {
  await using mesh = await BenchMesh.start({ nodes: [ORCHESTRATOR, GENERAL], overrides: OVERRIDES, profileDir });
  const orchestrator = mesh.node(ORCHESTRATOR.name);
  await mesh.node(GENERAL.name).leave();
  await orchestrator.ask('append', { count, inFlight: 64, bytes: EVENT_BYTES });
  await untilQuiet([orchestrator.pid]);
  const alert = alertEvent([{ severity: 'critical' }]);
  const startedAt = monotonicMs();
  const [{ readyAt, firstResultAt, alertResultAt, settledAt }] = await Promise.all([
    orchestrator.ask('return', { node: GENERAL.name, alert, results: isDrained ? count : 1 }),
    mesh.startNode(GENERAL.name),
  ]);
  if (isDrained) await untilQuiet([orchestrator.pid]);
  const status = await readFile(`/proc/${orchestrator.pid}/status`, 'utf8');
  return {
    catchUpMs: Math.round(readyAt - startedAt),
    firstResultMs: Math.round(firstResultAt - readyAt),
    alertMs: Math.round(alertResultAt - readyAt),
    drainMs: Math.round(settledAt - readyAt),
    peakMib: Math.round(Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) / 1_024),
  };
}

function summarise(events: number, all: readonly Return[]): BacklogLevel {
  const middle = (key: keyof Return) => median(all.map((each) => each[key]));
  return {
    events,
    catchUpMs: middle('catchUpMs'),
    firstResultMs: middle('firstResultMs'),
    alertMs: middle('alertMs'),
    drainMs: all.at(-1)?.drainMs ?? 0,
    peakMib: Math.max(...all.map(({ peakMib }) => peakMib)),
  };
}
