import * as z from 'zod';
import { omitUndefined } from '#lib/omit-undefined.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { hasBinaryName } from '../../shared/changed-files.ts';

/** Git's id of the empty file. */
const EMPTY_BLOB = 'e69de29bb2d1d6434b8b29ae775ad8c2e48c5391';

/** https://docs.github.com/rest/pulls/pulls#list-pull-requests-files */
export const FileSchema = z.object({
  filename: z.string(),
  status: z.string(),
  sha: z.string().nullish(),
  additions: z.int(),
  deletions: z.int(),
  patch: z.string().optional(),
  previous_filename: z.string().optional(),
  contents_url: z.string().nullish(),
});
export type FileEntry = z.infer<typeof FileSchema>;

/**
 * GitHub returns no patch and no line counts for binary, very large and merely renamed files. Unless its name or blob
 * id shows which of these it is, such a file counts as omitted.
 */
export function toChangedFile(entry: FileEntry): ChangedFile {
  const { filename: path, additions, deletions, patch, previous_filename: previousPath } = entry;
  const status = toFileStatus(entry.status);
  const blobId = status === 'removed' ? undefined : (entry.sha ?? undefined);
  const file = { path, status, additions, deletions, ...omitUndefined({ previousPath, blobId }) };
  if (patch) return isCompletePatch(patch, entry) ? { ...file, patch } : { ...file, isOmitted: true };
  if (additions + deletions > 0) return { ...file, isOmitted: true };
  if (entry.sha === EMPTY_BLOB && (status === 'added' || status === 'removed')) return file;
  return hasBinaryName(file) ? { ...file, isBinary: true } : { ...file, isOmitted: true };
}

function isCompletePatch(patch: string, { additions, deletions }: FileEntry): boolean {
  const lines = patch.split('\n');
  const count = (sign: string) => lines.filter((line) => line.startsWith(sign)).length;
  return count('+') >= additions && count('-') >= deletions;
}

function toFileStatus(status: string): ChangedFile['status'] {
  const isKnown = status === 'added' || status === 'removed' || status === 'modified' || status === 'renamed';
  return isKnown ? status : 'other';
}
