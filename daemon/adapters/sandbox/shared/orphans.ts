import { readdir, readFile } from 'node:fs/promises';

/**
 * Environment variable of bubblewrap itself, not of the processes inside. Without bubblewrap, the job and everything it
 * starts have it.
 */
export const SANDBOX_MARK = 'MINDMESH_CAGE';

/** Several rounds are needed, because a killed process may have started another one just before. */
const MAX_ROUNDS = 100;

/**
 * Kills the leftover processes with this mark. Bubblewrap that loses its parent during setup waits forever without
 * starting its command, and processes of a job without bubblewrap may outlive the job.
 */
export async function killOrphans(mark: string): Promise<void> {
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const remaining = await findMarkedPids(mark);
    if (remaining.length === 0) return;
    for (const pid of remaining) killNow(pid);
  }
}

/** Returns the processes with this mark, or with one below it (`<mark>/…`). */
export async function findMarkedPids(mark: string): Promise<readonly number[]> {
  const marked: number[] = [];
  for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    // Unreadable for processes of other users and for those that have just ended.
    const environment = await readFile(`/proc/${pid}/environ`, 'utf8').catch(() => '');
    const isMark = (entry: string) => `${entry}/`.startsWith(`${SANDBOX_MARK}=${mark}/`);
    if (environment.split('\0').some(isMark)) marked.push(Number(pid));
  }
  return marked;
}

/** Returns the current child processes. */
export async function listChildPids(pid: number): Promise<readonly number[]> {
  const children = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8').catch(() => '');
  return children.split(' ').filter(Boolean).map(Number);
}

export function killNow(pid: number): void {
  signal(pid, 'SIGKILL');
}

export function terminate(pid: number): void {
  signal(pid, 'SIGTERM');
}

/** Ignores a process that has already ended or now belongs to another user (`sudo`). */
function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && /^(ESRCH|EPERM)$/.test(String(error.code)))) throw error;
  }
}
