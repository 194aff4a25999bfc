import * as z from 'zod';
import type { Diffs } from '#roles/ports/forge/diffs.ts';
import type {
  ChangedFile,
  CheckRef,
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
  IssueRef,
  Listing,
} from '#roles/ports/forge/forge.ts';
import type { ClonedTrees } from '#roles/ports/forge/trees.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { readNames } from '../shared/activity.ts';
import { findBaseBeforeMerge } from '../shared/branches/base-before-merge.ts';
import { CommitSchema } from '../shared/commit-shape.ts';
import { decodeFile, toLinkFile, UNREADABLE_FILE } from '../shared/file-content.ts';
import { ifFound, type RestParameters, splitRepository } from '../shared/rest.ts';
import { listTreePaths } from '../shared/tree-paths.ts';
import { openGiteaActivity } from './activity.ts';
import { readBaseLag } from './base-lag.ts';
import { readCheckOutput } from './check-output.ts';
import type { GiteaClient } from './client.ts';
import { GiteaDiffs } from './diffs.ts';
import { GiteaPermissions } from './permissions.ts';
import {
  BARE_COMMITS,
  type BranchPair,
  listPullCommits,
  listPulls,
  listPullsBetween,
  MAX_ITEMS,
  REPOSITORY_PATH,
  readPull,
} from './pulls.ts';
import { listPushers } from './pushers.ts';
import { listReviews, listThreads } from './reviews.ts';
import { readRewrites } from './rewrites.ts';
import {
  CommentSchema,
  IssueSchema,
  PullSchema,
  RepositorySchema,
  StatusSchema,
  toCheck,
  toComment,
  toIssue,
  toPullRequest,
  toReview,
} from './shapes.ts';

export interface GiteaForgeParts {
  readonly api: GiteaClient;
  readonly diffs: Diffs;
  readonly trees?: ClonedTrees;
  readonly runtime: Pick<Runtime, 'monotonic' | 'log'>;
}

interface InRepository {
  readonly repository: string;
}
type Associated<T> = T & { readonly association: string };

const MAX_FILE_BYTES = 2 ** 20;
/** A page has 1 000 entries by default. */
const MAX_TREE_PAGES = 100;

/** For a directory, Gitea returns a list. */
const ContentSchema = z.union([
  z.object({ type: z.string(), size: z.int(), content: z.string().nullish(), target: z.string().nullish() }),
  z.array(z.unknown()).transform(() => undefined),
]);
const TreeSchema = z.object({
  sha: z.string(),
  tree: z.array(z.object({ path: z.string(), type: z.string() })).nullable(),
  total_count: z.int(),
});
const BranchSchema = z.object({ name: z.string(), commit: z.object({ id: z.string() }) });

/** Reads from Gitea. Lists are paginated up to a limit and report whether they were truncated. */
export class GiteaForge implements Forge {
  readonly #siteUrl: string;
  readonly #api: GiteaClient;
  readonly #diffs: GiteaDiffs;
  readonly #trees: ClonedTrees | undefined;
  readonly #permissions: GiteaPermissions;

  constructor({ siteUrl }: { readonly siteUrl: string }, parts: GiteaForgeParts) {
    this.#siteUrl = siteUrl;
    this.#api = parts.api;
    this.#diffs = new GiteaDiffs(parts);
    this.#trees = parts.trees;
    this.#permissions = new GiteaPermissions(parts);
  }

  async pullRequest(ref: IssueRef, signal: AbortSignal): Promise<ForgePullRequest> {
    return this.#associate(ref, toPullRequest(ref.repository, await readPull(this.#api, ref, signal)), signal);
  }

  async changedFiles(
    ref: IssueRef & { readonly commits?: CommitRange },
    signal: AbortSignal,
  ): Promise<Listing<ChangedFile>> {
    const { repository, commits } = ref;
    if (commits !== undefined) return (await this.compare({ ...commits, repository }, signal)).files;
    const { base, head } = toPullRequest(repository, await readPull(this.#api, ref, signal));
    return (await this.compare({ repository, base: base.sha, head: head.sha }, signal)).files;
  }

  commits(ref: IssueRef, signal: AbortSignal): Promise<Listing<ForgeCommit>> {
    return listPullCommits(this.#api, ref, signal);
  }

  async history(
    { repository, branch, limit }: InRepository & { branch?: string; limit: number },
    signal: AbortSignal,
  ): Promise<readonly ForgeCommit[]> {
    const parameters = { ...splitRepository(repository), ...BARE_COMMITS, sha: branch };
    const pages = { route: `GET ${REPOSITORY_PATH}/commits`, parameters, schema: CommitSchema, limit };
    return (await this.#api.fetchAll(pages, signal)).items.slice(0, limit);
  }

  compare(range: InRepository & CommitRange, signal: AbortSignal): Promise<Comparison> {
    return this.#diffs.compare(range, signal);
  }

  /** Finds the pull request that was merged as this commit, or else the open ones whose head it is. */
  async pullRequestsOf(
    { repository, sha }: InRepository & { sha: string },
    signal: AbortSignal,
  ): Promise<Listing<ForgePullRequest>> {
    const merged = await ifFound(this.#get('/commits/{sha}/pull', { repository, sha }, PullSchema, signal));
    const open = merged ? undefined : await listPulls(this.#api, repository, { state: 'open' }, signal);
    const pulls = merged ? [merged] : (open?.items.filter(({ head }) => head.sha === sha) ?? []);
    const items = pulls.map((pull) => toPullRequest(repository, pull));
    return this.#associateAll({ repository }, { items, cut: open?.cut === true }, signal);
  }

  baseBeforeMerge(pull: ForgePullRequest, signal: AbortSignal): Promise<string | undefined> {
    return findBaseBeforeMerge(this.#api, this, pull, signal);
  }

  async openPullRequest(pair: BranchPair, signal: AbortSignal): Promise<ForgePullRequest | undefined> {
    const [pull] = await listPullsBetween(this.#api, pair, { state: 'open' }, signal);
    return pull && this.#associate(pair, toPullRequest(pair.repository, pull), signal);
  }

  async file(
    { repository, path, ref }: InRepository & { path: string; ref: string },
    signal: AbortSignal,
  ): Promise<ForgeFile | undefined> {
    // Gitea does not resolve HEAD here, but reads the default branch if there is no ref.
    const query = { repository, path, ...(ref !== 'HEAD' && { ref }) };
    const file = await ifFound(this.#get('/contents/{path}', query, ContentSchema, signal));
    if (file?.type === 'symlink') return toLinkFile(file.target ?? '');
    if (file?.type !== 'file') return undefined;
    const bytes = Buffer.from(file.content ?? '', 'base64');
    return file.size > Math.min(MAX_FILE_BYTES, bytes.length) ? UNREADABLE_FILE : decodeFile(bytes);
  }

  async paths({ repository, ref }: InRepository & { ref: string }, signal: AbortSignal): Promise<Listing<string>> {
    const cloned = await this.#trees?.tree({ repository, ref }, signal);
    if (cloned !== undefined) return listTreePaths(cloned);
    const read = (sha: string, page: number) =>
      this.#get('/git/trees/{sha}', { repository, sha, recursive: true, page }, TreeSchema, signal);
    const { sha, tree, total_count: total } = await read(ref, 1);
    let entries = tree ?? [];
    for (let page = 2; entries.length < total && page <= MAX_TREE_PAGES; page++) {
      entries = entries.concat((await read(sha, page)).tree ?? []);
    }
    return {
      items: entries.filter(({ type }) => type === 'blob').map(({ path }) => path),
      cut: entries.length < total,
    };
  }

  async issue({ repository, number }: IssueRef, signal: AbortSignal): Promise<ForgeIssue> {
    const issue = await this.#get('/issues/{number}', { repository, number }, IssueSchema, signal);
    return this.#associate({ repository }, toIssue(repository, issue), signal);
  }

  async comments({ repository, number }: IssueRef, signal: AbortSignal): Promise<Listing<ForgeComment>> {
    // This list is not paginated.
    const comments = await this.#get(
      '/issues/{number}/comments',
      { repository, number },
      z.array(CommentSchema),
      signal,
    );
    return this.#associateAll({ repository }, { items: comments.map(toComment), cut: false }, signal);
  }

  async reviewComments(ref: IssueRef, signal: AbortSignal): Promise<Listing<ForgeComment>> {
    const { items: threads, cut } = await listThreads(this.#api, ref, signal);
    const items = threads.flatMap(({ root, replies }) =>
      [root, ...replies].map((comment) => ({
        ...toComment(comment),
        reviewId: String(comment.pull_request_review_id),
        ...(comment !== root && { inReplyTo: String(root.id) }),
        path: comment.path,
        ...(comment.position > 0 && { line: comment.position }),
        ...(comment.position <= 0 && comment.original_position > 0 && { oldLine: comment.original_position }),
      })),
    );
    return this.#associateAll(ref, { items: items.sort((a, b) => Number(a.id) - Number(b.id)), cut }, signal);
  }

  async reviews(ref: IssueRef, signal: AbortSignal): Promise<Listing<ForgeReview>> {
    const items = (await listReviews(this.#api, ref, signal)).flatMap((review) => toReview(review) ?? []);
    return this.#associateAll(ref, { items, cut: false }, signal);
  }

  async checks({ repository, sha }: InRepository & { sha: string }, signal: AbortSignal): Promise<Listing<ForgeCheck>> {
    const route = `GET ${REPOSITORY_PATH}/commits/{sha}/status`;
    const parameters = { ...splitRepository(repository), sha };
    const pages = { route, parameters, schema: StatusSchema, listField: 'statuses', limit: MAX_ITEMS };
    const { items, cut } = await this.#api.fetchAll(pages, signal);
    return { items: items.map((status) => toCheck(this.#siteUrl, status)), cut };
  }

  checkOutput(check: CheckRef, signal: AbortSignal) {
    return readCheckOutput(this.#api, check, signal);
  }

  baseLag(ref: IssueRef, signal: AbortSignal) {
    return readBaseLag({ api: this.#api, diffs: this.#diffs }, ref, signal);
  }

  pushers(ref: IssueRef, signal: AbortSignal): Promise<Listing<string>> {
    return listPushers(this.#api, ref, signal);
  }

  rewrites(ref: IssueRef, signal: AbortSignal) {
    return readRewrites(this.#api, ref, signal);
  }

  permission(account: InRepository & { login: string }, signal: AbortSignal) {
    return this.#permissions.permission(account, signal);
  }

  /** The owner or the server may hide a repository that is not marked private, so anonymous access decides. */
  async isPrivate({ repository }: InRepository, signal: AbortSignal): Promise<boolean> {
    const found = await ifFound(this.#get('', { repository }, RepositorySchema, signal));
    if (found === undefined) return false;
    return found.private || !(await this.#api.isPublic(`GET ${REPOSITORY_PATH}`, splitRepository(repository), signal));
  }

  names({ repository }: { repository: string }, signal: AbortSignal) {
    return readNames(this.#api, repository, signal);
  }

  activity({ repository }: { repository: string }, signal: AbortSignal) {
    return openGiteaActivity(this.#api, this, repository, signal);
  }

  async tip(
    { repository, branch }: InRepository & { branch: string },
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const found = await ifFound(this.#get('/branches/{branch}', { repository, branch }, BranchSchema, signal));
    // The old name of a renamed branch is redirected.
    return found?.name === branch ? found.commit.id : undefined;
  }

  #get<T>(
    path: string,
    { repository, ...query }: InRepository & RestParameters,
    schema: z.ZodType<T>,
    signal: AbortSignal,
  ): Promise<T> {
    return this.#api.fetchOne(
      `GET ${REPOSITORY_PATH}${path}`,
      { ...splitRepository(repository), ...query },
      schema,
      signal,
    );
  }

  async #associate<T extends { readonly author: string }>(
    { repository }: InRepository,
    item: T,
    signal: AbortSignal,
  ): Promise<Associated<T>> {
    return { ...item, association: await this.#permissions.association({ repository, login: item.author }, signal) };
  }

  async #associateAll<T extends { readonly author: string }>(
    place: InRepository,
    listing: Listing<T>,
    signal: AbortSignal,
  ): Promise<Listing<Associated<T>>> {
    const items: Associated<T>[] = [];
    for (const item of listing.items.slice(0, MAX_ITEMS)) items.push(await this.#associate(place, item, signal));
    return { items, cut: listing.cut || listing.items.length > MAX_ITEMS };
  }
}
