import { existsSync, mkdtempSync, readlinkSync, rmSync } from 'node:fs';
import { lstat, readdir, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { computeDigest } from '#protocols/ids.ts';

export const TEMPORARY_PREFIX = 'mindmesh-review-';

const PID_NAMESPACE = '/proc/self/ns/pid';

/** Directories in use, and those of failed work. */
const REMOVE_AT_EXIT = new Set<string>();

/** Removes the directory when the work ends. Work that fails may have been abandoned, and may still write to it. */
export async function withTemporaryDirectory<T>(parent: string, work: (dir: string) => Promise<T>): Promise<T> {
  const prefix = `${TEMPORARY_PREFIX}${identifyPidSpace()}-`;
  await removeOrphans(parent, prefix);
  const dir = mkdtempSync(join(parent, `${prefix}${process.pid}-`));
  // Also removes what a killed git wrote last.
  if (!process.listeners('exit').includes(removeAll)) process.once('exit', removeAll);
  REMOVE_AT_EXIT.add(dir);
  try {
    const result = await work(dir);
    REMOVE_AT_EXIT.delete(dir);
    return result;
  } finally {
    remove(dir);
  }
}

/** Containers and hosts can share a directory, and a pid says nothing about the processes of another. */
function identifyPidSpace(): string {
  return computeDigest([hostname(), existsSync(PID_NAMESPACE) ? readlinkSync(PID_NAMESPACE) : ''], 8);
}

/** Removes what killed commands of this user have left. */
async function removeOrphans(parent: string, prefix: string): Promise<void> {
  const names = (await readdir(parent).catch(() => [])).filter((name) => name.startsWith(prefix));
  await Promise.allSettled(
    names.map(async (name) => {
      const path = join(parent, name);
      if (!hasEnded(Number.parseInt(name.slice(prefix.length), 10))) return;
      if ((await lstat(path)).uid === process.getuid?.()) await rm(path, { recursive: true, force: true });
    }),
  );
}

function hasEnded(pid: number): boolean {
  try {
    return !process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH';
  }
}

function removeAll(): void {
  for (const dir of REMOVE_AT_EXIT) remove(dir);
}

function remove(dir: string): void {
  rmSync(dir, { recursive: true, force: true, maxRetries: 5 });
}
