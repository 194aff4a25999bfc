import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { Git } from '../git.ts';

/** In the C locale, `.` matches one byte and case folding is ASCII-only. */
export const TEXT_LOCALE = 'C.UTF-8';
export const NO_MATCH_CODE = 1;

/**
 * Returns the lines that `git grep` finds with these options. Git searches only files, so they are written to a private
 * directory.
 * @throws MeshError `git-failed`
 */
export async function filterLines<T extends { readonly text: string }>(
  lines: readonly T[],
  options: readonly string[],
  signal: AbortSignal,
): Promise<T[]> {
  if (lines.length === 0) return [];
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-grep-')).catch(failToWrite);
  try {
    await writeFile(join(dir, 'lines'), lines.map(({ text }) => `${text}\n`).join(''), { signal }).catch(failToWrite);
    const git = new Git({ home: dir, workTree: dir, gitDir: dir, protocol: 'https', env: { LC_ALL: TEXT_LOCALE } });
    const args = ['grep', '--no-index', '-a', '-h', '-n', ...options] as const;
    const { code, stdout, problem } = await git.attempt(args, { signal });
    if (code !== 0 && code !== NO_MATCH_CODE) throw patternError(problem);
    const numbers = new Set(stdout.split('\n').map((row) => Number.parseInt(row, 10)));
    return lines.filter((_, index) => numbers.has(index + 1));
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}

/** Its `what` tells it from a search that timed out, which has left its source unread. */
export function patternError(problem: string): MeshError {
  return new MeshError('git-failed', { what: 'grep -e', problem }, { fix: 'Check the search pattern.' });
}

function failToWrite(cause: unknown): never {
  const fix = 'Give this node a writable temporary directory.';
  throw new MeshError('git-failed', { what: 'grep --no-index', problem: errorMessage(cause) }, { cause, fix });
}
