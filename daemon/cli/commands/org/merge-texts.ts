import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { errorMessage, MeshError } from '../../../../protocols/errors.ts';

export interface MergeResult {
  readonly text: string;
  readonly conflicts: number;
}

/** Labels of the conflict markers. */
const LABELS = ['yours', 'template before', 'template now'];
/** Higher exit codes are errors: https://git-scm.com/docs/git-merge-file */
const MAX_CONFLICTS = 127;

/**
 * Three-way merge with `git merge-file`. Conflicting lines stay in the result, between markers.
 * @throws MeshError `file-unusable` without git
 */
export async function mergeTexts(versions: { own: string; before: string; now: string }): Promise<MergeResult> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-merge-'));
  try {
    const files = [versions.own, versions.before, versions.now].map((text, i) => ({
      text,
      file: join(dir, String(i)),
    }));
    for (const { file, text } of files) await writeFile(file, text);
    const labels = LABELS.flatMap((label) => ['-L', label]);
    return await runGit(['merge-file', '-p', ...labels, ...files.map(({ file }) => file)]);
  } finally {
    await rm(dir, { recursive: true });
  }
}

function runGit(args: readonly string[]): Promise<MergeResult> {
  const { promise, resolve, reject } = Promise.withResolvers<MergeResult>();
  execFile('git', [...args], { maxBuffer: 2 ** 24 }, (error, text) => {
    // If git is missing or was killed, there is no numeric exit code.
    const conflicts = error === null ? 0 : error.code;
    if (typeof conflicts === 'number' && conflicts <= MAX_CONFLICTS) resolve({ text, conflicts });
    else {
      const problem = `git cannot merge: ${errorMessage(error)}`;
      reject(new MeshError('file-unusable', { file: 'git', problem }, { fix: 'Install git.', cause: error }));
    }
  });
  return promise;
}
