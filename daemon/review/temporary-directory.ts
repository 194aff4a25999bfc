import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';

export const TEMPORARY_PREFIX = 'mindmesh-review-';

/** Directories in use, and those of failed work. */
const REMOVE_AT_EXIT = new Set<string>();

/** Removes the directory when the work ends. Work that fails may have been abandoned, and may still write to it. */
export async function withTemporaryDirectory<T>(parent: string, work: (dir: string) => Promise<T>): Promise<T> {
  const dir = mkdtempSync(join(parent, TEMPORARY_PREFIX));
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

function removeAll(): void {
  for (const dir of REMOVE_AT_EXIT) remove(dir);
}

function remove(dir: string): void {
  rmSync(dir, { recursive: true, force: true, maxRetries: 5 });
}
