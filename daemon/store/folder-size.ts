import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** Returns the files directly in a folder, and their bytes together. */
export async function sizeOfFolder(
  dir: string,
): Promise<{ readonly names: readonly string[]; readonly bytes: number }> {
  const names = await readdir(dir);
  const sizes = await Promise.all(names.map((name) => sizeOf(join(dir, name))));
  return { names, bytes: sizes.reduce((sum, size) => sum + size, 0) };
}

/** Returns 0 for a missing file, because LevelDB deletes files at any time. */
async function sizeOf(file: string): Promise<number> {
  try {
    return (await stat(file)).size;
  } catch {
    return 0;
  }
}
