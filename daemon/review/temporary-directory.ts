import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';

export const TEMPORARY_PREFIX = 'mindmesh-review-';

/** Removes the directory when the work ends. Work that fails may have been abandoned, and may still write to it. */
export async function withTemporaryDirectory<T>(parent: string, work: (dir: string) => Promise<T>): Promise<T> {
  const dir = mkdtempSync(join(parent, TEMPORARY_PREFIX));
  const remove = () => rmSync(dir, { recursive: true, force: true, maxRetries: 5 });
  // Also removes what a killed git wrote last.
  process.once('exit', remove);
  try {
    const result = await work(dir);
    process.off('exit', remove);
    return result;
  } finally {
    remove();
  }
}
