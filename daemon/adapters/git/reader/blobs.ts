import { sumBy } from '#lib/sum.ts';
import { MeshError } from '#protocols/errors.ts';
import { decodeText } from '#protocols/settings/text.ts';
import type { FileTree } from '#roles/ports/code/workspace.ts';
import type { Git } from '../git.ts';
import { listCommitFiles, type TreeFile } from '../shallow-clone.ts';
import type { LocalCommit } from './git-directories.ts';

export const MAX_TEXT_FILE_BYTES = 8 * 2 ** 20;
/** Limits of one call. The paths are arguments of a process. */
const MAX_TOTAL_BYTES = 32 * 2 ** 20;
const MAX_PATHS = 500;
/** Git calls a file binary if it has a NUL this early. */
const BINARY_PROBE_BYTES = 8_000;
const MAX_HEADER_BYTES = 100;

/** Returns the text files among `paths` that fit the limits. @throws MeshError `git-failed` */
export async function readTextFiles(
  { git, sha, files: listed }: LocalCommit,
  paths: readonly string[],
  signal: AbortSignal,
  decode = decodeUtf8,
): Promise<ReadonlyMap<string, string>> {
  const wanted = new Set([...new Set(paths)].slice(0, MAX_PATHS));
  if (wanted.size === 0) return new Map();
  const found = listed?.filter(({ path }) => wanted.has(path)) ?? (await listCommitFiles(sha, git, [...wanted]));
  const byPath = new Map(found.map((file) => [file.path, file]));
  let remaining = MAX_TOTAL_BYTES;
  const files = [...wanted].flatMap((path) => {
    const file = byPath.get(path);
    if (file === undefined || file.bytes > Math.min(MAX_TEXT_FILE_BYTES, remaining)) return [];
    remaining -= file.bytes;
    return [file];
  });
  const texts = new Map<string, string>();
  for (const [path, blob] of await readBlobs(git, files, signal)) {
    const text = decode(blob);
    if (text !== undefined) texts.set(path, text);
  }
  return texts;
}

/** Presents the files of a commit to a rule that reads some of them. @param prefix of their paths, with a final slash */
export function toFileTree(git: Git, files: readonly TreeFile[], prefix = ''): FileTree {
  const byPath = new Map(files.map((file) => [prefix + file.path, { ...file, path: prefix + file.path }]));
  const read = async (paths: readonly string[]) => {
    const wanted = paths.flatMap((path) => byPath.get(path) ?? []).filter(({ bytes }) => bytes <= MAX_TEXT_FILE_BYTES);
    const blobs = wanted.length === 0 ? [] : await readBlobs(git, wanted);
    return new Map([...blobs].map(([path, blob]) => [path, decodeText(blob)]));
  };
  return { paths: [...byPath.keys()], read };
}

function decodeUtf8(blob: Buffer): string | undefined {
  return blob.subarray(0, BINARY_PROBE_BYTES).includes(0) ? undefined : String(blob);
}

/** Returns contents by path, read by one process. @throws MeshError `git-failed` */
export async function readBlobs(
  git: Git,
  files: readonly TreeFile[],
  signal?: AbortSignal,
): Promise<ReadonlyMap<string, Buffer>> {
  const input = files.map(({ hash }) => `${hash}\n`).join('');
  const maxBytes = sumBy(files, ({ bytes }) => bytes + MAX_HEADER_BYTES);
  const { output, problem } = await git.read(['cat-file', '--batch'], maxBytes, { input, signal });
  const blobs = new Map<string, Buffer>();
  let at = 0;
  for (const { path, hash, bytes } of files) {
    const header = `${hash} blob ${bytes}\n`;
    const start = at + header.length;
    if (output.toString('latin1', at, start) !== header || output.length <= start + bytes)
      throw new MeshError('git-failed', { what: 'cat-file', problem: `${hash} cannot be read: ${problem}` });
    blobs.set(path, output.subarray(start, start + bytes));
    at = start + bytes + 1;
  }
  return blobs;
}
