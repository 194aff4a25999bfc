import { MAX_HOPS } from '../../../../protocols/marker.ts';
import { issueTextHash } from '../../../policy/text-hash.ts';
import type { AgentOptions } from '../../context/agent-parts.ts';
import { grantFor } from '../../development/grant.ts';
import { noted } from '../../workflow/analysis.ts';
import type { Next, TaskContext } from '../../workflow/workflow.ts';
import { beginReview, begunOn, type ReviewParts } from './begin-review.ts';
import { earlierOf } from './earlier.ts';
import { saidBelow } from './issue-comments.ts';
import { begun, type DeveloperState } from './state.ts';

/**
 * Starts with the issue as approved, or with a review of what was built for it.
 * Waits until the owner's decision and the approval have been replicated to this node.
 */
export async function beginDevelopment(
  context: TaskContext,
  options: AgentOptions,
  parts: ReviewParts,
): Promise<Next<DeveloperState | null>> {
  const { event, signal, assignment } = context;
  const { issue, defaultBranch, review } = event.data;
  if (assignment === undefined || (review === undefined && issue === undefined) || event.hops + 1 > MAX_HOPS)
    return { end: noted('The event lies too far from a person, or is about no issue.') };
  if (issue === undefined || review !== undefined) return beginReview({ ...context, assignment }, options, parts);
  const grant = await grantFor(event, parts);
  if (grant === undefined) return { wait: 'approval' };
  const { number, title, body } = await parts.forge.issue(
    { repository: event.repository, number: issue.number },
    signal,
  );
  const textHash = issueTextHash({ title, body });
  if (textHash !== grant.textHash) return { end: noted('The text of the issue is another one than was approved.') };
  const said = await saidBelow({ subject: event.subject, textHash }, context, parts);
  const approved = { number, title, body, textHash, said };
  const { open: pull, count: earlier } = await earlierOf({ ...context, assignment }, parts);
  const state =
    pull === undefined
      ? { ...begun(approved, defaultBranch || 'main'), earlier }
      : await begunOn(pull, { issue: approved, remarks: [] }, parts.forge, signal);
  return { to: 'plan', state, isCheap: true };
}
