import type { ReviewNote } from '../../../protocols/work/result.ts';
import type { ChangedFile, Forge, Listing } from '../../../roles/ports/forge/forge.ts';
import { classifyGenerated } from '../../../roles/text/diff/rank.ts';
import { filterReviewedFiles } from '../../context/task/reviewed-paths.ts';
import { type ToolContext, toIssueRef } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';

/** Returns the changed files without those that the repository's settings exclude from review. */
export async function fetchChangedFiles(toolContext: ToolContext, forge: Forge): Promise<Listing<ChangedFile>> {
  const { items, cut } = await listFiles(toolContext, forge);
  return { items: await filterReviewedFiles(items, toolContext), cut };
}

/** Counts the changed files that no review reads; undefined if the change cannot be listed in full. */
export async function countOtherFiles(toolContext: ToolContext): Promise<ReviewNote['otherFiles']> {
  const { forge, signal } = toolContext;
  const all = forge && (await unlessRefused(listFiles(toolContext, forge), signal));
  const reviewed = all?.cut === false && (await unlessRefused(filterReviewedFiles(all.items, toolContext), signal));
  if (all === undefined || !reviewed) return undefined;
  const skipped = reviewed.filter((file) => findSkipReason(file) !== undefined).length;
  return { excluded: all.items.length - reviewed.length, skipped, of: all.items.length };
}

async function listFiles(toolContext: ToolContext, forge: Forge): Promise<Listing<ChangedFile>> {
  const issueRef = toIssueRef(toolContext);
  const { repository, sha, commits, signal } = toolContext;
  if (issueRef !== undefined && toolContext.isPullRequest) return forge.changedFiles({ ...issueRef, commits }, signal);
  if (sha === undefined) return { items: [], cut: false };
  const base = toolContext.base ?? `${sha}~1`;
  const { files } = await forge.compare({ repository, base, head: sha, needsModes: true }, signal);
  return files;
}

/** Returns why a file needs no reading; undefined if a complete review includes it. */
export function findSkipReason({ path, isBinary }: ChangedFile): string | undefined {
  return classifyGenerated(path) ?? (isBinary ? 'binary' : undefined);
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
