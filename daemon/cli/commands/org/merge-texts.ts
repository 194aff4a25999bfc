import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MeshError, messageOf } from '../../../../protocols/errors.ts';

export interface Merged {
  readonly text: string;
  readonly conflicts: number;
}

/** Shown in the file beside each version. */
const LABELS = ['yours', 'template before', 'template now'];
/** Higher exit codes are errors: https://git-scm.com/docs/git-merge-file */
const MOST_CONFLICTS = 127;

/**
 * Merges two changes of a text, as git does. Where both change the same lines, the result has both.
 * @throws MeshError `file-unusable` without git
 */
export async function mergeTexts(versions: { own: string; before: string; now: string }): Promise<Merged> {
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

function runGit(args: readonly string[]): Promise<Merged> {
  const { promise, resolve, reject } = Promise.withResolvers<Merged>();
  execFile('git', [...args], { maxBuffer: 2 ** 24 }, (error, text) => {
    // Without git, or if it was killed, there is no number.
    const conflicts = error === null ? 0 : error.code;
    if (typeof conflicts === 'number' && conflicts <= MOST_CONFLICTS) resolve({ text, conflicts });
    else {
      const problem = `git cannot merge: ${messageOf(error)}`;
      reject(new MeshError('file-unusable', { file: 'git', problem }, { fix: 'Install git.', cause: error }));
    }
  });
  return promise;
}
