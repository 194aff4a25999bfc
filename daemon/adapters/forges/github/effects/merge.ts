import * as z from 'zod';
import { MERGE_METHODS, MergeBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import { stripHtmlComments } from '#protocols/effects/marker.ts';
import { hasCode } from '#protocols/errors.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { findClosedOutcome } from '../../shared/effects/pull-request.ts';
import { decodeInput, toPullParameters } from '../../shared/rest.ts';
import type { GitHub, GitHubParameters } from '../client.ts';
import { fetchOne } from '../fetch-one.ts';
import { enqueue, isQueueRequired } from '../merge-queue.ts';

const PullSchema = z.object({
  node_id: z.string().default(''),
  state: z.string(),
  merged: z.boolean(),
  merge_commit_sha: z.string().nullish(),
  head: z.object({ sha: z.string() }),
  body: z.string().nullish(),
});
/**
 * Absent if the account may not write, and then all methods are tried.
 * https://docs.github.com/rest/repos/repos#get-a-repository
 */
const SettingsSchema = z
  .object({
    allow_merge_commit: z.boolean(),
    allow_squash_merge: z.boolean(),
    allow_rebase_merge: z.boolean(),
    // Source of the commit message: PR_BODY or another value.
    merge_commit_message: z.string(),
    squash_merge_commit_message: z.string(),
  })
  .partial();
type Settings = z.infer<typeof SettingsSchema>;
const REPOSITORY = 'GET /repos/{owner}/{repo}';
const MergedSchema = z.object({ sha: z.string() });
type MergeMethod = (typeof MERGE_METHODS)[number];
const GET = 'GET /repos/{owner}/{repo}/pulls/{pull_number}';
const MERGE = 'PUT /repos/{owner}/{repo}/pulls/{pull_number}/merge';
/**
 * Errors for a merge method that the linear history or a rule of the branch forbids.
 * https://docs.github.com/repositories/configuring-branches-and-merges-in-your-repository
 */
const METHOD_FORBIDDEN = /merge commits|linear history|(merges?|merging|squash|rebase)\b.* not allowed/i;
/**
 * 405: the pull request cannot be merged now; 409: its head has changed.
 * https://docs.github.com/rest/pulls/pulls#merge-a-pull-request
 */
const CONFLICT_STATUSES: readonly unknown[] = [405, 409];

/**
 * Merges a pull request if its head is still the approved one (E1). The id of the effect is the commit on the base
 * branch. Where the branch has a merge queue, the pull request joins that instead.
 */
export async function mergePull(github: GitHub, { target, body, signal }: Creation): Promise<CreationOutcome> {
  const pullRef = toPullParameters(decodeInput('merge', ThreadTargetSchema, target));
  const { sha, method, title } = decodeInput('merge', MergeBodySchema, body);
  const readPull = () => fetchOne(github, GET, pullRef, PullSchema, signal);
  const pull = await readPull();
  const result = findClosedOutcome(pull, pullRef.pull_number, sha);
  if (result !== undefined) return result;
  const mergeParameters = { sha, commit_title: title };
  const { owner, repo } = pullRef;
  const settings = await fetchOne(github, REPOSITORY, { owner, repo }, SettingsSchema, signal);
  const attempts = (method ? [method] : allowedMethods(settings)).map((attempt) => ({
    merge_method: attempt,
    ...buildCommitMessage(attempt, settings, pull.body ?? ''),
  }));
  try {
    return await requestMerge(github, { ...pullRef, ...mergeParameters }, attempts, signal);
  } catch (error) {
    if (isQueueRequired(error)) return enqueue(github, { ...pullRef, id: pull.node_id, sha }, signal);
    if (!hasCode(error, 'github-refused') || !CONFLICT_STATUSES.includes(error.facts.status)) throw error;
    const current = findClosedOutcome(await readPull(), pullRef.pull_number, sha);
    return current ?? { outcome: 'conflict', problem: String(error.facts.problem) };
  }
}

/** Tries the methods in turn, because a branch may forbid what its repository allows. */
async function requestMerge(
  github: GitHub,
  parameters: GitHubParameters,
  [attempt = { merge_method: 'merge' }, ...others]: readonly MergeOptions[],
  signal: AbortSignal,
): Promise<CreationOutcome> {
  try {
    const { sha } = await fetchOne(github, MERGE, { ...parameters, ...attempt }, MergedSchema, signal);
    return { outcome: 'created', ref: { id: sha } };
  } catch (error) {
    const isMethodForbidden =
      hasCode(error, 'github-refused') && error.facts.status === 405 && METHOD_FORBIDDEN.test(error.message);
    if (!isMethodForbidden || others.length === 0) throw error;
    return requestMerge(github, parameters, others, signal);
  }
}

interface MergeOptions {
  readonly merge_method: MergeMethod;
  readonly commit_message?: string;
}

function allowedMethods(settings: Settings): readonly MergeMethod[] {
  const names = { merge: 'allow_merge_commit', squash: 'allow_squash_merge', rebase: 'allow_rebase_merge' } as const;
  return MERGE_METHODS.filter((method) => settings[names[method]] !== false);
}

/** GitHub would use the description unchanged, and its hidden comments would become visible in the commit. */
function buildCommitMessage(
  method: MergeMethod,
  settings: Settings,
  body: string,
): Pick<MergeOptions, 'commit_message'> {
  const settingNames = { merge: 'merge_commit_message', squash: 'squash_merge_commit_message' } as const;
  const isBody = method !== 'rebase' && settings[settingNames[method]] === 'PR_BODY';
  return isBody ? { commit_message: stripHtmlComments(body).trim() } : {};
}
