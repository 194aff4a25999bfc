import type { NodeCard } from '#protocols/presence.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { hasForgeAccess } from '#roles/policy/forge-access.ts';
import { listNodesWithForge } from '#roles/replica/queries/nodes/capable-nodes.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { type StepContext, shouldReadDiff } from '../../context/task/step-context.ts';
import { withRetry } from '../retry.ts';
import { isReview, type ReviewSession, type ReviewStart } from '../reviewing.ts';

export const NO_DIFF = {
  state: 'not-done',
  cause: 'diff',
  problem: 'this node has no access to the forge, or the forge denied access to the diff',
} as const;

/**
 * A comment names no commit, and a node without a credential cannot ask for it. The head from the logs lets another
 * node retry the review.
 */
export async function startWithoutForge(step: StepContext): Promise<ReviewStart | undefined> {
  const head = isPullReview(step) ? getRow(step.parts.tables, 'pulls', step.task.event.subject)?.head : undefined;
  if (head === undefined || (await listOtherReaders(step)).length === 0) return undefined;
  return { reviewing: { head, isUnconfirmed: true, earlier: [], news: '' } };
}

/**
 * Records that nobody saw the diff, unless the analysis says who did. Such a review is not done, and is retried if
 * another node has the credential (W13). A mesh without any credential answers from the event alone (W9).
 */
export async function markUnreadDiff(
  analysis: Analysis,
  reviewing: ReviewSession | undefined,
  step: StepContext,
): Promise<Analysis> {
  const isPull = isPullReview(step);
  if (analysis.read !== undefined || (!isPull && !shouldReadDiff(step, {}))) return analysis;
  const unread: Analysis = isPull ? { ...analysis, read: 'nothing' } : analysis;
  const hasForge = step.toolContext.forge !== undefined;
  const isBlind = !hasForge || (isPull && (reviewing === undefined || reviewing.isUnconfirmed === true));
  if (!isBlind || analysis.passed !== undefined || !step.manifest.tools.includes('read_diff')) return unread;
  const notDone = { ...unread, incomplete: analysis.incomplete ?? NO_DIFF };
  const readers = await listOtherReaders(step);
  if (readers.length === 0) return hasForge ? notDone : unread;
  const canRetry = readers.some(({ generals }) => generals.some(({ name }) => name === step.task.general.name));
  // Whatever else went wrong here, another node can do the review.
  return reviewing === undefined || !canRetry ? notDone : withRetry({ ...unread, incomplete: NO_DIFF }, {}, step);
}

function isPullReview(step: StepContext): boolean {
  const { task, toolContext, manifest } = step;
  if (manifest.output === 'chat') return false;
  return task.assignment !== undefined && toolContext.isPullRequest && toolContext.repository !== '' && isReview(step);
}

/** Returns the nodes with a credential for the forge, if this one has none. */
async function listOtherReaders({ toolContext: { repository }, parts }: StepContext): Promise<readonly NodeCard[]> {
  return hasForgeAccess(parts.self, repository) ? [] : listNodesWithForge(repository, parts.tables);
}
