import { join } from 'node:path';
import { Corruption } from './coding.ts';
import { readJournal } from './journal.ts';
import { readCurrent } from './manifest.ts';
import { CURRENT, isTableFile } from './names.ts';
import { badBlocksOf } from './table-file.ts';

export interface FileDamage {
  readonly file: string;
  readonly problem: string;
}

export const MISSING = 'it is missing';

/** Verifies all checksums of one file of a store. @throws errors that are no damage, such as a lack of rights */
export async function damageOf(dir: string, file: string): Promise<FileDamage | undefined> {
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

/** @throws the error, if it is no damage */
export function asDamage(file: string, error: unknown): FileDamage {
  if (error instanceof Corruption) return { file, problem: error.message };
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'ENOENT') return { file, problem: MISSING };
  if (code === 'EIO') return { file, problem: 'the disk cannot read it' };
  throw error;
}

export function describeDamage({ file, problem }: FileDamage): string {
  return `${file}: ${problem}`;
}

async function verifyTable(path: string): Promise<void> {
  const [first] = await badBlocksOf(path);
  if (first) throw new Corruption(`the block at byte ${first.offset} has a wrong checksum`);
}
