import * as z from 'zod';
import { ignoreError } from '#lib/ignore-error.ts';
import { hasCode, type MeshError } from '#protocols/errors.ts';
import type { ChangedFile, CommitRange, Comparison, IssueRef, Listing } from '#roles/ports/forge/forge.ts';
import { CommitSchema } from '../../shared/commit-shape.ts';
import { splitRepository, toPullParameters } from '../../shared/rest.ts';
import type { GitHub } from '../client.ts';
import { fetchOne } from '../fetch-one.ts';
import { hasResponse } from '../github-error.ts';
import { fetchAllPages, PER_PAGE } from '../pages.ts';
import { type FileEntry, FileSchema, toChangedFile } from './file-shape.ts';

// Diffs as GitHub's API returns them, including their gaps.

export type RepositoryRange = CommitRange & { readonly repository: string };

export interface ApiComparison extends Comparison {
  readonly mergeBase: string | undefined;
}

/** GitHub lists at most this many files of a pull request, and of a comparison. */
const MAX_PULL_FILES = 3_000;
const MAX_COMPARED_FILES = 300;

const COMPARE = 'GET /repos/{owner}/{repo}/compare/{basehead}';
const PULL = 'GET /repos/{owner}/{repo}/pulls/{pull_number}';

const ShaSchema = z.object({ sha: z.string() });
/** https://docs.github.com/rest/commits/commits#compare-two-commits */
const ComparisonSchema = z.object({
  status: z.string().optional(),
  merge_base_commit: ShaSchema.optional(),
  total_commits: z.int(),
  commits: z.array(CommitSchema),
  files: z.array(FileSchema).optional(),
});
const PullSchema = z.object({ base: ShaSchema, head: ShaSchema, changed_files: z.int().optional() });

/** @param maxCommits pagination stops after this many commits */
export async function readComparison(
  github: GitHub,
  { repository, base, head }: RepositoryRange,
  maxCommits: number,
  signal: AbortSignal,
): Promise<ApiComparison> {
  const query = {
    ...splitRepository(repository),
    basehead: `${base}...${head}`,
    per_page: Math.min(PER_PAGE, maxCommits),
  };
  const read = (page: number) => fetchOne(github, COMPARE, { ...query, page }, ComparisonSchema, signal);
  // Only the first page lists the files.
  const { commits, total_commits: total, files, status, merge_base_commit: mergeBase } = await read(1);
  for (let page = 2; commits.length < Math.min(total, maxCommits); page++) {
    const more = (await read(page)).commits;
    if (more.length === 0) break;
    commits.push(...more);
  }
  return {
    commits: { items: commits, cut: commits.length < total },
    files: { items: files?.map(toChangedFile) ?? [], cut: files ? files.length >= MAX_COMPARED_FILES : total > 0 },
    mergeBase: mergeBase?.sha,
    ...((status === 'diverged' || status === 'behind') && { hasDiverged: true }),
  };
}

export async function readPull(github: GitHub, ref: IssueRef, signal: AbortSignal) {
  return fetchOne(github, PULL, toPullParameters(ref), PullSchema, signal);
}

/** Returns the files that a pull request shows now. */
export async function readPullFiles(github: GitHub, ref: IssueRef, signal: AbortSignal): Promise<Listing<FileEntry>> {
  const pages = {
    route: `${PULL}/files`,
    parameters: toPullParameters(ref),
    schema: FileSchema,
    limit: MAX_PULL_FILES,
  };
  return fetchAllPages(github, pages, signal);
}

/**
 * Returns the files of a pull request if they belong to this commit range. The file list may lag behind the pull
 * request.
 */
export async function readPullFilesInRange(
  github: GitHub,
  ref: IssueRef,
  { base, head }: CommitRange,
  signal: AbortSignal,
): Promise<Listing<ChangedFile> | undefined> {
  const matchesRange = (pull: z.infer<typeof PullSchema>) => pull.base.sha === base && pull.head.sha === head;
  if (!matchesRange(await readPull(github, ref, signal))) return undefined;
  const items = (await ifDiffAvailable(readPullFiles(github, ref, signal)))?.items;
  // The comparison was withheld or truncated, so an empty list may be a diff that GitHub did not compute.
  if (items === undefined || items.length === 0) return undefined;
  const pull = await readPull(github, ref, signal);
  const total = pull.changed_files ?? Number.NaN;
  // The URL of a removed file refers to the base.
  const isFromOtherHead = ({ status, contents_url: url }: FileEntry) =>
    status !== 'removed' && typeof url === 'string' && !url.endsWith(`ref=${head}`);
  if (!matchesRange(pull) || items.length !== Math.min(total, MAX_PULL_FILES) || items.some(isFromOtherHead)) {
    return undefined;
  }
  return { items: items.map(toChangedFile), cut: items.length >= MAX_PULL_FILES };
}

/** True if GitHub responded without the diff: it does not know a commit yet, or timed out (422 or 5xx). */
export function isDiffWithheld(error: unknown): error is MeshError {
  if (hasCode(error, 'github-not-found') || hasCode(error, 'github-refused')) return true;
  return hasCode(error, 'github-unavailable') && error.retryAt === undefined && hasResponse(error);
}

export function ifDiffAvailable<T>(request: Promise<T>): Promise<T | undefined> {
  return ignoreError(request, isDiffWithheld);
}
