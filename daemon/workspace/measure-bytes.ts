import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** Returns the total size of a directory's files. Files that git renames or deletes meanwhile count as empty. */
export async function measureBytes(dir: string): Promise<number> {
  const names = await readdir(dir, { recursive: true }).catch(() => []);
  const stats = await Promise.all(names.map((name) => stat(join(dir, name)).catch(() => undefined)));
  return stats.reduce((sum, each) => sum + (each?.isFile() ? each.size : 0), 0);
}
