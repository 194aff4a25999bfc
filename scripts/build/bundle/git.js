// Plain JavaScript, because scripts/launch/ uses it on the system's Node.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { SOURCES } from './sources.js';

/**
 * Returns the output of a git command in mindmesh's own clone, or undefined if it fails or there is no clone.
 * @param {string} root
 * @param {string[]} args
 */
export function readGit(root, ...args) {
  // An archive may have been unpacked inside another repository.
  if (!existsSync(join(root, '.git'))) return undefined;
  // In a git hook, these variables describe the repository that is being committed to.
  const env = { ...process.env, GIT_DIR: undefined, GIT_INDEX_FILE: undefined, GIT_WORK_TREE: undefined };
  // Builds under sudo run in a clone of another user, whose index must not become root's.
  const options = ['-c', `safe.directory=${root}`, '--no-optional-locks'];
  const { status, stdout } = spawnSync('git', [...options, ...args], { cwd: root, env, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

/**
 * Whether a tracked file differs from the commit, or the sources have a new one. Other new files, such as build output,
 * do not count.
 * @param {string} root
 */
export function isModified(root) {
  const changed = readGit(root, 'status', '--porcelain', '--untracked-files=no');
  return changed !== '' || readGit(root, 'ls-files', '--others', '--exclude-standard', '--', ...SOURCES) !== '';
}
