import { omitUndefined } from '#lib/omit-undefined.ts';
import { sharedKey } from '#protocols/effects/effects.ts';
import type { Brief } from '#protocols/work/proposal.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { getBrief } from '#roles/replica/queries/proposals.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { CODE_DIGITS } from '../../develop/routing/approval-code.ts';
import type { WrittenIssue } from './issue.ts';
import { requireForge, type Survey, toIssueSubject } from './survey.ts';
import { parseApprovalCode } from './text.ts';

interface Announcement extends WrittenIssue {
  readonly text: string;
  readonly untrusted: string | undefined;
  readonly isPartial: boolean;
  readonly manual: Brief['manual'];
  /** Wall-clock milliseconds. */
  readonly at: number;
}

/** Makes a brief wait for its approval, like an issue that the product owner found ready. */
export async function announceBrief(announcement: Announcement, survey: Survey, step: StepContext): Promise<void> {
  const { number, text, textHash, untrusted, isPartial, manual } = announcement;
  const brief: Brief = {
    general: step.manifest.name,
    digest: survey.digest,
    textHash,
    code: parseApprovalCode(text),
    manual,
    base: survey.base,
    untrusted,
    ...(isPartial && { isPartial }),
  };
  if (getBrief(toIssueSubject(number, step), step.parts.tables)?.textHash !== textHash)
    await recordBrief(brief, announcement, step);
  if (brief.code !== undefined || manual === 'all') return;
  // compat: 0.3.0 writes no command into the issue.
  const body = `To accept this proposal, comment \`/mindmesh ok ${textHash.slice(0, CODE_DIGITS)}\`.`;
  await commentOnce({ name: `approval ${textHash}`, number, body }, step);
}

export async function recordBrief(
  brief: Brief,
  { number, text, at: earliest }: Pick<Announcement, 'number' | 'text' | 'at'>,
  step: StepContext,
): Promise<void> {
  const { assignment, event } = step.task;
  if (assignment === undefined) return;
  const subject = toIssueSubject(number, step);
  const known = getConversation(subject, step.parts.tables);
  // The newest record wins, even if this node's clock is behind.
  const at = Math.max(earliest, (known?.updated_at ?? -1) + 1);
  await step.parts.journal.append({
    type: 'conversation',
    at,
    eventId: assignment.eventId,
    slot: assignment.slot,
    conversationId: subject,
    issueNumber: number,
    repoFullName: event.repository,
    // Without work for the developer there is nothing to approve, and an earlier text no longer waits.
    status: brief.manual === 'all' ? 'completed' : 'ready_for_dev',
    analysis: { brief: omitUndefined(brief) },
    textHash: brief.textHash,
    code: brief.code,
    text,
    createdAt: known?.created_at ?? at,
  });
}

/** Does nothing if this node cannot comment. */
export async function commentOnce(
  { name, number, body }: { readonly name: string; readonly number: number; readonly body: string },
  { task: { assignment, event, signal }, parts: { effects }, manifest }: StepContext,
): Promise<void> {
  if (assignment === undefined || effects?.serves('comment') !== true || manifest.approval.includes('comment')) return;
  const effect = { name, key: sharedKey('proposals', name), target: { repository: event.repository, number }, body };
  const comment = effects.perform({ ...assignment, ...effect, kind: 'comment', hops: event.hops + 1 }, signal);
  await unlessRefused(comment, signal);
}

/**
 * Announces a brief whose task failed permanently after writing it. That task's record may only be late, so this one
 * is dated before it.
 */
export async function recoverBrief(survey: Survey, step: StepContext): Promise<void> {
  const { open, digest } = survey;
  if (open?.fate !== 'active' || open.isEdited || !digest.startsWith(open.stamp.file) || step.task.isTrial) return;
  if (getBrief(toIssueSubject(open.number, step), step.parts.tables)?.textHash === open.textHash) return;
  const { repository, signal } = step.toolContext;
  const issue = await requireForge(step).issue({ repository, number: open.number }, signal);
  if (issue.state !== 'open' || issueTextHash(issue) !== open.textHash) return;
  const [text, at] = [`${issue.title}\n\n${issue.body}`, Math.min(open.stamp.at, survey.at)];
  const [isPartial, manual] = [open.stamp.partial !== undefined, open.stamp.manual];
  await announceBrief({ ...open, text, at, untrusted: 'an earlier proposal', isPartial, manual }, survey, step);
}
