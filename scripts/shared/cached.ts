import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { withLock } from './with-lock.ts';

/** Outside the tree, so that checkouts share it and `git clean` does not remove it. */
export const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'mindmesh');

/**
 * Returns a directory that is filled once per set of inputs. It is either complete or absent, because it is renamed
 * into place after `fill`.
 * @param inputs everything that determines the contents
 * @returns the path of the directory
 */
export async function cached(
  kind: string,
  inputs: readonly string[],
  fill: (folder: string) => void | Promise<void>,
): Promise<string> {
  const key = createHash('sha256').update(JSON.stringify(inputs)).digest('hex').slice(0, 12);
  const name = `${kind}-${key}`;
  const folder = join(CACHE, name);
  if (existsSync(folder)) return folder;
  const make = async () => {
    if (existsSync(folder)) return;
    removeAbandoned();
    const part = `${folder}.part-${process.pid}`;
    mkdirSync(part, { recursive: true });
    await fill(part);
    publish(part, folder);
  };
  // The lock needs Linux. Elsewhere two processes may do the same work, and one result is kept.
  await (process.platform === 'linux' ? withLock(name, make) : make());
  return folder;
}

function publish(part: string, folder: string): void {
  try {
    renameSync(part, folder);
  } catch (error) {
    // The lock covers only one network namespace, so another process may have been faster.
    if (!existsSync(folder)) throw error;
    rmSync(part, { recursive: true });
  }
}

/** Removes the partial directories of killed processes. */
function removeAbandoned(): void {
  if (!existsSync(CACHE)) return;
  for (const name of readdirSync(CACHE)) {
    const pid = Number(/\.part-(\d+)$/.exec(name)?.[1]);
    if (pid > 0 && !isAlive(pid)) rmSync(join(CACHE, name), { recursive: true, force: true });
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    // The process belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Removes all but the newest directories of a kind, for kinds whose inputs change often. */
export function keepNewest(kind: string, count: number): void {
  const folders = readdirSync(CACHE).filter((name) => name.startsWith(`${kind}-`));
  const madeAt = (name: string) => statSync(join(CACHE, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const newestFirst = folders.map((name) => ({ name, at: madeAt(name) })).sort((a, b) => b.at - a.at);
  for (const { name } of newestFirst.slice(count)) rmSync(join(CACHE, name), { recursive: true, force: true });
}
