// Loaded into a process of mindmesh before its own code. Appends a `Cost` to a file on SIGUSR2 and at the exit.
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

export interface Cost {
  /** Processor time of all threads, and of the programs that they ran, such as git. */
  readonly cpuMs: number;
  /** The most processor time that the main thread used without running a timer. */
  readonly turnMs: number;
  readonly peakMib: number;
}

const TICK_MS = 10;
const KERNEL_TICK_MS = 10;

const toMs = ({ user, system }: NodeJS.CpuUsage): number => (user + system) / 1_000;

function readCpuMs(): number {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  // The fields `cutime` and `cstime` of proc_pid_stat(5).
  const [user, system] = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(13, 15);
  return toMs(process.cpuUsage()) + (Number(user) + Number(system)) * KERNEL_TICK_MS;
}

function watch(file: URL): void {
  let [reportedMs, turnStartMs, turnMs] = [0, 0, 0];
  const endTurn = () => {
    const nowMs = toMs(process.threadCpuUsage());
    [turnMs, turnStartMs] = [Math.max(turnMs, nowMs - turnStartMs), nowMs];
  };
  const report = () => {
    endTurn();
    const peakMib = Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]) / 1_024;
    const totalMs = readCpuMs();
    const cost: Cost = { cpuMs: totalMs - reportedMs, turnMs, peakMib };
    [reportedMs, turnMs] = [totalMs, 0];
    // Resets the peak to the current memory.
    writeFileSync('/proc/self/clear_refs', '5');
    appendFileSync(file, `${JSON.stringify(cost)}\n`);
  };
  setInterval(endTurn, TICK_MS).unref();
  process.on('SIGUSR2', report).on('exit', report);
}

if (isMainThread) watch(new URL('costs', import.meta.url));
