import { filterInTurns, flatMapInTurns } from '#lib/turns.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { namesMarkedPath } from '#roles/text/diff/naming.ts';
import { classifyGenerated } from '#roles/text/diff/rank.ts';
import { isPathReadable, isPathSelected } from '#roles/text/patterns/selection.ts';
import { nameForkFiles } from './fork-files.ts';
import { selectMarkedPaths } from './marked-files.ts';
import { replaceExcludedOrigins } from './moved-files.ts';
import { selectNamedPaths } from './named-paths.ts';
import type { ToolContext } from './tool-context.ts';
import { unlessRefused } from './unless-refused.ts';

/** Selects the changed files that the repository's settings include in reviews, and flags the named and marked ones. */
export async function filterReviewedFiles(
  files: readonly ChangedFile[],
  toolContext: ToolContext,
): Promise<ChangedFile[]> {
  const { repository, commits, sha, forge, signal } = toolContext;
  const paths = (await toolContext.reviewedPaths?.()) ?? [];
  const ref = commits?.head ?? sha ?? toolContext.ref;
  const selected = await filterInTurns(files, ({ path }) => isPathSelected(paths, path));
  const named = await selectNamedPaths(selected, toolContext);
  const marked = await selectMarkedPaths(files, toolContext);
  const exemptions = (marked.size > 0 && (await toolContext.markExemptions?.())) || [];
  const flag = (file: ChangedFile): ChangedFile => {
    const isMarked = marked.has(file.path);
    if (isMarked ? namesMarkedPath(exemptions, file.path) : named.has(file.path)) return { ...file, isNamed: true };
    return isMarked ? { ...file, isMarked } : file;
  };
  return replaceExcludedOrigins(
    await nameForkFiles(await flatMapInTurns(selected, (file) => [flag(file)]), toolContext),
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

/** Selects the lines that are not in files that reviews skip as generated or vendored. */
export async function filterSourceLines<T extends { readonly path: string }>(
  lines: readonly T[],
  toolContext: ToolContext,
): Promise<T[]> {
  const named = await selectNamedPaths(lines, toolContext);
  const isSource = (path: string) => named.has(path) || classifyGenerated(path) === undefined;
  const verdicts = new Map<string, boolean>();
  return filterInTurns(lines, ({ path }) => verdicts.getOrInsertComputed(path, isSource));
}

/** Selects the changed files that their author may read, whichever paths are reviewed. */
export async function filterReadableFiles(
  files: readonly ChangedFile[],
  toolContext: ToolContext,
): Promise<ChangedFile[]> {
  const isReadable = await createReadableFilter(toolContext);
  return filterInTurns(files, ({ path, previousPath = path }) => isReadable(path) && isReadable(previousPath));
}
