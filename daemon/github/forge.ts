import * as z from 'zod';
import { PERMISSIONS } from '../../protocols/permission.ts';
import type {
  ChangedFile,
  CommitRange,
  Comparison,
  Forge,
  ForgeCheck,
  ForgeComment,
  ForgeCommit,
  ForgeFile,
  ForgeIssue,
  ForgePullRequest,
  ForgeReview,
  Listed,
  NumberedThing,
} from '../../roles/ports/forge.ts';
import type { GitHub, GitHubParameters } from './client.ts';
import { GitHubDiffs, type GitHubDiffsParts } from './diffs/github-diffs.ts';
import {
  CheckRunSchema,
  CommentSchema,
  CommitSchema,
  IssueSchema,
  PullRequestSchema,
  ReviewSchema,
  StatusSchema,
  TreeSchema,
  toIssue,
  toPullRequest,
  toReview,
} from './forge-shapes.ts';
import { allPages } from './pages.ts';
import { decodeReply, ifFound, issueAt, placeOf, pullAt } from './reply.ts';

/**
 * GitHub lists at most this many commits of a pull request.
 * https://docs.github.com/rest/pulls/pulls#list-commits-on-a-pull-request
 */
const MAX_PULL_COMMITS = 250;
/** Limit of all other lists: ten requests. */
const MAX_ITEMS = 1_000;

const ContentSchema = z.object({ type: z.string(), encoding: z.string().optional(), content: z.string().optional() });
/**
 * This older field reports `maintain` as `write` and `triage` as `read`.
 * https://docs.github.com/rest/collaborators/collaborators
 */
const PermissionSchema = z.object({ permission: z.enum(PERMISSIONS) });
const RefSchema = z.object({ object: z.object({ sha: z.string() }) });

/** Reads from GitHub. Lists are fetched page by page up to a limit and say whether they were cut. */
export class GitHubForge implements Forge {
  readonly #github: GitHub;
  readonly #diffs: GitHubDiffs;

  constructor(parts: GitHubDiffsParts) {
    this.#github = parts.github;
    this.#diffs = new GitHubDiffs(parts);
  }

  async pullRequest(at: NumberedThing, signal: AbortSignal): Promise<ForgePullRequest> {
    return toPullRequest(
      await this.#one('GET /repos/{owner}/{repo}/pulls/{pull_number}', pullAt(at), PullRequestSchema, signal),
    );
  }

  changedFiles(
    at: NumberedThing & { readonly commits?: CommitRange },
    signal: AbortSignal,
  ): Promise<Listed<ChangedFile>> {
    return this.#diffs.changedFiles(at, signal);
  }

  async commits(at: NumberedThing, signal: AbortSignal): Promise<Listed<ForgeCommit>> {
    const route = 'GET /repos/{owner}/{repo}/pulls/{pull_number}/commits';
    const { items, cut } = await this.#all(route, pullAt(at), CommitSchema, signal);
    return { items, cut: cut || items.length >= MAX_PULL_COMMITS };
  }

  compare(at: { repository: string; base: string; head: string }, signal: AbortSignal): Promise<Comparison> {
    return this.#diffs.compare(at, signal);
  }

  async pullRequestsOf(
    at: { repository: string; sha: string },
    signal: AbortSignal,
  ): Promise<Listed<ForgePullRequest>> {
    const route = 'GET /repos/{owner}/{repo}/commits/{commit_sha}/pulls';
    const query = { ...placeOf(at.repository), commit_sha: at.sha };
    const { items, cut } = await this.#all(route, query, PullRequestSchema, signal);
    return { items: items.map(toPullRequest), cut };
  }

  async openPullRequest(
    { repository, head, base }: { repository: string; head: string; base: string },
    signal: AbortSignal,
  ): Promise<ForgePullRequest | undefined> {
    const place = placeOf(repository);
    const query = { ...place, head: `${place.owner}:${head}`, base, state: 'open' };
    const { items } = await this.#all('GET /repos/{owner}/{repo}/pulls', query, PullRequestSchema, signal);
    return items.map(toPullRequest).find((pull) => pull.head.ref === head && pull.head.repository === repository);
  }

  async file(
    at: { repository: string; path: string; ref: string },
    signal: AbortSignal,
  ): Promise<ForgeFile | undefined> {
    const route = 'GET /repos/{owner}/{repo}/contents/{path}';
    const query = { ...placeOf(at.repository), path: at.path, ref: at.ref };
    // For a folder, GitHub returns a list.
    const schema = z.union([ContentSchema, z.array(z.unknown()).transform(() => undefined)]);
    const found = await ifFound(this.#one(route, query, schema, signal));
    if (found === undefined || found.type !== 'file') return undefined;
    const text = found.encoding === 'base64' ? Buffer.from(found.content ?? '', 'base64').toString('utf8') : undefined;
    return text === undefined || text.includes('\0') ? { text: '', cut: true } : { text, cut: false };
  }

  async paths(at: { repository: string; ref: string }, signal: AbortSignal): Promise<Listed<string>> {
    const query = { ...placeOf(at.repository), tree_sha: at.ref, recursive: '1' };
    const { tree, truncated } = await this.#one(
      'GET /repos/{owner}/{repo}/git/trees/{tree_sha}',
      query,
      TreeSchema,
      signal,
    );
    return { items: tree.filter(({ type }) => type === 'blob').map(({ path }) => path), cut: truncated };
  }

  async issue(at: NumberedThing, signal: AbortSignal): Promise<ForgeIssue> {
    return toIssue(
      at.repository,
      await this.#one('GET /repos/{owner}/{repo}/issues/{issue_number}', issueAt(at), IssueSchema, signal),
    );
  }

  comments(at: NumberedThing, signal: AbortSignal): Promise<Listed<ForgeComment>> {
    return this.#all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', issueAt(at), CommentSchema, signal);
  }

  reviewComments(at: NumberedThing, signal: AbortSignal): Promise<Listed<ForgeComment>> {
    return this.#all('GET /repos/{owner}/{repo}/pulls/{pull_number}/comments', pullAt(at), CommentSchema, signal);
  }

  async reviews(at: NumberedThing, signal: AbortSignal): Promise<Listed<ForgeReview>> {
    const route = 'GET /repos/{owner}/{repo}/pulls/{pull_number}/reviews';
    const { items, cut } = await this.#all(route, pullAt(at), ReviewSchema, signal);
    return { items: items.map(toReview).filter((review) => review !== undefined), cut };
  }

  async checks(at: { repository: string; sha: string }, signal: AbortSignal): Promise<Listed<ForgeCheck>> {
    const query = { ...placeOf(at.repository), ref: at.sha };
    const runsAt = 'GET /repos/{owner}/{repo}/commits/{ref}/check-runs';
    const runs = await this.#all(runsAt, query, CheckRunSchema, signal, { at: 'check_runs' });
    const statusesAt = 'GET /repos/{owner}/{repo}/commits/{ref}/status';
    const statuses = await this.#all(statusesAt, query, StatusSchema, signal, { at: 'statuses' });
    return { items: [...runs.items, ...statuses.items], cut: runs.cut || statuses.cut };
  }

  async tip(at: { repository: string; branch: string }, signal: AbortSignal): Promise<string | undefined> {
    const query = { ...placeOf(at.repository), ref: `heads/${at.branch}` };
    return (await ifFound(this.#one('GET /repos/{owner}/{repo}/git/ref/{ref}', query, RefSchema, signal)))?.object.sha;
  }

  async permission({ repository, login }: { repository: string; login: string }, signal: AbortSignal) {
    const route = 'GET /repos/{owner}/{repo}/collaborators/{username}/permission';
    const asked = { ...placeOf(repository), username: login };
    return (await ifFound(this.#one(route, asked, PermissionSchema, signal)))?.permission;
  }

  async #one<T>(route: string, parameters: GitHubParameters, schema: z.ZodType<T>, signal: AbortSignal): Promise<T> {
    return decodeReply(schema, await this.#github.request(route, parameters, signal), route);
  }

  #all<T>(
    route: string,
    parameters: GitHubParameters,
    schema: z.ZodType<T>,
    signal: AbortSignal,
    { at }: { readonly at?: string } = {},
  ): Promise<Listed<T>> {
    return allPages(
      this.#github,
      { route, parameters, schema, limit: MAX_ITEMS, ...(at !== undefined && { at }) },
      signal,
    );
  }
}
