import * as z from 'zod';
import type { EffectKey } from '#protocols/effects/effects.ts';
import { parseRemarkId } from '#protocols/effects/marker.ts';
import { hasResolvedNote, withoutNote } from '#protocols/effects/remark-note.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import type { ReviewThread, ReviewThreads } from '#roles/ports/forge/review-threads.ts';
import { isBareRequest } from '../shared/bare-request.ts';
import { listOwnComments } from '../shared/effects/comment.ts';
import { isSameLogin } from '../shared/own-account.ts';
import { splitRepository, toIssueParameters, toPullParameters } from '../shared/rest.ts';
import { decodeResponse } from './decode-response.ts';
import { requestGraphql } from './graphql.ts';
import type { OwnParts } from './own-login.ts';
import { toOwnAccount } from './own-login.ts';
import { getReviewEffectKey, listOwnReviews } from './own-reviews.ts';

const CommentSchema = z.object({
  body: z.string(),
  author: z.object({ __typename: z.string(), login: z.string() }).nullable(),
  originalCommit: z.object({ oid: z.string() }).nullish(),
});
/** https://docs.github.com/graphql/reference/objects#reactiongroup: the query selects the login only of a `User`. */
const ReactionGroupSchema = z.object({
  content: z.string(),
  reactors: z.object({ nodes: z.array(z.object({ login: z.string().optional() }).nullable()) }),
});
const ThreadSchema = z.object({
  id: z.string(),
  isResolved: z.boolean(),
  resolvedBy: z.object({ login: z.string() }).nullish(),
  path: z.string(),
  originalLine: z.int().nullish(),
  comments: z.object({ nodes: z.array(CommentSchema) }),
  remark: z.object({ nodes: z.array(z.object({ reactionGroups: z.array(ReactionGroupSchema).nullish() })) }).optional(),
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

/** Reactions are queried only for the first comment: for all twenty, the query would cost seven times the points. */
const QUERY = `query($owner: String!, $name: String!, $number: Int!, $after: String) {
  repository(owner: $owner, name: $name) {
    pullRequest(number: $number) {
      reviewThreads(first: 100, after: $after) {
        pageInfo { hasNextPage endCursor }
        nodes {
          id isResolved resolvedBy { login } path originalLine
          comments(first: 20) { nodes { body author { __typename login } originalCommit { oid } } }
          remark: comments(first: 1) {
            nodes { reactionGroups { content reactors(first: 10) { nodes { __typename ... on User { login } } } } }
          }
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

  ownLogin(): Promise<string | undefined> {
    return this.#parts.self();
  }

  async ours({ repository, number }: IssueRef, signal: AbortSignal): Promise<readonly ReviewThread[]> {
    const { github, self } = this.#parts;
    const repoRef = splitRepository(repository);
    const login = await self();
    const threads: Thread[] = [];
    for (let after: string | null | undefined = null; after !== undefined && threads.length < MAX_THREADS;) {
      const variables = { owner: repoRef.owner, name: repoRef.repo, number, after };
      const reply = await requestGraphql(github, repoRef, { name: 'reviewThreads', query: QUERY, variables }, signal);
      const { pullRequest } = decodeResponse(ThreadsSchema, reply, 'POST /graphql reviewThreads').data.repository;
      const { nodes, pageInfo } = pullRequest.reviewThreads;
      threads.push(...nodes);
      after = pageInfo.hasNextPage ? (pageInfo.endCursor ?? undefined) : undefined;
    }
    return threads.flatMap((thread) => toThread(thread, login));
  }

  async summary(ref: IssueRef, key: EffectKey, signal: AbortSignal): Promise<string | undefined> {
    const [comment] = await listOwnComments(toOwnAccount(this.#parts), toIssueParameters(ref), key, signal);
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

function toThread(thread: Thread, self: string): ReviewThread[] {
  const { id, isResolved, path, originalLine, comments } = thread;
  const [first, ...replies] = comments.nodes;
  const remark = parseRemarkId(first?.body ?? '');
  if (first === undefined || remark === undefined || !isOurs(first, self)) return [];
  const isAnswered = replies.some((each) => !isOurs(each, self) && !isBareRequest(each.body));
  const text = withoutNote(first.body.slice(0, first.body.lastIndexOf('<!--'))).trim();
  const head = first.originalCommit?.oid ?? '';
  const state = { isResolved, isAnswered, ...readFeedback(thread, self) };
  const note = hasResolvedNote(first.body) && ({ hasResolvedNote: true } as const);
  return [{ id, remark, ...state, ...note, path, head, text, ...(originalLine && { line: originalLine }) }];
}

function readFeedback(
  { isResolved, resolvedBy, remark }: Thread,
  self: string,
): Pick<ReviewThread, 'resolvedBy' | 'isResolvedByUs' | 'hasThumbsUp' | 'hasThumbsDown'> {
  // `resolvedBy` is a `User` for an App too, whose login then has the suffix.
  const isPerson = (login: string | undefined) =>
    login !== undefined && !login.endsWith('[bot]') && !isSameLogin(login, self);
  const resolver = isResolved ? resolvedBy?.login : undefined;
  const groups = remark?.nodes[0]?.reactionGroups ?? [];
  const hasReaction = (wanted: string) =>
    groups.some(({ content, reactors }) => content === wanted && reactors.nodes.some((each) => isPerson(each?.login)));
  return {
    ...(isPerson(resolver) && { resolvedBy: resolver }),
    ...(isSameLogin(resolver, self) && { isResolvedByUs: true }),
    ...(hasReaction('THUMBS_UP') && { hasThumbsUp: true }),
    ...(hasReaction('THUMBS_DOWN') && { hasThumbsDown: true }),
  };
}

/** GraphQL omits the `[bot]` suffix that REST adds to the login of an App. */
function isOurs({ author }: z.infer<typeof CommentSchema>, self: string): boolean {
  return isSameLogin(author?.__typename === 'Bot' ? `${author.login}[bot]` : author?.login, self);
}
