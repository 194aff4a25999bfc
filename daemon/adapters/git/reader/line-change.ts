import type { LineChange } from '#roles/ports/code/git-reader.ts';
import { type DiffLine, parseDiffLines } from '#roles/text/diff/lines.ts';
import { readTextFiles } from './blobs.ts';
import type { LocalCommit } from './git-directories.ts';

const MAX_FILE_CHARS = 2 ** 20;
const PATHS = /^--- (?:a\/(.*?)|\/dev\/null)\t?\n\+\+\+ b\/(.*?)\t?\n(?=@@ )/m;

/**
 * Takes only paths and line numbers from a patch of `git log -L`, so that every line belongs to the file that it is
 * reported for, however odd the paths are. Returns undefined without a patch, or if a file is binary or too large.
 */
export async function readLineChange(
  commit: LocalCommit,
  parent: string,
  patch: string,
  signal: AbortSignal,
): Promise<LineChange | undefined> {
  const read = async (sha: string, path: string) => {
    const text = (await readTextFiles({ git: commit.git, sha }, [path], signal)).get(path);
    return text === undefined || text.length > MAX_FILE_CHARS ? undefined : { path, text };
  };
  const [, oldPath, newPath] = PATHS.exec(patch) ?? [];
  if (newPath === undefined) return undefined;
  const before = oldPath === undefined ? undefined : await read(parent, oldPath);
  const after = await read(commit.sha, newPath);
  if (after === undefined || (oldPath !== undefined && before === undefined)) return undefined;
  return { before, after, rows: parseDiffLines(patch).flatMap(toRow) };
}

function toRow({ text: [sign], oldLine, line = oldLine }: DiffLine): LineChange['rows'] {
  return line !== undefined && (sign === '-' || sign === ' ' || sign === '+') ? [{ sign, line }] : [];
}
