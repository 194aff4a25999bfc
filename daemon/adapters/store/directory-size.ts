import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { sumBy } from '#lib/sum.ts';

/** Returns the files directly in a directory, and their total size. */
export async function measureDirectory(
  dir: string,
): Promise<{ readonly names: readonly string[]; readonly bytes: number }> {
  const names = await readdir(dir);
  const sizes = await Promise.all(names.map((name) => readFileSize(join(dir, name))));
  return { names, bytes: sumBy(sizes, (size) => size) };
}

/** Returns 0 for a missing file, because LevelDB deletes files at any time. */
async function readFileSize(file: string): Promise<number> {
  try {
    return (await stat(file)).size;
  } catch {
    return 0;
  }
}
