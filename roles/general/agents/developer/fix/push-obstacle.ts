import { scopeApprovers } from '../../../../policy/approvers.ts';
import { canWrite, isTrustedAssociation } from '../../../../policy/trust.ts';
import type { ForgePullRequest } from '../../../../ports/forge/forge.ts';
import { unlessRefused } from '../../../context/unless-refused.ts';
import type { AssignedTask, ReviewParts } from '../publish.ts';

/**
 * Returns why the head of a pull request is neither run nor pushed to, in words that follow "because"; undefined if it
 * may be. A member's request does not make a stranger's code safe to run.
 */
export async function findPushObstacle(
  { repository, head, author, association }: ForgePullRequest,
  { event, signal }: Pick<AssignedTask, 'event' | 'signal'>,
  parts: ReviewParts,
): Promise<string | undefined> {
  if (head.repository !== repository) return 'its branch is in a fork';
  if (author.endsWith('[bot]') || scopeApprovers(parts.approvers, repository).isOwn?.(author) === true)
    return 'a bot opened this pull request';
  const permission = await unlessRefused(parts.forge.permission({ repository, login: author }, signal), signal);
  const mayWrite = permission === undefined ? isTrustedAssociation(association) : canWrite(permission);
  if (!mayWrite) return 'its author may not write to this repository';
  return head.ref === event.data.defaultBranch ? 'its branch is the default branch' : undefined;
}
