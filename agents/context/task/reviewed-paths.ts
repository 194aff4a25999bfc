import type { ChangedFile } from '../../../roles/ports/forge/forge.ts';
import { isPathReadable, isPathSelected } from '../../../roles/text/patterns/selection.ts';
import { replaceExcludedOrigins } from './moved-files.ts';
import type { ToolContext } from './tool-context.ts';
import { unlessRefused } from './unless-refused.ts';

/** Selects the changed files that the repository's settings include in reviews. */
export async function filterReviewedFiles(
  files: readonly ChangedFile[],
  toolContext: ToolContext,
): Promise<ChangedFile[]> {
  const { repository, commits, sha, forge, signal } = toolContext;
  const paths = (await toolContext.reviewedPaths?.()) ?? [];
  const ref = commits?.head ?? sha ?? toolContext.ref;
  return replaceExcludedOrigins(
    files.filter(({ path }) => isPathSelected(paths, path)),
    (path) => isPathReadable(paths, path),
    (path) => unlessRefused(forge?.file({ repository, path, ref }, signal), signal),
  );
}

/**
 * Returns a predicate for files that may be read besides the change. A review may need any file, except those excluded
 * by a pattern with `!`.
 */
export async function createReadableFilter(toolContext: ToolContext): Promise<(path: string) => boolean> {
  const patterns = (await toolContext.reviewedPaths?.()) ?? [];
  return (path) => isPathReadable(patterns, path);
}

/** Selects the changed files that their author may read, whichever paths are reviewed. */
export async function filterReadableFiles(
  files: readonly ChangedFile[],
  toolContext: ToolContext,
): Promise<ChangedFile[]> {
  const isReadable = await createReadableFilter(toolContext);
  return files.filter(({ path, previousPath = path }) => isReadable(path) && isReadable(previousPath));
}
