import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { type ApproverOptions, scopeApprovers } from '#roles/policy/approvers.ts';
import { canWrite } from '#roles/policy/trust.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { SealedForge } from '../../../context/gate/forge-methods.ts';
import { unlessRefused } from '../../../context/task/unless-refused.ts';

interface ObstacleParts {
  readonly forge: SealedForge;
  readonly approvers?: ApproverOptions;
}

/**
 * Returns why the head of a pull request may not be run, as a clause that follows "because", or undefined. A member's
 * request does not make an external contributor's code safe to run.
 */
export async function findRunObstacle(
  { repository, head, author }: ForgePullRequest,
  { forge, approvers }: ObstacleParts,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (head.repository !== repository) return 'the branch is in a fork';
  if (author.endsWith('[bot]') || scopeApprovers(approvers, repository).isOwn?.(author) === true)
    return 'a bot opened this pull request';
  const permission = await unlessRefused(forge.permission({ repository, login: author }, signal), signal);
  if (permission === undefined) return 'the forge does not confirm that the author of the pull request may write';
  return canWrite(permission) ? undefined : 'the author of the pull request has no write permission';
}

/** Like `findRunObstacle`, for a commit that is tested and pushed. */
export async function findPushObstacle(
  pull: ForgePullRequest,
  { event, signal }: Pick<TaskContext, 'event' | 'signal'>,
  parts: ObstacleParts,
): Promise<string | undefined> {
  const isDefault = pull.head.ref === event.data.defaultBranch;
  const obstacle = await findRunObstacle(pull, parts, signal);
  return obstacle ?? (isDefault ? 'the source branch is the default branch' : undefined);
}
