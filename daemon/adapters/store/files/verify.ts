import { join } from 'node:path';
import { CorruptionError } from './coding.ts';
import { readJournal } from './journal.ts';
import { readCurrent } from './manifest.ts';
import { CURRENT, isTableFile } from './names.ts';
import { findBadBlocks } from './table-file.ts';

export interface FileDamage {
  readonly file: string;
  readonly problem: string;
}

export const FILE_MISSING = 'the file is missing';

/**
 * Verifies all checksums of one file of a store.
 * @throws errors that do not indicate damage, such as missing permissions
 */
export async function verifyFile(dir: string, file: string): Promise<FileDamage | undefined> {
  const path = join(dir, file);
  try {
    if (file === CURRENT) await readCurrent(path);
    else if (isTableFile(file)) await verifyTable(path);
    else await readJournal(path);
    return undefined;
  } catch (error) {
    return asDamage(file, error);
  }
}

/** @throws the error, if it does not indicate damage */
export function asDamage(file: string, error: unknown): FileDamage {
  if (error instanceof CorruptionError) return { file, problem: error.message };
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'ENOENT') return { file, problem: FILE_MISSING };
  if (code === 'EIO') return { file, problem: 'I/O error while reading the file' };
  throw error;
}

export function describeDamage({ file, problem }: FileDamage): string {
  return `${file}: ${problem}`;
}

async function verifyTable(path: string): Promise<void> {
  const [first] = await findBadBlocks(path);
  if (first) throw new CorruptionError(`the block at byte ${first.offset} has a wrong checksum`);
}
