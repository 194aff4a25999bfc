import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { sumBy } from '#lib/sum.ts';

/** Returns the total size of a directory's files. Files that git renames or deletes meanwhile count as empty. */
export async function measureBytes(dir: string): Promise<number> {
  const names = await readdir(dir, { recursive: true }).catch(() => []);
  const stats = await Promise.all(names.map((name) => stat(join(dir, name)).catch(() => undefined)));
  return sumBy(stats, (each) => (each?.isFile() ? each.size : 0));
}
