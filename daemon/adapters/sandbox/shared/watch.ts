import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { sumBy } from '#lib/sum.ts';
import type { BubblewrapLimits } from './bubblewrap-args.ts';

export type ExceededLimit = 'memory' | 'processes';

/** Time between two checks, in which a command can exceed its memory limit by a few hundred MB. */
const POLL_MS = 100;
/** Share of the machine's memory that must stay free, however a command fills it. */
const MIN_FREE_MEMORY_SHARE = 0.05;

/**
 * Checks all processes of a command periodically and reports the first limit that they exceed together. The kernel
 * limits only each process alone, and for root it does not limit the number of processes at all.
 * @param find returns the current processes
 * @returns a function that stops the checks
 */
export function watchProcesses(
  find: () => readonly number[] | Promise<readonly number[]>,
  limits: BubblewrapLimits,
  onExceeded: (exceeded: ExceededLimit) => void,
): () => void {
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  const check = async () => {
    const exceeded = findExceededLimit(await find(), limits);
    if (isStopped) return;
    if (exceeded !== undefined) onExceeded(exceeded);
    else timer = setTimeout(() => void check(), POLL_MS);
  };
  void check();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}

/** Returns a function that lists the processes in the pid namespace of this one. */
export function trackNamespace(memberPid: number): () => readonly number[] {
  const readNamespace = (pid: number) => tryRead(() => readlinkSync(`/proc/${pid}/ns/pid`));
  const own = readNamespace(memberPid);
  // A process never changes its pid namespace, so each is looked up once.
  let namespaces = new Map<number, string | undefined>();
  return () => {
    if (own === undefined) return [];
    const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
    namespaces = new Map(pids.map((pid) => [pid, namespaces.get(pid) ?? readNamespace(pid)]));
    return pids.filter((pid) => namespaces.get(pid) === own);
  };
}

function findExceededLimit(pids: readonly number[], limits: BubblewrapLimits): ExceededLimit | undefined {
  if (pids.length === 0) return undefined;
  if (pids.length > limits.processes) return 'processes';
  return sumBy(pids, readAnonymousBytes) > limits.memoryBytes || isMemoryExhausted() ? 'memory' : undefined;
}

function readAnonymousBytes(pid: number): number {
  const status = tryRead(() => readFileSync(`/proc/${pid}/status`, 'utf8'));
  return Number(/^RssAnon:\s+(\d+) kB$/m.exec(status ?? '')?.[1] ?? 0) * 1_024;
}

/** Catches memory that belongs to no process, such as unnamed files in memory. */
function isMemoryExhausted(): boolean {
  const info = tryRead(() => readFileSync('/proc/meminfo', 'utf8')) ?? '';
  const kib = (name: string) => Number(new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(info)?.[1] ?? Number.NaN);
  return kib('MemAvailable') < kib('MemTotal') * MIN_FREE_MEMORY_SHARE;
}

/**
 * Ignores errors: a process may end while its files are read. Reads are synchronous, because /proc needs no disk, and
 * the thread pool would cost ten times as much.
 */
function tryRead(read: () => string): string | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
