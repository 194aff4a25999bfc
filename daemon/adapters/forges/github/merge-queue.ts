import * as z from 'zod';
import { hasCode } from '#protocols/errors.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { GitHub } from './client.ts';
import { decodeResponse } from './decode-response.ts';
import { mutate, requestGraphql } from './graphql.ts';

const QUERY = 'query($id: ID!) { node(id: $id) { ... on PullRequest { isInMergeQueue } } }';
const QueuedSchema = z.object({ data: z.object({ node: z.object({ isInMergeQueue: z.boolean() }) }) });
/** There is no commit yet: the queue merges later, or not at all. */
const QUEUED = { id: 'in the merge queue' };

/** Whether GitHub rejected a merge because the branch requires a merge queue. */
export function isQueueRequired(error: unknown): boolean {
  return hasCode(error, 'github-refused') && error.facts.status === 405 && /merge queue/i.test(error.message);
}

/**
 * Adds a pull request to the merge queue if its head is still `sha` (E1).
 * https://docs.github.com/graphql/reference/mutations#enqueuepullrequest
 */
export async function enqueue(
  github: GitHub,
  {
    owner,
    repo,
    id,
    sha,
  }: { readonly owner: string; readonly repo: string; readonly id: string; readonly sha: string },
  signal: AbortSignal,
): Promise<CreationOutcome> {
  try {
    await mutate(github, { owner, repo }, 'enqueuePullRequest', { pullRequestId: id, expectedHeadOid: sha }, signal);
    return { outcome: 'created', ref: QUEUED };
  } catch (error) {
    if (!hasCode(error, 'github-refused')) throw error;
    const request = { name: 'isInMergeQueue', query: QUERY, variables: { id } };
    const reply = await requestGraphql(github, { owner, repo }, request, signal);
    const { isInMergeQueue } = decodeResponse(QueuedSchema, reply, request.name).data.node;
    return isInMergeQueue
      ? { outcome: 'exists', ref: QUEUED }
      : { outcome: 'conflict', problem: String(error.facts.problem) };
  }
}
