import { readdir, readFile, readlink } from 'node:fs/promises';
import { sumBy } from '../../lib/sum.ts';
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
  find: () => Promise<readonly number[]>,
  limits: BubblewrapLimits,
  onExceeded: (exceeded: ExceededLimit) => void,
): () => void {
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  const check = async () => {
    const exceeded = await findExceededLimit(await find(), limits);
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

/** Returns all processes in the pid namespace of this one. */
export async function listNamespacePids(memberPid: number): Promise<readonly number[]> {
  const namespaceId = await orUndefined(readlink(`/proc/${memberPid}/ns/pid`));
  const pids: number[] = [];
  if (namespaceId === undefined) return pids;
  const all = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
  for (const pid of all)
    if ((await orUndefined(readlink(`/proc/${pid}/ns/pid`))) === namespaceId) pids.push(Number(pid));
  return pids;
}

async function findExceededLimit(
  pids: readonly number[],
  limits: BubblewrapLimits,
): Promise<ExceededLimit | undefined> {
  if (pids.length === 0) return undefined;
  if (pids.length > limits.processes) return 'processes';
  const bytes = await Promise.all(pids.map(readAnonymousBytes));
  if (sumBy(bytes, (each) => each) > limits.memoryBytes) return 'memory';
  return (await isMemoryExhausted()) ? 'memory' : undefined;
}

async function readAnonymousBytes(pid: number): Promise<number> {
  const status = await orUndefined(readFile(`/proc/${pid}/status`, 'utf8'));
  return Number(/^RssAnon:\s+(\d+) kB$/m.exec(status ?? '')?.[1] ?? 0) * 1_024;
}

/** Catches memory that belongs to no process, such as unnamed files in memory. */
async function isMemoryExhausted(): Promise<boolean> {
  const info = (await orUndefined(readFile('/proc/meminfo', 'utf8'))) ?? '';
  const kib = (name: string) => Number(new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(info)?.[1] ?? Number.NaN);
  return kib('MemAvailable') < kib('MemTotal') * MIN_FREE_MEMORY_SHARE;
}

/** Ignores errors: a process may end while its files are read. */
async function orUndefined<T>(promise: Promise<T>): Promise<T | undefined> {
  try {
    return await promise;
  } catch {
    return undefined;
  }
}
