import { truncate } from '#lib/truncate.ts';
import type { ServiceComment } from '#protocols/api/service.ts';
import { EventDataSchema, type PullRequest } from '#protocols/events/event.ts';
import { scopeApprovers } from '#roles/policy/approvers.ts';
import { cleanMarkdown } from '#roles/text/markdown/untrusted.ts';
import { createReadableFilter } from '../context/task/reviewed-paths.ts';
import { readSharedPull, type StepContext } from '../context/task/step-context.ts';
import { toIssueRef } from '../context/task/tool-context.ts';
import { unlessRefused } from '../context/task/unless-refused.ts';
import { isOwnComment } from '../repository/issues/own-questions.ts';
import { loadComments } from '../runtime/tools/read-tools.ts';

export const MAX_SERVICE_COMMENTS = 50;
export const MAX_SERVICE_COMMENT_CHARS = 10_000;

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

/** Returns the newest comments before the event's own, oldest first; undefined without an issue or pull request. */
export async function loadEarlierComments({
  task,
  toolContext,
  parts,
}: StepContext): Promise<ServiceComment[] | undefined> {
  const { repository, isPullRequest, forge, signal } = toolContext;
  const at = toIssueRef(toolContext);
  if (at === undefined) return undefined;
  const isReadable = isPullRequest ? await unlessRefused(createReadableFilter(toolContext), signal) : undefined;
  const read = forge && loadComments(at, toolContext, forge, isReadable ?? (() => false));
  const { all = [] } = (await unlessRefused(read, signal)) ?? {};
  const approvers = scopeApprovers(parts.approvers, repository);
  const current = all.findIndex(({ id }) => id === task.event.data.comment?.id.toString());
  // Later comments of people start tasks of their own. A later one of the mesh may answer an earlier comment.
  const earlier = all.filter((each, i) => current < 0 || i < current || isOwnComment(each, approvers));
  return earlier.slice(-MAX_SERVICE_COMMENTS).map((each) => ({
    author: each.author,
    by_mesh: isOwnComment(each, approvers),
    created_at: each.createdAt,
    // Masked before it is truncated: a partial secret is not recognised.
    body: truncate(parts.redact(cleanMarkdown(each.body, repository).value).trim(), MAX_SERVICE_COMMENT_CHARS),
    path: each.path,
    line: each.line,
  }));
}
