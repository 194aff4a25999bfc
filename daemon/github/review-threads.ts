import * as z from 'zod';
import type { EffectKey } from '../../protocols/effects.ts';
import { parseRemarkId } from '../../protocols/marker.ts';
import type { IssueRef } from '../../roles/ports/forge.ts';
import type { ReviewThread, ReviewThreads } from '../../roles/ports/review-threads.ts';
import { listOwnComments } from './effects/comment.ts';
import { requestGraphql } from './graphql.ts';
import type { OwnParts } from './own-login.ts';
import { getReviewEffectKey, listOwnReviews } from './own-reviews.ts';
import { decodeReply, splitRepository, toIssueParameters, toPullParameters } from './reply.ts';

const CommentSchema = z.object({
  body: z.string(),
  author: z.object({ login: z.string() }).nullable(),
  originalCommit: z.object({ oid: z.string() }).nullish(),
});
const ThreadSchema = z.object({
  id: z.string(),
  isResolved: z.boolean(),
  path: z.string(),
  originalLine: z.int().nullish(),
  comments: z.object({ nodes: z.array(CommentSchema) }),
});
type Thread = z.infer<typeof ThreadSchema>;
const ThreadsSchema = z.object({
  data: z.object({
    repository: z.object({
      pullRequest: z.object({
        reviewThreads: z.object({
          pageInfo: z.object({ hasNextPage: z.boolean(), endCursor: z.string().nullish() }),
          nodes: z.array(ThreadSchema),
        }),
      }),
    }),
  }),
});

const QUERY = `query($owner: String!, $name: String!, $number: Int!, $after: String) {
  repository(owner: $owner, name: $name) {
    pullRequest(number: $number) {
      reviewThreads(first: 100, after: $after) {
        pageInfo { hasNextPage endCursor }
        nodes {
          id isResolved path originalLine
          comments(first: 20) { nodes { body author { login } originalCommit { oid } } }
        }
      }
    }
  }
}`;
/** Ten requests. */
const MAX_THREADS = 1_000;

/**
 * Reads review threads and whether they are resolved, which only GraphQL reports.
 * https://docs.github.com/graphql/reference/objects#pullrequestreviewthread
 */
export class GitHubReviewThreads implements ReviewThreads {
  readonly #parts: OwnParts;

  constructor(parts: OwnParts) {
    this.#parts = parts;
  }

  async ours({ repository, number }: IssueRef, signal: AbortSignal): Promise<readonly ReviewThread[]> {
    const { github, self } = this.#parts;
    const repoRef = splitRepository(repository);
    const login = await self();
    const threads: Thread[] = [];
    for (let after: string | null | undefined = null; after !== undefined && threads.length < MAX_THREADS; ) {
      const variables = { owner: repoRef.owner, name: repoRef.repo, number, after };
      const reply = await requestGraphql(github, repoRef, { name: 'reviewThreads', query: QUERY, variables }, signal);
      const { pullRequest } = decodeReply(ThreadsSchema, reply, 'POST /graphql reviewThreads').data.repository;
      const { nodes, pageInfo } = pullRequest.reviewThreads;
      threads.push(...nodes);
      after = pageInfo.hasNextPage ? (pageInfo.endCursor ?? undefined) : undefined;
    }
    return threads.flatMap((thread) => toThread(thread, login));
  }

  async summary(ref: IssueRef, key: EffectKey, signal: AbortSignal): Promise<string | undefined> {
    const [comment] = await listOwnComments(this.#parts, toIssueParameters(ref), key, signal);
    if (comment !== undefined) return comment.body ?? undefined;
    const reviews = await listOwnReviews(this.#parts, toPullParameters(ref), signal);
    return reviews.findLast((each) => getReviewEffectKey(each) && each.body?.startsWith('### '))?.body ?? undefined;
  }

  async requestsForChanges(ref: IssueRef, signal: AbortSignal): Promise<readonly string[]> {
    const reviews = await listOwnReviews(this.#parts, toPullParameters(ref), signal);
    return reviews
      .filter((each) => each.state === 'CHANGES_REQUESTED' && getReviewEffectKey(each))
      .map(({ id }) => String(id));
  }
}

function toThread({ id, isResolved, path, originalLine, comments }: Thread, self: string | undefined): ReviewThread[] {
  const [first, ...replies] = comments.nodes;
  const remark = parseRemarkId(first?.body ?? '');
  if (first === undefined || remark === undefined || !isOurs(first, self)) return [];
  const isAnswered = replies.some((each) => !isOurs(each, self));
  const text = first.body.slice(0, first.body.lastIndexOf('<!--')).trim();
  const head = first.originalCommit?.oid ?? '';
  return [{ id, remark, isResolved, isAnswered, path, head, text, ...(originalLine && { line: originalLine }) }];
}

/** GraphQL omits the `[bot]` suffix that REST adds to the login of an App. */
function isOurs({ author }: z.infer<typeof CommentSchema>, self: string | undefined): boolean {
  const normalize = (login = '') => login.toLowerCase().replace(/\[bot\]$/, '');
  return self === undefined || normalize(author?.login) === normalize(self);
}
