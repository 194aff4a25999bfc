import { MeshError } from '#protocols/errors.ts';

/** Below the maximum length of a path in Linux (4 096). */
const MAX_PATH_CHARS = 1_024;
/**
 * Names that some file systems treat as `.git`: in any case, as the short name in Windows, or with characters that HFS
 * ignores.
 */
const DOT_GIT_ALIAS = /^(\.git|git~\d+)$/i;
const IGNORED_BY_HFS = /[\u200c-\u200f\u202a-\u202e\u206a-\u206f\ufeff]/g;
const CONTROL = /[\p{Cc}\\]/u;

/**
 * Splits a path below the root of a repository into its names.
 * @throws MeshError `path-outside`
 */
export function splitSafePath(path: string): readonly string[] {
  const refuse = (problem: string) => new MeshError('path-outside', { path: path.slice(0, 200), problem });
  if (path.length > MAX_PATH_CHARS) throw refuse(`it is longer than ${MAX_PATH_CHARS} characters`);
  if (CONTROL.test(path)) throw refuse('it contains a control character or a backslash');
  const segments = path.split('/');
  for (const segment of segments) {
    if (segment === '') throw refuse('it is absolute or has an empty segment');
    if (segment === '.' || segment === '..') throw refuse('it contains `.` or `..`');
    if (DOT_GIT_ALIAS.test(segment.replaceAll(IGNORED_BY_HFS, '').replace(/[. ]+$/, '')))
      throw refuse('it points into .git');
  }
  return segments;
}
