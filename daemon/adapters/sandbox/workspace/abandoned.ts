import { lstat, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { DAY_MS } from '#protocols/time.ts';

/**
 * Removes the matching entries of a directory that were last modified over a day ago. Nothing closes the workspace of
 * a killed process or a dead-lettered task. Never throws: what cannot be removed only takes space.
 */
export async function removeAbandoned(parent: string, names: RegExp): Promise<void> {
  const matching = (await readdir(parent).catch(() => [])).filter((name) => names.test(name));
  await Promise.allSettled(
    matching.map(async (name) => {
      const path = join(parent, name);
      if (Date.now() - (await lstat(path)).mtimeMs > DAY_MS) await rm(path, { recursive: true, force: true });
    }),
  );
}
