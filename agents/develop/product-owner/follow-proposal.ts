import { hasCategory } from '#protocols/errors.ts';
import { parseBrief } from '#protocols/work/proposal.ts';
import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { StepResult, TaskContext } from '#roles/general/workflow/workflow.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { findPriorWork } from '../developer/prior-work.ts';
import { CODE_DIGITS } from '../routing/approval-code.ts';
import { parseRelayFacts } from '../tables/development-rule.ts';
import { formatIssueText } from './conversation-store.ts';
import type { ProductOwnerParts } from './parts.ts';
import { upsertComment } from './split/upsert-comment.ts';

/**
 * Tracks a brief without a model. It stays `ready_for_dev` while it is open, so that its code can approve it again. A
 * closed one is `in_development` while its draft is open, which keeps its records beyond the retention.
 */
export async function followProposal(context: TaskContext, parts: ProductOwnerParts): Promise<StepResult<never>> {
  const { event, assignment, signal } = context;
  const { tables, forge, journal } = parts;
  const known = getConversation(event.subject, tables);
  const brief = parseBrief(known);
  if (!known || !brief || brief.manual === 'all' || forge === undefined || assignment === undefined)
    return { end: createNoteAnalysis('Skipped: a general proposed this issue.') };
  const number = known.issue_number;
  const issue = await forge.issue({ repository: event.repository, number }, signal).catch((error: unknown) => {
    if (!hasCategory(error, 'not-found')) throw error;
    return undefined;
  });
  const isOpen = issue?.state === 'open';
  const hasDraft = !isOpen && (await findPriorWork({ ...context, assignment }, { tables, forge })).open !== undefined;
  const status = isOpen ? 'ready_for_dev' : hasDraft ? 'in_development' : 'completed';
  const textHash = isOpen ? issueTextHash(issue) : known.textHash;
  const closedPull = parseRelayFacts(event)?.closedPull;
  const code = textHash === brief.textHash ? brief.code : undefined;
  if (status !== known.status || textHash !== known.textHash) {
    await journal.append({
      type: 'conversation',
      // Dated just after the record that it follows, so that a newer brief wins even if it has not arrived here.
      at: known.updated_at + 1,
      eventId: assignment.eventId,
      slot: assignment.slot,
      conversationId: known.id,
      issueNumber: number,
      repoFullName: known.repo_full_name,
      status,
      analysis: known.analysis ?? undefined,
      textHash,
      code,
      text: isOpen ? formatIssueText(issue) : undefined,
      createdAt: known.created_at,
    });
  }
  const name = closedPull === undefined ? `ready ${textHash}` : `closed ${closedPull}`;
  const comment = { name, text: formatFollowUp(code ?? textHash.slice(0, CODE_DIGITS), closedPull) };
  const isNews = closedPull !== undefined || textHash !== brief.textHash;
  const refused =
    isOpen && isNews && !issue.locked ? await upsertComment(comment, { context, reading: issue }, parts) : [];
  return isWait(refused)
    ? refused
    : { end: createNoteAnalysis(`The proposal is ${isOpen ? 'open' : 'closed'}.`), actions: refused };
}

export function formatFollowUp(code: string, closedPull?: number): string {
  const command = `\`/mindmesh ok ${code}\``;
  return closedPull === undefined
    ? `This proposal was edited, so earlier codes no longer work. To accept it as it is now, comment ${command}.`
    : `#${closedPull} was closed without being merged. To get a new pull request, comment ${command}.`;
}
