import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, globSync, mkdirSync, openSync, readFileSync, readlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { runProgram } from '../../shared/run-program.ts';
import type { Cluster } from './cluster.ts';

/** A process that is blocked on disk I/O takes long to exit. */
const KILL_TIMEOUT_MS = 30_000;

export interface Process {
  readonly pid: number;
  /** File name of the program. */
  readonly program: string;
}

/**
 * Returns every process in the cluster's network, which excludes those of pods. Asks the kernel, because a stored list
 * could be wrong after a kill.
 */
export function processesOf({ name, network }: Pick<Cluster, 'name' | 'network'>): Process[] {
  if (!existsSync(network)) return [];
  return runProgram('ip', ['netns', 'pids', name])
    .split('\n')
    .filter(Boolean)
    .flatMap((pid) => {
      try {
        return [{ pid: Number(pid), program: basename(readlinkSync(`/proc/${pid}/exe`)) }];
      } catch {
        return []; // the process has ended
      }
    });
}

/** Returns the processes of pods, found by the control groups that kubelet creates for them. */
export function podPidsOf(cluster: Cluster): number[] {
  const pids = controlGroupsOf(cluster).flatMap((group) => {
    try {
      return readFileSync(join(group, 'cgroup.procs'), 'utf8').split('\n').filter(Boolean);
    } catch {
      return []; // the group has ended
    }
  });
  return [...new Set(pids.map(Number))];
}

/** cgroup v1 has one tree per controller, v2 a single one. */
export function controlGroupsOf({ name }: Cluster): string[] {
  return globSync([`/sys/fs/cgroup/${name}/**/`, `/sys/fs/cgroup/*/${name}/**/`]);
}

/** Kills the processes that `find` returns until there are none, because they may start others meanwhile. */
export async function killProcesses(find: () => readonly number[]): Promise<void> {
  const end = Date.now() + KILL_TIMEOUT_MS;
  for (let pids = find(); pids.length > 0; pids = find()) {
    if (Date.now() > end) throw new Error(`these processes did not exit after SIGKILL: ${pids.join(' ')}`);
    for (const pid of pids) kill(pid);
    await delay(50);
  }
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // the process has already ended
  }
}

/** Makes Go programs collect garbage less often: memory is plentiful, and processor time is not. */
export const GO_GC_ENV = { GOGC: '400' } as const;

interface StartOptions {
  /** Additional variables. */
  readonly env?: Readonly<Record<string, string>>;
  /** Process whose mount namespace to join. */
  readonly seesFilesOf?: number;
}

/**
 * Starts a program in the cluster's network that outlives this process. Its output goes to `log/NAME.log` in the
 * cluster's directory.
 */
export function startProcess(
  { dir, network }: Pick<Cluster, 'dir' | 'network'>,
  name: string,
  command: readonly string[],
  { env = {}, seesFilesOf }: StartOptions = {},
): ChildProcess {
  mkdirSync(join(dir, 'log'), { recursive: true });
  const log = openSync(join(dir, 'log', `${name}.log`), 'a');
  const files = seesFilesOf === undefined ? [] : [`--mount=/proc/${seesFilesOf}/ns/mnt`];
  const child = spawn('nsenter', [`--net=${network}`, ...files, '--', ...command], {
    detached: true,
    env: { ...GO_GC_ENV, ...process.env, ...env },
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  child.unref();
  return child;
}

/** Returns the last lines of a program's log, for an error message. */
export function readLogTail({ dir }: Pick<Cluster, 'dir'>, name: string): string {
  const file = join(dir, 'log', `${name}.log`);
  return `${readFileSync(file, 'utf8').trimEnd().split('\n').slice(-5).join('\n')}\n(full log: ${file})`;
}
