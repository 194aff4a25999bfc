import { canWrite, isTrustedAssociation } from '#roles/policy/trust.ts';
import type { Forge, IssueRef } from '#roles/ports/forge/forge.ts';
import type { ReviewThreads } from '#roles/ports/forge/review-threads.ts';
import { isSameLogin } from './own-account.ts';
import { ifVisible } from './rest.ts';

/**
 * Omits an external contributor as the resolver of a thread, so that they cannot dismiss a finding. Only the author
 * needs a check, because the forges let nobody else resolve a thread without write access.
 */
export function withTrustedResolutions(threads: Required<ReviewThreads>, forge: Forge): ReviewThreads {
  const findExternalAuthor = async (ref: IssueRef, resolvers: readonly string[], signal: AbortSignal) => {
    if (resolvers.length === 0) return undefined;
    const { author: login, association } = await forge.pullRequest(ref, signal);
    if (isTrustedAssociation(association) || !resolvers.some((each) => isSameLogin(each, login))) return undefined;
    const permission = await ifVisible(forge.permission({ repository: ref.repository, login }, signal));
    return canWrite(permission) ? undefined : login;
  };
  return {
    ownLogin: (repository) => threads.ownLogin(repository),
    summary: (ref, key, signal) => threads.summary(ref, key, signal),
    requestsForChanges: (ref, signal) => threads.requestsForChanges(ref, signal),
    ours: async (ref, signal) => {
      const ours = await threads.ours(ref, signal);
      const resolvers = ours.flatMap(({ resolvedBy }) => resolvedBy ?? []);
      const external = await findExternalAuthor(ref, resolvers, signal);
      if (external === undefined) return ours;
      return ours.map((each) => (isSameLogin(each.resolvedBy, external) ? { ...each, resolvedBy: undefined } : each));
    },
  };
}
