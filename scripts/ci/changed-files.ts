import { spawnSync } from 'node:child_process';
import { runProgram } from '../shared/run-program.ts';

/**
 * Returns the files that have changed since the history of HEAD left that of a commit, including uncommitted, untracked
 * and deleted ones. A moved file is listed under both names.
 * @throws Error if git does not know the commit, or it shares no history with HEAD
 */
export function listChangedFiles(commit: string, cwd: string): string[] {
  const args = ['merge-base', '--end-of-options', commit, 'HEAD'];
  const { status, stdout, stderr } = spawnSync('git', args, { cwd, encoding: 'utf8' });
  if (status !== 0) {
    const cause = stderr?.trim() || 'it shares no history with HEAD';
    throw new Error(`cannot compare with "${commit}" (${cause}). Name a commit, branch or tag of this clone.`);
  }
  const list = (...command: readonly string[]) => runProgram('git', command, { cwd }).split('\0').filter(Boolean);
  const tracked = list('diff', '--name-only', '--no-renames', '-z', stdout.trim(), '--');
  return [...tracked, ...list('ls-files', '--others', '--exclude-standard', '-z')];
}
