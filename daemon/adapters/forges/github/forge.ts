import * as z from 'zod';
import { PERMISSIONS } from '#protocols/repositories/permission.ts';
import type {
  ChangedFile,
  ChangeRef,
  CheckRef,
  CompareQuery,
  Comparison,
  Forge,
  ForgeCheck,
  ForgeComment,
  ForgeCommit,
  ForgeFile,
  ForgeIssue,
  ForgePullRequest,
  ForgeReview,
  IssueRef,
  Listing,
} from '#roles/ports/forge/forge.ts';
import { readNames } from '../shared/activity.ts';
import { findBaseBeforeMerge } from '../shared/branches/base-before-merge.ts';
import { CommitSchema } from '../shared/commit-shape.ts';
import { ifFound, type RestApi, splitRepository, toIssueParameters, toPullParameters } from '../shared/rest.ts';
import { listTreePaths } from '../shared/tree-paths.ts';
import { openGitHubActivity } from './activity.ts';
import { readBaseLag } from './base-lag.ts';
import { ifChecksReadable } from './check-access.ts';
import { readCheckOutput } from './check-output.ts';
import type { GitHub, GitHubParameters } from './client.ts';
import { GitHubDiffs, type GitHubDiffsParts } from './diffs/github-diffs.ts';
import { readFile } from './file.ts';
import {
  CheckRunSchema,
  CommentSchema,
  IssueSchema,
  PullRequestSchema,
  ReviewSchema,
  StatusSchema,
  toIssue,
  toPullRequest,
  toReview,
} from './forge-shapes.ts';
import { toRestApi } from './own-login.ts';
import { fetchAllPages } from './pages.ts';
import { listPushers } from './pushers.ts';
import { readRewrites } from './rewrites.ts';

/**
 * GitHub lists at most this many commits of a pull request.
 * https://docs.github.com/rest/pulls/pulls#list-commits-on-a-pull-request
 */
const MAX_PULL_COMMITS = 250;
/** Limit of all other lists: ten requests. */
const MAX_ITEMS = 1_000;

/**
 * This older field reports `maintain` as `write` and `triage` as `read`.
 * https://docs.github.com/rest/collaborators/collaborators
 */
const PermissionSchema = z.object({ permission: z.enum(PERMISSIONS) });
const VisibilitySchema = z.object({ private: z.boolean() });
const RefSchema = z.object({ object: z.object({ sha: z.string() }) });

/** Reads from GitHub. Lists are paginated up to a limit and report whether they were truncated. */
export class GitHubForge implements Forge {
  readonly #github: GitHub;
  readonly #api: RestApi;
  readonly #diffs: GitHubDiffs;

  constructor(parts: GitHubDiffsParts) {
    this.#github = parts.github;
    this.#api = toRestApi(parts.github);
    this.#diffs = new GitHubDiffs(parts);
  }

  async pullRequest(target: IssueRef, signal: AbortSignal): Promise<ForgePullRequest> {
    return toPullRequest(
      await this.#api.fetchOne(
        'GET /repos/{owner}/{repo}/pulls/{pull_number}',
        toPullParameters(target),
        PullRequestSchema,
        signal,
      ),
    );
  }

  changedFiles(target: ChangeRef, signal: AbortSignal): Promise<Listing<ChangedFile>> {
    return this.#diffs.changedFiles(target, signal);
  }

  async commits(target: IssueRef, signal: AbortSignal): Promise<Listing<ForgeCommit>> {
    const route = 'GET /repos/{owner}/{repo}/pulls/{pull_number}/commits';
    const { items, cut } = await this.#fetchAll(route, toPullParameters(target), CommitSchema, signal);
    return { items, cut: cut || items.length >= MAX_PULL_COMMITS };
  }

  history(
    { repository, branch, limit }: { repository: string; branch?: string; limit: number },
    signal: AbortSignal,
  ): Promise<readonly ForgeCommit[]> {
    const query = { ...splitRepository(repository), sha: branch, per_page: limit };
    return this.#api.fetchOne('GET /repos/{owner}/{repo}/commits', query, z.array(CommitSchema), signal);
  }

  compare(target: CompareQuery, signal: AbortSignal): Promise<Comparison> {
    return this.#diffs.compare(target, signal);
  }

  async pullRequestsOf(
    target: { repository: string; sha: string },
    signal: AbortSignal,
  ): Promise<Listing<ForgePullRequest>> {
    const route = 'GET /repos/{owner}/{repo}/commits/{commit_sha}/pulls';
    const query = { ...splitRepository(target.repository), commit_sha: target.sha };
    const { items, cut } = await this.#fetchAll(route, query, PullRequestSchema, signal);
    return { items: items.map(toPullRequest), cut };
  }

  baseBeforeMerge(pull: ForgePullRequest, signal: AbortSignal): Promise<string | undefined> {
    return findBaseBeforeMerge(this.#api, this, pull, signal);
  }

  async openPullRequest(
    { repository, head, base }: { repository: string; head: string; base: string },
    signal: AbortSignal,
  ): Promise<ForgePullRequest | undefined> {
    const repoRef = splitRepository(repository);
    const query = { ...repoRef, head: `${repoRef.owner}:${head}`, base, state: 'open' };
    const { items } = await this.#fetchAll('GET /repos/{owner}/{repo}/pulls', query, PullRequestSchema, signal);
    return items.map(toPullRequest).find((pull) => pull.head.ref === head && pull.head.repository === repository);
  }

  file(target: { repository: string; path: string; ref: string }, signal: AbortSignal): Promise<ForgeFile | undefined> {
    return readFile(this.#github, target, signal);
  }

  async paths(target: { repository: string; ref: string }, signal: AbortSignal): Promise<Listing<string>> {
    return listTreePaths(await this.#diffs.trees.read(target.repository, target.ref, signal));
  }

  async issue(target: IssueRef, signal: AbortSignal): Promise<ForgeIssue> {
    return toIssue(
      target.repository,
      await this.#api.fetchOne(
        'GET /repos/{owner}/{repo}/issues/{issue_number}',
        toIssueParameters(target),
        IssueSchema,
        signal,
      ),
    );
  }

  comments(target: IssueRef, signal: AbortSignal): Promise<Listing<ForgeComment>> {
    return this.#fetchAll(
      'GET /repos/{owner}/{repo}/issues/{issue_number}/comments',
      toIssueParameters(target),
      CommentSchema,
      signal,
    );
  }

  reviewComments(target: IssueRef, signal: AbortSignal): Promise<Listing<ForgeComment>> {
    return this.#fetchAll(
      'GET /repos/{owner}/{repo}/pulls/{pull_number}/comments',
      toPullParameters(target),
      CommentSchema,
      signal,
    );
  }

  async reviews(target: IssueRef, signal: AbortSignal): Promise<Listing<ForgeReview>> {
    const route = 'GET /repos/{owner}/{repo}/pulls/{pull_number}/reviews';
    const { items, cut } = await this.#fetchAll(route, toPullParameters(target), ReviewSchema, signal);
    return { items: items.map(toReview).filter((review) => review !== undefined), cut };
  }

  async checks(target: { repository: string; sha: string }, signal: AbortSignal): Promise<Listing<ForgeCheck>> {
    const query = { ...splitRepository(target.repository), ref: target.sha };
    const runsRoute = 'GET /repos/{owner}/{repo}/commits/{ref}/check-runs';
    const runs = await ifChecksReadable(
      this.#fetchAll(runsRoute, query, CheckRunSchema, signal, { listField: 'check_runs' }),
    );
    const statusesRoute = 'GET /repos/{owner}/{repo}/commits/{ref}/status';
    const statuses = await this.#fetchAll(statusesRoute, query, StatusSchema, signal, { listField: 'statuses' });
    return { items: [...runs.items, ...statuses.items], cut: runs.cut || statuses.cut };
  }

  checkOutput(target: CheckRef, signal: AbortSignal) {
    return readCheckOutput(this.#github, target, signal);
  }

  baseLag(target: IssueRef, signal: AbortSignal) {
    return readBaseLag(this.#github, target, signal);
  }

  pushers(ref: IssueRef, signal: AbortSignal): Promise<Listing<string>> {
    return listPushers(this.#github, ref, signal);
  }

  rewrites(target: IssueRef, signal: AbortSignal) {
    return readRewrites(this.#github, target, signal);
  }

  names({ repository }: { repository: string }, signal: AbortSignal) {
    return readNames(this.#api, repository, signal);
  }

  activity({ repository }: { repository: string }, signal: AbortSignal) {
    return openGitHubActivity(this.#api, this, repository, signal);
  }

  async tip(target: { repository: string; branch: string }, signal: AbortSignal): Promise<string | undefined> {
    const query = { ...splitRepository(target.repository), ref: `heads/${target.branch}` };
    return (await ifFound(this.#api.fetchOne('GET /repos/{owner}/{repo}/git/ref/{ref}', query, RefSchema, signal)))
      ?.object.sha;
  }

  async isPrivate({ repository }: { repository: string }, signal: AbortSignal): Promise<boolean> {
    const query = splitRepository(repository);
    const found = await ifFound(this.#api.fetchOne('GET /repos/{owner}/{repo}', query, VisibilitySchema, signal));
    return found?.private === true;
  }

  async permission({ repository, login }: { repository: string; login: string }, signal: AbortSignal) {
    const route = 'GET /repos/{owner}/{repo}/collaborators/{username}/permission';
    const query = { ...splitRepository(repository), username: login };
    return (await ifFound(this.#api.fetchOne(route, query, PermissionSchema, signal)))?.permission;
  }

  #fetchAll<T>(
    route: string,
    parameters: GitHubParameters,
    schema: z.ZodType<T>,
    signal: AbortSignal,
    { listField }: { readonly listField?: string } = {},
  ): Promise<Listing<T>> {
    return fetchAllPages(this.#github, { route, parameters, schema, limit: MAX_ITEMS, listField }, signal);
  }
}
