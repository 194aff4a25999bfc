import { EventDataSchema, type PullRequest } from '#protocols/events/event.ts';
import { readSharedPull, type StepContext } from '../context/task/step-context.ts';
import { unlessRefused } from '../context/task/unless-refused.ts';

/**
 * Returns the pull request at the commits that the task reads. The event of a comment has only an issue, and that of a
 * retry may name an older commit.
 */
export async function loadPullRequest({ task, toolContext }: StepContext): Promise<PullRequest | undefined> {
  const { repository, forge, sha, commits, baseBranch, signal } = toolContext;
  const { pullRequest, issue } = task.event.data;
  const at = pullRequest === undefined && issue?.isPullRequest ? { repository, number: issue.number } : undefined;
  const read = await unlessRefused(at && forge && readSharedPull(at, forge, toolContext), signal);
  const pull = pullRequest ?? EventDataSchema.shape.pullRequest.parse(read);
  if (pull === undefined) return undefined;
  const base = { ref: baseBranch ?? pull.base.ref, sha: commits?.base ?? pull.base.sha };
  return { ...pull, base, head: { ...pull.head, sha: sha ?? pull.head.sha } };
}
