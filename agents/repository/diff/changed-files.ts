import type { Incomplete, ReviewNote } from '#protocols/work/result.ts';
import type { ChangedFile, CommitRange, Listing } from '#roles/ports/forge/forge.ts';
import { classifyUnnamed } from '#roles/text/diff/rank.ts';
import type { GatedForge } from '../../context/gate/forge-methods.ts';
import { isFromFork } from '../../context/task/fork-files.ts';
import { filterReviewedFiles } from '../../context/task/reviewed-paths.ts';
import { type ToolContext, toIssueRef } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { digestPaths } from './review-scope.ts';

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

/** Whether a review skipped files that have been named since, so that it is no baseline for the next one. */
export async function hasNewlyNamedFiles(
  note: ReviewNote,
  commits: CommitRange,
  toolContext: ToolContext,
): Promise<boolean> {
  if (note.otherFiles?.skipped === 0) return false;
  const { named } = await describeOtherFiles({ ...toolContext, commits });
  return named !== undefined && named !== note.named;
}

/** Counts the files that a review does not read, and identifies the named ones; empty if the list is incomplete. */
export async function describeOtherFiles(toolContext: ToolContext): Promise<Pick<ReviewNote, 'otherFiles' | 'named'>> {
  const { forge, signal } = toolContext;
  const change = forge && (await unlessRefused(fetchChange(toolContext, forge), signal));
  if (change?.cut !== false) return {};
  const { all, reviewed } = change;
  const read = new Set(reviewed.filter((file) => findSkipReason(file) === undefined).map(({ path }) => path));
  const skipped = reviewed.filter((file) => findSkipReason(file) !== undefined).length;
  const unread = all.filter(({ path }) => !read.has(path));
  const ofFork = unread.length > 0 && (await isFromFork(toolContext)) && listFirstPaths(unread);
  const named = reviewed.filter(({ isNamed }) => isNamed).map(({ path }) => path);
  return {
    otherFiles: { excluded: all.length - reviewed.length, skipped, of: all.length, ...(ofFork && { ofFork }) },
    named: digestPaths(named.sort()),
  };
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

/** Maximum number of skipped files listed in a result. */
const MAX_SKIPPED = 20;

/** Lists generated, vendored and binary files, so that people notice if source was mistaken for one. */
export function listSkippedFiles(files: readonly ChangedFile[]): string[] {
  const paths = files.filter((file) => findSkipReason(file) !== undefined).map(({ path }) => path.slice(0, 300));
  const overflow = paths.length - MAX_SKIPPED;
  return overflow > 0 ? [...paths.slice(0, MAX_SKIPPED), `and ${overflow} more`] : paths;
}

/** Maximum number of unread files listed in a result. */
const MAX_UNREAD_PATHS = 10;

/** @param of the number of files that were to be read */
export function describeUnread(unread: readonly { readonly path: string }[], of: number): Incomplete['unread'] {
  return { files: unread.length, of, paths: listFirstPaths(unread) };
}

function listFirstPaths(files: readonly { readonly path: string }[]): string[] {
  return files.slice(0, MAX_UNREAD_PATHS).map(({ path }) => path.slice(0, 300));
}
