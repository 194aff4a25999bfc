import { omitUndefined } from '../../../lib/omit-undefined.ts';
import { sharedKey } from '../../../protocols/effects/effects.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import { REPOSITORY_TASK_TYPE } from '../../../protocols/work/campaign.ts';
import type { Brief } from '../../../protocols/work/proposal.ts';
import { issueTextHash } from '../../../roles/policy/text-hash.ts';
import { getConversation } from '../../../roles/replica/queries/conversation.ts';
import { getBrief } from '../../../roles/replica/queries/proposals.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { CODE_DIGITS } from '../../develop/routing/approval-code.ts';
import type { WrittenIssue } from './issue.ts';
import { requireForge, type Survey, toIssueSubject } from './survey.ts';

interface Announcement extends WrittenIssue {
  readonly text: string;
  readonly untrusted: string | undefined;
  readonly isPartial: boolean;
  /** Absent if an earlier task wrote the text. */
  readonly origin?: MeshEvent;
  /** Wall-clock milliseconds. */
  readonly at: number;
}

/**
 * Makes a brief wait for its approval, like an issue that the product owner found ready. The command is a comment,
 * because a text cannot contain its own hash.
 * @returns the instruction, if this node cannot comment
 */
export async function announceBrief(
  announcement: Announcement,
  survey: Survey,
  step: StepContext,
): Promise<string | undefined> {
  const { number, url, textHash, untrusted, isPartial, origin } = announcement;
  const brief: Brief = {
    general: step.manifest.name,
    digest: survey.digest,
    textHash,
    base: survey.base,
    untrusted,
    ...(isPartial && { isPartial }),
  };
  if (getBrief(toIssueSubject(number, step), step.parts.tables)?.textHash !== textHash)
    await recordBrief(brief, announcement, step);
  const how = `To approve this version of the brief for the developer agent, comment \`/mindmesh ok ${textHash.slice(0, CODE_DIGITS)}\``;
  const waits = survey.frozen
    .map((each) => ` The draft for issue ${each.number} must be merged or closed first.`)
    .join('');
  const body = `${origin ? `This version was written for ${formatOrigin(origin)}\n\n` : ''}${how}.${waits}`;
  return (await commentOnce({ name: `approval ${textHash}`, number, body }, step))
    ? undefined
    : `${how} on ${url}.${waits}`;
}

function formatOrigin({ id, type, kind, actor, data }: MeshEvent): string {
  if (type === REPOSITORY_TASK_TYPE) return `a campaign (\`mindmesh explain ${id}\`).`;
  const url = (data.comment ?? data.review ?? data.pullRequest ?? data.issue ?? data.release ?? data.push)?.url;
  return `${data.comment ? 'a comment' : `the \`${kind}\` event`}${actor && ` by \`${actor}\``}${url ? `: ${url}` : '.'}`;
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
    v: WIRE_VERSION,
    type: 'conversation',
    at,
    eventId: assignment.eventId,
    slot: assignment.slot,
    conversationId: subject,
    issueNumber: number,
    repoFullName: event.repository,
    status: 'ready_for_dev',
    analysis: { brief: omitUndefined(brief) },
    textHash: brief.textHash,
    text,
    createdAt: known?.created_at ?? at,
  });
}

/** Returns false if this node cannot comment. */
export async function commentOnce(
  { name, number, body }: { readonly name: string; readonly number: number; readonly body: string },
  { task: { assignment, event, signal }, parts: { effects }, manifest }: StepContext,
): Promise<boolean> {
  if (assignment === undefined || effects?.serves('comment') !== true || manifest.approval.includes('comment'))
    return false;
  const effect = { name, key: sharedKey('proposals', name), target: { repository: event.repository, number }, body };
  const comment = effects.perform({ ...assignment, ...effect, kind: 'comment', hops: event.hops + 1 }, signal);
  return (await unlessRefused(comment, signal)) !== undefined;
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
  const isPartial = open.stamp.partial !== undefined;
  await announceBrief({ ...open, text, at, untrusted: 'an earlier proposal', isPartial }, survey, step);
}
