import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** Returns the size of a folder's files. Git renames and deletes files meanwhile; those count as empty. */
export async function measureBytes(dir: string): Promise<number> {
  const names = await readdir(dir, { recursive: true }).catch(() => []);
  const stats = await Promise.all(names.map((name) => stat(join(dir, name)).catch(() => undefined)));
  return stats.reduce((sum, each) => sum + (each?.isFile() ? each.size : 0), 0);
}
