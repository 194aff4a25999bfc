import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import type { GitHub, GitHubResponse } from './client.ts';
import { decodeResponse } from './decode-response.ts';

/** GraphQL mutations without a REST equivalent, with the types of their input. */
const MUTATION_INPUT_TYPES = {
  enqueuePullRequest: 'EnqueuePullRequestInput',
  markPullRequestReadyForReview: 'MarkPullRequestReadyForReviewInput',
  minimizeComment: 'MinimizeCommentInput',
  resolveReviewThread: 'ResolveReviewThreadInput',
} as const;

/** A timeout arrives as 502, or as 200 with this message. Query errors have no type either, so the text decides. */
const TIMEOUT_MESSAGE = /something went wrong while executing|respond to your request in time/i;

const ErrorsSchema = z.object({
  errors: z.array(z.object({ type: z.string().optional(), message: z.string() })).default([]),
});

/**
 * Runs a GraphQL mutation. https://docs.github.com/graphql/reference/mutations
 * @param repoRef the repository, which selects the App's installation
 * @throws MeshError `github-not-found`, `github-forbidden`, `github-unavailable` or `github-refused` for errors, which
 * GraphQL returns with status 200
 */
export async function mutate(
  github: GitHub,
  repoRef: { readonly owner: string; readonly repo: string },
  name: keyof typeof MUTATION_INPUT_TYPES,
  input: Readonly<Record<string, unknown>>,
  signal: AbortSignal,
): Promise<void> {
  const query = `mutation($input: ${MUTATION_INPUT_TYPES[name]}!) { ${name}(input: $input) { clientMutationId } }`;
  await requestGraphql(github, repoRef, { name, query, variables: { input } }, signal);
}

export interface GraphqlRequest {
  /** Shown in error messages. */
  readonly name: string;
  readonly query: string;
  readonly variables: Readonly<Record<string, unknown>>;
}

/** @returns GitHub's response, with `data` @throws as `mutate` */
export async function requestGraphql(
  github: GitHub,
  repoRef: { readonly owner?: string; readonly repo?: string },
  { name, query, variables }: GraphqlRequest,
  signal?: AbortSignal,
): Promise<GitHubResponse> {
  const request = `POST /graphql ${name}`;
  const reply = await github.request('POST /graphql', { ...repoRef, query, variables }, signal);
  const [error] = decodeResponse(ErrorsSchema, reply, request).errors;
  if (error === undefined) return reply;
  const { type, message: problem } = error;
  if (type === 'NOT_FOUND') throw new MeshError('github-not-found', { request, problem });
  if (type === 'FORBIDDEN') throw new MeshError('github-forbidden', { request, problem });
  if (type === undefined && TIMEOUT_MESSAGE.test(problem))
    throw new MeshError('github-unavailable', { request, problem });
  throw new MeshError('github-refused', { request, status: 200, problem });
}
