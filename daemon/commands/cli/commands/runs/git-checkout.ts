import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { usageError } from '../../args.ts';

/** The git checkout that a command was called in. */
export interface GitCheckout {
  /** URL of `origin`; absent if there is no such remote. */
  readonly origin?: string;
  /** Absent if no branch is checked out. */
  readonly branch?: string;
  /** Path from the root of the repository to the current directory, separated by `/`; `.` at the root. */
  readonly folder: string;
  /** `github.user` of git's configuration. */
  readonly user?: string;
}

/** Returns undefined outside of a checkout. @throws MeshError `usage` if git is not installed */
export async function inspectCheckout(cwd: string): Promise<GitCheckout | undefined> {
  const prefix = await git(cwd, 'rev-parse', '--show-prefix');
  if (prefix === undefined) return undefined;
  const [origin, branch, user] = await Promise.all([
    git(cwd, 'remote', 'get-url', 'origin'),
    git(cwd, 'symbolic-ref', '--short', 'HEAD'),
    git(cwd, 'config', 'github.user'),
  ]);
  return { folder: prefix.replace(/\/$/, '') || '.', origin: origin || undefined, branch, user: user || undefined };
}

async function git(cwd: string, ...args: string[]): Promise<string | undefined> {
  try {
    return (await promisify(execFile)('git', args, { cwd })).stdout.trim();
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') {
      throw usageError('git is not installed: pass --repository-url, --source-branch and --github-user', {
        cause: error,
      });
    }
    return undefined;
  }
}
