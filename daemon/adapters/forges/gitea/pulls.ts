import * as z from 'zod';
import type { ForgeCommit, IssueRef, Listing } from '#roles/ports/forge/forge.ts';
import { CommitSchema } from '../shared/commit-shape.ts';
import { ifFound, type RestApi, type RestParameters, splitRepository, toPullParameters } from '../shared/rest.ts';
import { type GiteaPull, isFromFork, PullSchema } from './shapes.ts';

export const REPOSITORY_PATH = '/repos/{owner}/{repo}';
export const PULL_PATH = `${REPOSITORY_PATH}/pulls/{pull_number}`;
/** Maximum length of a list. */
export const MAX_ITEMS = 1_000;
/** Otherwise Gitea runs git several times for each commit that it lists. */
export const BARE_COMMITS = { stat: false, verification: false, files: false };

export interface BranchPair {
  readonly repository: string;
  readonly head: string;
  readonly base: string;
}

const RefsSchema = z.array(z.object({ object: z.object({ sha: z.string() }) }));

export async function readPull(api: RestApi, ref: IssueRef, signal: AbortSignal): Promise<GiteaPull> {
  return withMergedHead(
    await api.fetchOne(`GET ${PULL_PATH}`, toPullParameters(ref), PullSchema, signal),
    api,
    ref,
    signal,
  );
}

/** The head of a single pull request follows its branch even after the merge. Its own ref keeps the merged commit. */
export async function withMergedHead<T extends { readonly merged?: unknown; readonly head?: object }>(
  pull: T,
  api: RestApi,
  ref: IssueRef,
  signal: AbortSignal,
): Promise<T> {
  if (pull.merged !== true) return pull;
  const route = `GET ${REPOSITORY_PATH}/git/refs/pull/{pull_number}/head`;
  const [found] = (await ifFound(api.fetchOne(route, toPullParameters(ref), RefsSchema, signal))) ?? [];
  return found === undefined ? pull : { ...pull, head: { ...pull.head, sha: found.object.sha } };
}

/** Oldest first. */
export async function listPullCommits(api: RestApi, ref: IssueRef, signal: AbortSignal): Promise<Listing<ForgeCommit>> {
  const parameters = { ...toPullParameters(ref), ...BARE_COMMITS };
  const pages = { route: `GET ${PULL_PATH}/commits`, parameters, schema: CommitSchema, limit: MAX_ITEMS };
  const { items, cut } = await api.fetchAll(pages, signal);
  return { items: items.toReversed(), cut };
}

/** Newest first. */
export function listPulls(
  api: RestApi,
  repository: string,
  filter: RestParameters,
  signal: AbortSignal,
): Promise<Listing<GiteaPull>> {
  const parameters = { ...splitRepository(repository), ...filter };
  return api.fetchAll(
    { route: `GET ${REPOSITORY_PATH}/pulls`, parameters, schema: PullSchema, limit: MAX_ITEMS },
    signal,
  );
}

/** Returns the pull requests between two branches of a repository, oldest first. */
export async function listPullsBetween(
  api: RestApi,
  { repository, head, base }: BranchPair,
  filter: RestParameters,
  signal: AbortSignal,
): Promise<readonly GiteaPull[]> {
  // The list cannot be filtered by head. This route returns only one match, but often saves reading the list.
  const pair = { ...splitRepository(repository), head, base };
  const any = await ifFound(api.fetchOne(`GET ${REPOSITORY_PATH}/pulls/{base}/{head}`, pair, z.object({}), signal));
  if (any === undefined) return [];
  const { items } = await listPulls(api, repository, { ...filter, base_branch: base }, signal);
  return items
    .filter((pull) => pull.head.label === head && pull.base.ref === base && !isFromFork(pull))
    .sort((a, b) => a.number - b.number);
}
