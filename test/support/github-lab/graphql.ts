import type { Mergeability } from './mergeability.ts';
import type { LabParts } from './proxy.ts';
import type { Pulls } from './pulls.ts';
import type { LabReactions } from './reactions.ts';
import type { Reviews } from './reviews.ts';
import { type Ask, accountOf, isJson, type Json, LabProblem, ok, type Routes, textOf } from './router.ts';

/**
 * Gap: `emulate` has no GraphQL. Supports only what REST cannot do, with the input in the variable `input`.
 * https://docs.github.com/graphql/reference/mutations#markpullrequestreadyforreview · #convertpullrequesttodraft ·
 * #minimizecomment · #resolvereviewthread
 */
export function graphqlRoutes(
  lab: LabParts,
  pulls: Pulls,
  reviews: Reviews,
  reactions: LabReactions,
  mergeability: Mergeability,
): Routes {
  const mutations: Readonly<Record<string, (ask: Ask, input: Json) => unknown>> = {
    markPullRequestReadyForReview: (ask, input) => draft(ask, textOf(input.pullRequestId), false),
    convertPullRequestToDraft: (ask, input) => draft(ask, textOf(input.pullRequestId), true),
    enqueuePullRequest: (_ask, input) => mergeability.enqueue(input),
    minimizeComment: (_ask, input) => {
      reviews.minimize(textOf(input.subjectId));
      return { minimizedComment: { isMinimized: true } };
    },
    resolveReviewThread: (ask, input) => {
      reviews.resolve(textOf(input.threadId), accountOf(ask).login);
      return { thread: { isResolved: true } };
    },
  };

  async function draft(ask: Ask, nodeId: string, isDraft: boolean) {
    const found = pulls.byNode(nodeId);
    if (found === undefined) throw new LabProblem(404, `Could not resolve to a node with the global id of '${nodeId}'`);
    const { repository, pull } = found;
    const path = `/repos/${repository}/pulls/${pull.number}`;
    const before = await lab.emulate(accountOf(ask), 'GET', path);
    await lab.emulate(accountOf(ask), 'PATCH', path, { draft: isDraft });
    const action = isDraft ? 'converted_to_draft' : 'ready_for_review';
    const isChanged = isJson(before.json) && before.json.draft !== isDraft;
    if (isChanged) pulls.tell(repository, pull.number, accountOf(ask), { action });
    return { pullRequest: { isDraft } };
  }

  /** Returns one page, selected by `first` and `after`. */
  function threads({ owner, name, number, after }: Json, first: number, query: string): Json {
    const all = reviews.threads(`${textOf(owner)}/${textOf(name)}`, Number(number));
    const from = textOf(after) === '' ? 0 : Number(after);
    const pageInfo = { hasNextPage: from + first < all.length, endCursor: String(from + first) };
    const [, alias, reactors] = /(\w+): comments\(first: 1\)[^(]*reactors\(first: (\d+)/.exec(query) ?? [];
    const withReactions = (thread: Json) => {
      const reactionGroups = reactions.groups(Number(textOf(thread.id).replace('PRRT_', '')), Number(reactors));
      return alias === undefined ? thread : { ...thread, [alias]: { nodes: [{ reactionGroups }] } };
    };
    const reviewThreads = { pageInfo, nodes: all.slice(from, from + first).map(withReactions) };
    return { data: { repository: { pullRequest: { reviewThreads } } } };
  }

  return {
    'POST /graphql': async (ask) => {
      const query = textOf(ask.body.query);
      if (/\bviewer\s*\{/.test(query)) return ok({ data: { viewer: { login: accountOf(ask).login } } });
      const [, first] = /reviewThreads\(first: (\d+)/.exec(query) ?? [];
      if (first !== undefined)
        return ok(threads(isJson(ask.body.variables) ? ask.body.variables : {}, Number(first), query));
      if (query.includes('mergeQueueEntry')) {
        const pulls = [...query.matchAll(/(\w+): pullRequest\(number: (\d+)\)/g)].map(([, alias, number]) => {
          const oid = mergeability.queueCommits.get(Number(number));
          return [alias, { mergeQueueEntry: oid === undefined ? null : { headCommit: { oid } } }];
        });
        return ok({ data: { repository: Object.fromEntries(pulls) } });
      }
      if (query.includes('isInMergeQueue'))
        return ok({ data: { node: { isInMergeQueue: mergeability.isQueued(textOf(Object(ask.body.variables).id)) } } });
      const [name, mutation] = Object.entries(mutations).find(([each]) => query.includes(`${each}(`)) ?? [];
      const { variables } = ask.body;
      const input = isJson(variables) && isJson(variables.input) ? variables.input : {};
      if (name === undefined || mutation === undefined)
        return ok({ errors: [{ message: 'The lab knows no such field' }] });
      try {
        return ok({ data: { [name]: await mutation(ask, input) } });
      } catch (error) {
        if (!(error instanceof LabProblem)) throw error;
        const type = error.status === 422 ? 'UNPROCESSABLE' : 'NOT_FOUND';
        return ok({ data: { [name]: null }, errors: [{ type, path: [name], message: error.message }] });
      }
    },
  };
}
