import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { COMMIT_FILE } from '../../protocols/build.ts';
import { SOURCES } from './sources.ts';

const ROOT = resolve(import.meta.dirname, '../..');
/** Fixed, because git's own abbreviation differs between clones. */
const DIGITS = 7;

/**
 * Returns the commit of a checkout, with `-dirty` if a tracked file differs from it or the sources have a new one.
 * Other new files, such as build output, do not count. Undefined without git.
 */
export function findCommit(root: string = ROOT): string | undefined {
  // An archive may have been unpacked inside another repository.
  if (!existsSync(join(root, '.git'))) return undefined;
  // In a git hook, these variables describe the repository that is being committed to.
  const env = { ...process.env, GIT_DIR: undefined, GIT_INDEX_FILE: undefined, GIT_WORK_TREE: undefined };
  const git = (...args: string[]): string | undefined => {
    // Builds under sudo run in a clone of another user, whose index must not become root's.
    const options = ['-c', `safe.directory=${root}`, '--no-optional-locks'];
    const { status, stdout } = spawnSync('git', [...options, ...args], { cwd: root, env, encoding: 'utf8' });
    return status === 0 ? stdout : undefined;
  };
  const head = git('rev-parse', 'HEAD')?.slice(0, DIGITS);
  if (head === undefined) return undefined;
  const changed = git('status', '--porcelain', '--untracked-files=no');
  const added = git('ls-files', '--others', '--exclude-standard', '--', ...SOURCES);
  return changed === '' && added === '' ? head : `${head}-dirty`;
}

/** The commit is not part of the code, so that commits with the same sources share a bundle and its code cache. */
export function writeCommit(bundleFolder: string, commit: string): void {
  writeFileSync(join(bundleFolder, COMMIT_FILE), `${commit}\n`);
}
