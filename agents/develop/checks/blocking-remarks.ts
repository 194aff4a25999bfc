import { isAtLeast } from '#protocols/events/event-constants.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { resolveKnownName } from '#roles/replica/tables/repository-names.ts';
import { loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { locateEvent } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { withResolvedThreads } from '../../review/dismissals/resolved-threads.ts';
import { loadPullRecords } from '../../review/pull-records.ts';
import { isReviewPending } from '../../review/queries/pending-reviews.ts';
import { collectRemarks, hasId, isFact, isOpenRemark, type Remark } from '../../review/remarks/remarks.ts';

export interface BlockingRemarks {
  /** Neither fixed nor dismissed. */
  readonly remarks: readonly Remark[];
  /** Set while they may still change: a review of the head, or the check of its findings, is in progress. */
  readonly awaits?: 'reviews' | 'check';
}

/** Returns the blocking findings of the mesh's own reviewers on a pull request. */
export async function loadBlockingRemarks(
  pull: ForgePullRequest,
  { event, signal }: TaskContext,
  parts: AgentParts,
): Promise<BlockingRemarks> {
  const { repository, number, head } = pull;
  const { forge, effects, reviewDefaults } = parts;
  const subject = `${resolveKnownName(repository, parts.tables)}#${number}`;
  if (await isReviewPending(subject, head.sha, parts)) return { remarks: [], awaits: 'reviews' };
  const { reviews, verdicts, judgements } = await loadPullRecords(subject, parts);
  const isBlocking = (remark: Remark) => remark.isBlocking && isOpenRemark(remark);
  // A thread that is recorded as resolved may be open again.
  const mayBlock = (remark: Remark) => isBlocking(remark) || remark.dismissal?.how === 'resolved';
  if (!collectRemarks(reviews, [], verdicts).some(mayBlock)) return { remarks: [] };
  const threads = (await unlessRefused(parts.threads?.ours(pull, signal), signal)) ?? [];
  const findThread = (remark: Remark) => threads.find((thread) => hasId(remark, thread.remark));
  const { branch } = locateEvent(event);
  const { settings } = await loadSettingsWithProblems({ repository, branch, forge, reviewDefaults, signal });
  const remarks = collectRemarks(reviews, [], withResolvedThreads(verdicts, threads)).filter(
    (remark) => isBlocking(remark) && isAtLeast(remark.severity, settings.reviews.severity),
  );
  const checked = judgements.flatMap((judgement) => judgement.remarks);
  const isUnchecked = (remark: Remark) =>
    !isFact(remark) && findThread(remark) === undefined && !checked.some((id) => hasId(remark, id));
  // Findings are checked when they are published, so a mesh that writes nothing checks none.
  const isPublishing = effects?.serves('comment') === true || effects?.serves('review') === true;
  return { remarks, ...(isPublishing && remarks.some(isUnchecked) && { awaits: 'check' }) };
}
