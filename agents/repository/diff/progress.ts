import { computeDigest } from '#protocols/ids.ts';
import type { ReviewProgress } from '#protocols/work/review-progress.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { findSkipReason } from './changed-files.ts';

const READ = '+';
const UNREAD = '-';

export function encodeProgress(change: readonly ChangedFile[], unread: readonly ChangedFile[]): ReviewProgress {
  const { paths, digest } = listSourcePaths(change);
  const unreadPaths = new Set(unread.map(({ path }) => path));
  return { files: digest, read: paths.map((path) => (unreadPaths.has(path) ? UNREAD : READ)).join('') };
}

/**
 * Returns the paths that a partial review left unread. Undefined if that review saw other files at the same commits, as
 * after a change of the exclusions: nothing counts as read then.
 */
export function decodeUnreadPaths(
  change: readonly ChangedFile[],
  { files, read }: ReviewProgress,
): ReadonlySet<string> | undefined {
  const { paths, digest } = listSourcePaths(change);
  return digest === files ? new Set(paths.filter((_, i) => read[i] !== READ)) : undefined;
}

export function hasUnreadFiles(progress: ReviewProgress | undefined): boolean {
  return progress?.read.includes(UNREAD) === true;
}

function listSourcePaths(change: readonly ChangedFile[]) {
  const paths = change.flatMap((file) => (findSkipReason(file) === undefined ? file.path : [])).sort();
  return { paths, digest: computeDigest([JSON.stringify(paths)], 32) };
}
