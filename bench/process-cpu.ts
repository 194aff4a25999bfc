import { readFileSync } from 'node:fs';

/** Clock ticks of the kernel: 10 ms on every platform that Node supports. */
const TICKS_PER_SECOND = 100;
/** Numbers of fields in proc_pid_stat(5). Each is a time in user mode, and is followed by that in the kernel. */
const UTIME = 14;
const CUTIME = 16;

/** Returns the processor time of the processes in seconds, user and system; undefined without /proc. */
export function cpuSeconds(pids: readonly number[]): number | undefined {
  try {
    return pids.map((pid) => ticksOf(pid, UTIME)).reduce((sum, ticks) => sum + ticks, 0) / TICKS_PER_SECOND;
  } catch {
    // Only Linux provides it.
    return undefined;
  }
}

/** Returns the processor time in seconds of the programs that a process has run to their end. Only on Linux. */
export function childrenSeconds(pid: number): number {
  return ticksOf(pid, CUTIME) / TICKS_PER_SECOND;
}

/** The name in field 2 may contain spaces, so fields are counted from its end. */
function ticksOf(pid: number, field: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return Number(fields[field - 3]) + Number(fields[field - 2]);
}
