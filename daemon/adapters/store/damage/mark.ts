import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '../../../node/config/write-file.ts';

/**
 * Records the damage found in a store, until it is repaired or replaced. The evidence does not last: LevelDB deletes a
 * damaged journal, and a compaction gives corrupt bytes a valid checksum.
 */
export const MARK_FILE = 'DAMAGED';

export async function readMark(dir: string): Promise<string | undefined> {
  try {
    return (await readFile(join(dir, MARK_FILE), 'utf8')).trim();
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  }
}

export function writeMark(dir: string, problem: string): Promise<void> {
  return writeFileAtomic(join(dir, MARK_FILE), `${problem}\n`);
}
