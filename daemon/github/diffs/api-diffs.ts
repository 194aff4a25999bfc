import * as z from 'zod';
import { hasCode, type MeshError } from '../../../protocols/errors.ts';
import type { ChangedFile, CommitRange, Comparison, Listed, NumberedThing } from '../../../roles/ports/forge.ts';
import type { GitHub } from '../client.ts';
import { CommitSchema, TreeSchema } from '../forge-shapes.ts';
import { allPages, PER_PAGE } from '../pages.ts';
import { decodeReply, placeOf, pullAt } from '../reply.ts';
import { type FileEntry, FileSchema, toChangedFile } from './file-shape.ts';

// Diffs as GitHub's API gives them, with their gaps.

export type RepositoryRange = CommitRange & { readonly repository: string };

export interface ApiComparison extends Comparison {
  readonly mergeBase: string | undefined;
}

/** GitHub lists at most this many files of a pull request, and of a comparison. */
const MAX_PULL_FILES = 3_000;
const MAX_COMPARED_FILES = 300;

const COMPARE = 'GET /repos/{owner}/{repo}/compare/{basehead}';
const PULL = 'GET /repos/{owner}/{repo}/pulls/{pull_number}';
const TREE = 'GET /repos/{owner}/{repo}/git/trees/{tree_sha}';

const ShaSchema = z.object({ sha: z.string() });
/** https://docs.github.com/rest/commits/commits#compare-two-commits */
const ComparisonSchema = z.object({
  status: z.string().optional(),
  merge_base_commit: ShaSchema.optional(),
  total_commits: z.int(),
  commits: z.array(CommitSchema),
  files: z.array(FileSchema).default([]),
});
const PullSchema = z.object({ base: ShaSchema, head: ShaSchema, changed_files: z.int().optional() });

/** @param maxCommits no further page of commits is requested after this many */
export async function readComparison(
  github: GitHub,
  { repository, base, head }: RepositoryRange,
  maxCommits: number,
  signal: AbortSignal,
): Promise<ApiComparison> {
  const query = { ...placeOf(repository), basehead: `${base}...${head}`, per_page: Math.min(PER_PAGE, maxCommits) };
  const read = async (page: number) =>
    decodeReply(ComparisonSchema, await github.request(COMPARE, { ...query, page }, signal), COMPARE);
  // Only the first page lists the files.
  const { commits, total_commits: total, files, status, merge_base_commit: mergeBase } = await read(1);
  for (let page = 2; commits.length < Math.min(total, maxCommits); page++) {
    const more = (await read(page)).commits;
    if (more.length === 0) break;
    commits.push(...more);
  }
  return {
    commits: { items: commits, cut: commits.length < total },
    files: { items: files.map(toChangedFile), cut: files.length >= MAX_COMPARED_FILES },
    mergeBase: mergeBase?.sha,
    ...((status === 'diverged' || status === 'behind') && { isParted: true }),
  };
}

export async function readPull(github: GitHub, at: NumberedThing, signal: AbortSignal) {
  return decodeReply(PullSchema, await github.request(PULL, pullAt(at), signal), PULL);
}

/** Returns the files that a pull request shows now. */
export async function readPullFiles(
  github: GitHub,
  at: NumberedThing,
  signal: AbortSignal,
): Promise<Listed<FileEntry>> {
  const pages = { route: `${PULL}/files`, parameters: pullAt(at), schema: FileSchema, limit: MAX_PULL_FILES };
  return allPages(github, pages, signal);
}

/** Returns the files that a pull request shows, if they are of these commits. Its list may lag behind it. */
export async function readPullFilesOf(
  github: GitHub,
  at: NumberedThing,
  { base, head }: CommitRange,
  signal: AbortSignal,
): Promise<Listed<ChangedFile> | undefined> {
  const isAtCommits = (pull: z.infer<typeof PullSchema>) => pull.base.sha === base && pull.head.sha === head;
  if (!isAtCommits(await readPull(github, at, signal))) return undefined;
  const items = (await ifDiffGiven(readPullFiles(github, at, signal)))?.items;
  if (items === undefined) return undefined;
  const pull = await readPull(github, at, signal);
  const total = pull.changed_files ?? Number.NaN;
  // The address of a removed file names the base.
  const isOfOtherHead = ({ status, contents_url: url }: FileEntry) =>
    status !== 'removed' && typeof url === 'string' && !url.endsWith(`ref=${head}`);
  if (!isAtCommits(pull) || items.length !== Math.min(total, MAX_PULL_FILES) || items.some(isOfOtherHead)) {
    return undefined;
  }
  return { items: items.map(toChangedFile), cut: items.length >= MAX_PULL_FILES };
}

/** True for a file without counted lines that may have only a new name or mode. */
export function mayBeUnchanged({ isOmitted, status, additions, deletions }: ChangedFile): boolean {
  return isOmitted === true && additions + deletions === 0 && status !== 'added' && status !== 'removed';
}

/** Takes `isOmitted` from the files whose content is the same in both commits. */
export async function clearUnchanged(
  github: GitHub,
  { repository, base, head }: RepositoryRange,
  files: Listed<ChangedFile>,
  signal: AbortSignal,
): Promise<Listed<ChangedFile>> {
  if (!files.items.some(mayBeUnchanged)) return files;
  const idsAt = async (sha: string) => {
    const query = { ...placeOf(repository), tree_sha: sha, recursive: '1' };
    const reply = await ifDiffGiven(github.request(TREE, query, signal));
    return new Map(reply && decodeReply(TreeSchema, reply, TREE).tree.map((each) => [each.path, each.sha]));
  };
  const [before, after] = [await idsAt(base), await idsAt(head)];
  const items = files.items.map((file) => {
    const { isOmitted: _isOmitted, ...unchanged } = file;
    const id = after.get(file.path);
    return mayBeUnchanged(file) && id !== undefined && id === before.get(file.previousPath ?? file.path)
      ? unchanged
      : file;
  });
  return { items, cut: files.cut };
}

/** True if GitHub answered, but without the diff: it does not know a commit yet, or ran out of time (422 or 5xx). */
export function isDiffWithheld(error: unknown): error is MeshError {
  if (hasCode(error, 'github-not-found') || hasCode(error, 'github-refused')) return true;
  return (
    hasCode(error, 'github-unavailable') && error.retryAt === undefined && /^5\d\d /.test(String(error.facts.problem))
  );
}

async function ifDiffGiven<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (isDiffWithheld(error)) return undefined;
    throw error;
  }
}
