import type { Forge } from '#roles/ports/forge/forge.ts';

/** Memoizes requests to a forge, so that all generals see the same state and a low rate limit is enough. */
export function withCache(forge: Forge): Forge {
  const cache = <Q, T>(ask: (query: Q, signal: AbortSignal) => Promise<T>, toKey: (query: Q) => unknown = (q) => q) => {
    const answers = new Map<string, Promise<T>>();
    return (query: Q, signal: AbortSignal) =>
      answers.getOrInsertComputed(JSON.stringify(toKey(query)), (key) => {
        const answer = ask.call(forge, query, signal);
        answer.catch(() => answers.delete(key));
        return answer;
      });
  };
  return {
    pullRequest: cache(forge.pullRequest),
    changedFiles: cache(forge.changedFiles, ({ number, commits, named }) => [
      number,
      commits?.base,
      commits?.head,
      named,
    ]),
    commits: cache(forge.commits),
    compare: cache(forge.compare),
    pullRequestsOf: cache(forge.pullRequestsOf),
    openPullRequest: cache(forge.openPullRequest),
    file: cache(forge.file, ({ repository, ref, path }) => [repository, ref, path]),
    paths: cache(forge.paths),
    issue: cache(forge.issue),
    comments: cache(forge.comments),
    reviewComments: cache(forge.reviewComments),
    reviews: cache(forge.reviews),
    checks: cache(forge.checks),
    pushers: forge.pushers && cache(forge.pushers),
    permission: cache(forge.permission),
    names: forge.names && cache(forge.names),
    // Its result is bound to the signal of one caller.
    activity: forge.activity?.bind(forge),
    tip: cache(forge.tip),
  };
}
