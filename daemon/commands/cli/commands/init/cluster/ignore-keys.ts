import { join } from 'node:path';
import { isDirectory } from '../../../../../node/config/definition-files.ts';
import { REAL_FILE_SYSTEM } from '../../../../../node/config/files.ts';
import { createFileAtomic, writeFileAtomic } from '../../../../../node/config/write-file.ts';

/** Makes git ignore a `keys/` that the user has created, without changing a file that is committed. */
export async function ignoreExistingKeys(dir: string): Promise<void> {
  if (isDirectory(join(dir, 'keys'))) await createFileAtomic(join(dir, 'keys/.gitignore'), '*\n');
}

/** Adds a rule that is committed with the values, so that a clone has it before its first key. Returns whether it is new. */
export async function ignoreKeysInClones(dir: string): Promise<boolean> {
  const file = join(dir, '.gitignore');
  // Latin-1 keeps every byte of the other rules.
  const rules = Buffer.from((await REAL_FILE_SYSTEM.read(file)) ?? []).toString('latin1');
  if (/^\/?keys\/?$/m.test(rules)) return false;
  await writeFileAtomic(file, Buffer.from(`${rules.replace(/[^\n]$/, '$&\n')}/keys/\n`, 'latin1'), { mode: 0o644 });
  return true;
}
