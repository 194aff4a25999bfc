import type { Incomplete } from '#protocols/work/result.ts';
import type { ChangedFile, Listing } from '#roles/ports/forge/forge.ts';
import { classifyUnnamed } from '#roles/text/diff/rank.ts';
import type { GatedForge } from '../../context/gate/forge-methods.ts';
import { filterReviewedFiles } from '../../context/task/reviewed-paths.ts';
import { type ToolContext, toIssueRef } from '../../context/task/tool-context.ts';

/** Returns the changed files without those that the repository's settings exclude from review. */
export async function fetchChangedFiles(toolContext: ToolContext, forge: GatedForge): Promise<Listing<ChangedFile>> {
  const { reviewed, cut } = await fetchChange(toolContext, forge);
  return { items: reviewed, cut };
}

/** Returns all changed files, which no model may get, beside those that are reviewed. */
export async function fetchChange(toolContext: ToolContext, forge: GatedForge) {
  const list = async (named?: readonly string[]) => {
    const { items, cut } = await listFiles(toolContext, forge, named);
    return { all: items, reviewed: await filterReviewedFiles(items, toolContext), cut };
  };
  const files = await list();
  const omitted = files.reviewed.filter(({ isNamed, isOmitted }) => isNamed && isOmitted).map(({ path }) => path);
  return omitted.length === 0 ? files : list(omitted);
}

async function listFiles(
  toolContext: ToolContext,
  forge: GatedForge,
  named?: readonly string[],
): Promise<Listing<ChangedFile>> {
  const issueRef = toIssueRef(toolContext);
  const { repository, sha, commits, signal } = toolContext;
  if (issueRef !== undefined && toolContext.isPullRequest)
    return forge.changedFiles({ ...issueRef, commits, named }, signal);
  if (sha === undefined) return { items: [], cut: false };
  const base = toolContext.base ?? `${sha}~1`;
  const { files } = await forge.compare({ repository, base, head: sha, needsModes: true }, signal);
  return files;
}

/** Returns why a file needs no reading; undefined if a complete review includes it. */
export function findSkipReason(file: ChangedFile): string | undefined {
  return classifyUnnamed(file) ?? (file.isBinary ? 'binary' : undefined);
}

/** Whether a file has changed lines for which the forge returned no patch. */
export function lacksPatch({ patch, isOmitted, additions, deletions }: ChangedFile): boolean {
  return patch === undefined && (isOmitted === true || additions + deletions > 0);
}

export const MAX_PATH_CHARS = 300;

/** Maximum number of skipped, masked or accepted files that a result names. */
export const MAX_NAMED_FILES = 20;

/** Lists generated, vendored and binary files, so that people notice if source was mistaken for one. */
export function listSkippedFiles(files: readonly ChangedFile[]): string[] {
  return listPaths(files.filter((file) => findSkipReason(file) !== undefined));
}

/** Returns one caveat for each file, because long caveats are truncated. */
export function listFileNotes(label: string, files: readonly { readonly path: string }[]): string[] {
  return listPaths(files).map((path, index) => (index < MAX_NAMED_FILES ? `${label}: ${path}` : `${label}: … ${path}`));
}

function listPaths(files: readonly { readonly path: string }[]): string[] {
  const paths = files.slice(0, MAX_NAMED_FILES).map(({ path }) => path.slice(0, MAX_PATH_CHARS));
  return files.length > paths.length ? [...paths, `and ${files.length - paths.length} more`] : paths;
}

/** Maximum number of unread files listed in a result. */
const MAX_UNREAD_PATHS = 10;

/** @param of the number of files that were to be read */
export function describeUnread(unread: readonly { readonly path: string }[], of: number): Incomplete['unread'] {
  return { files: unread.length, of, paths: listFirstPaths(unread) };
}

export function listFirstPaths(files: readonly { readonly path: string }[]): string[] {
  return files.slice(0, MAX_UNREAD_PATHS).map(({ path }) => path.slice(0, MAX_PATH_CHARS));
}
