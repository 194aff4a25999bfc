import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { HEAD_BRANCH, type StagedPull } from './staging.ts';

export const BASE_BRANCH = 'main';

/**
 * Checks out the head of a pull request as a developer has it, beside its base. The pull requests of one repository
 * share a work tree below `dir`, so that only their differences are written.
 * @returns the work tree
 */
export async function checkOut(pull: StagedPull, dir: string): Promise<string> {
  const tree = join(dir, `checkout-${pull.repoIndex}`);
  // No filter or hook of this machine's user is to run on foreign files.
  const env = { PATH: process.env.PATH, GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1' };
  const git = (...args: string[]) => promisify(execFile)('git', ['-C', tree, ...args], { env });
  await mkdir(tree, { recursive: true });
  await git('init', '--quiet', `--initial-branch=${HEAD_BRANCH}`);
  await writeFile(join(tree, '.git/objects/info/alternates'), `${join(pull.bareDir, 'objects')}\n`, { flag: 'a' });
  await git('checkout', '--quiet', '--force', '-B', HEAD_BRANCH, pull.head);
  await git('clean', '--quiet', '--force', '-dx');
  await git('branch', '--force', BASE_BRANCH, pull.base);
  return tree;
}
