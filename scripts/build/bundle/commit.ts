import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { COMMIT_FILE } from '../../../protocols/build.ts';
import { isModified, readGit } from './git.js';

const ROOT = resolve(import.meta.dirname, '../../..');
/** Fixed, because git's own abbreviation differs between clones. */
const DIGITS = 7;

/** Returns the commit of a checkout, with `-dirty` if it was modified. Undefined without git. */
export function findCommit(root: string = ROOT): string | undefined {
  const head = readGit(root, 'rev-parse', 'HEAD')?.slice(0, DIGITS);
  return head !== undefined && isModified(root) ? `${head}-dirty` : head;
}

/** The commit is not part of the code, so that commits with the same sources share a bundle and its code cache. */
export function writeCommit(bundleFolder: string, commit: string): void {
  writeFileSync(join(bundleFolder, COMMIT_FILE), `${commit}\n`);
}
