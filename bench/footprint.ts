import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { DevMesh } from '../daemon/commands/dev/mesh.ts';
import { DEV_NODES, nodeFilePaths } from '../daemon/commands/dev/plan.ts';
import { releasedDaemon } from '../scripts/build/released-daemon.ts';
import { daemonOfRelease } from '../scripts/rigs/surface/daemon-of-release.ts';
import type { Release } from '../scripts/rigs/surface/releases.ts';
import { median } from './median.ts';
import { ThreadCpu } from './thread-cpu.ts';

const POLL_MS = 10;
/** Within about a minute a node returns the memory of its start, and stops waiting for a scrape of its metrics. */
const REST_MS = 90_000;
const WATCHED_MS = 60_000;
const STATUS_RUNS = 10;

export interface FootprintReport {
  readonly case: 'footprint';
  /** From the start of five processes until each is connected to all others, in milliseconds. */
  readonly meshReadyMs: number;
  /** From the restart of a killed process until it is ready and connected to all others, in milliseconds, by node. */
  readonly rejoinMs: Readonly<Record<string, number>>;
  /** Duration of the whole process `mindmesh status`, in milliseconds. */
  readonly statusMs: { readonly median: number; readonly runs: readonly number[] };
  /** Share of a processor that a node at rest uses, in percent, by node. */
  readonly restPercent: Readonly<Record<string, number>>;
  /** Resident memory at rest in MiB, by node. */
  readonly rssMib: Readonly<Record<string, number>>;
  /** The release that rested beside this checkout. */
  readonly against?: Pick<FootprintReport, 'rssMib'> & { readonly release: string };
}

type Launcher = Awaited<ReturnType<typeof releasedDaemon>>;

interface StartedMesh extends AsyncDisposable, Pick<FootprintReport, 'meshReadyMs' | 'rejoinMs'> {
  readonly mesh: DevMesh;
}

/** Measures the released bundle on an idle machine: startup, a command, memory. */
export async function runFootprint({ against }: { readonly against?: Release }): Promise<FootprintReport> {
  const launcher = await releasedDaemon();
  await using ours = await startMesh(launcher);
  await using released = against && (await startMesh(await daemonOfRelease(against)));
  const { mesh, meshReadyMs, rejoinMs } = ours;
  await delay(REST_MS);
  const restPercent = await useAtRest(mesh);
  const rssMib = await residentMemory(mesh);
  const compared = against && released && { release: against, rssMib: await residentMemory(released.mesh) };
  // Last, because nodes that have just started keep both processors busy.
  const statusRuns: number[] = [];
  for (let i = 0; i < STATUS_RUNS; i++) statusRuns.push(await timeStatus(mesh, launcher));
  const statusMs = { median: Math.round(median(statusRuns)), runs: statusRuns.map(Math.round) };
  return { case: 'footprint', meshReadyMs, rejoinMs, statusMs, restPercent, rssMib, against: compared };
}

/** Starts five nodes, and then kills and restarts each of them. */
async function startMesh(launcher: Launcher): Promise<StartedMesh> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-footprint-'));
  const env = { OPENAI_API_KEY: '', OPENAI_BASE_URL: '' };
  const mesh = await DevMesh.prepare({ dir, nodes: DEV_NODES, preferPorts: false, launcher, env });
  const stop = async () => {
    await mesh.stop();
    await rm(dir, { recursive: true, force: true });
  };
  try {
    const started = performance.now();
    mesh.startAll();
    await mesh.waitUntilReady();
    const meshReadyMs = Math.round(performance.now() - started);
    const rejoinMs: Record<string, number> = {};
    for (const { name } of mesh.nodes) rejoinMs[name] = await timeRejoin(mesh, name);
    return { mesh, meshReadyMs, rejoinMs, [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function timeRejoin(mesh: DevMesh, name: string): Promise<number> {
  const child = mesh.child(name);
  child?.signal('SIGKILL');
  await child?.exited;
  const started = performance.now();
  mesh.start(name);
  for (;;) {
    const status = await mesh.status(name).catch(() => undefined);
    if (status?.ready && status.peers.connected === mesh.nodes.length - 1)
      return Math.round(performance.now() - started);
    await delay(POLL_MS);
  }
}

async function timeStatus(mesh: DevMesh, { command, args }: Launcher): Promise<number> {
  const socket = nodeFilePaths(mesh.node('orchestrator').dir).socket;
  const started = performance.now();
  await promisify(execFile)(command, [...args, 'status', '--socket', socket]);
  return performance.now() - started;
}

async function useAtRest(mesh: DevMesh): Promise<Record<string, number>> {
  const shares = Object.entries(mesh.pids).map(async ([name, pid]) => {
    const cpu = new ThreadCpu({ [name]: pid });
    await cpu.during(() => delay(WATCHED_MS));
    const microsPerSecond = Object.values(cpu.microsPer(WATCHED_MS / 1_000)).reduce((sum, each) => sum + each, 0);
    return [name, Math.round(microsPerSecond / 100) / 100] as const;
  });
  return Object.fromEntries(await Promise.all(shares));
}

/** Reads `VmRSS` of Linux: resident memory, including the shared pages of Node itself. */
async function residentMemory(mesh: DevMesh): Promise<Record<string, number>> {
  const rows = Object.entries(mesh.pids).map(async ([name, pid]) => {
    const status = await readFile(`/proc/${pid}/status`, 'utf8');
    return [name, Math.round(Number(/VmRSS:\s+(\d+)/.exec(status)?.[1] ?? 0) / 1024)] as const;
  });
  return Object.fromEntries(await Promise.all(rows));
}
