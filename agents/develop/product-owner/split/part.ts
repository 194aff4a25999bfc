import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { StepResult } from '#roles/general/workflow/workflow.ts';
import { CODE_DIGITS } from '../../routing/approval-code.ts';
import { parseRelayFacts } from '../../tables/development-rule.ts';
import { listPartIssues } from '../../tables/issue-plan.ts';
import { countDevelopments } from '../../tables/rounds.ts';
import { computeApprovalCode } from '../approval-code.ts';
import { loadStoredConversation, recordConversation } from '../conversation-store.ts';
import type { IssueScope } from '../machine.ts';
import type { ProductOwnerParts } from '../parts.ts';
import { upsertComment } from './upsert-comment.ts';

export const BUILD_AGAIN =
  'Describe what should change in a comment, then comment `/mindmesh ok` to implement this part again.';

/**
 * Tracks a sub-issue. Its text was approved with the plan, so no model analyses it. An edit requires its own approval.
 */
export async function followPart(
  parent: string,
  scope: IssueScope,
  parts: ProductOwnerParts,
): Promise<StepResult<never>> {
  const { context, reading, known } = scope;
  const { subject } = context.event;
  const { textHash, isOpen } = reading;
  const { plan } = loadStoredConversation(parent, parts.tables) ?? {};
  const isPlanned = plan !== undefined && listPartIssues(parent, plan).some((part) => part.textHash === textHash);
  const isBegun = countDevelopments({ subject, textHash }, parts.tables) > 0;
  const status = isOpen ? (isPlanned || isBegun ? 'in_development' : 'ready_for_dev') : 'completed';
  // The developer of a part sees no untrusted comments, so the code depends on none.
  const uncommented = { ...scope, reading: { ...reading, comments: [] } };
  const code = status === 'ready_for_dev' ? await computeApprovalCode(uncommented, {}, parts) : undefined;
  if (known?.status !== status || known.textHash !== textHash)
    await recordConversation({ status, asked: [], code }, scope, parts);
  const closedPull = parseRelayFacts(context.event)?.closedPull;
  const comment =
    status === 'ready_for_dev'
      ? { name: `ready ${textHash}`, text: formatUnplanned(code ?? textHash) }
      : isOpen && closedPull !== undefined
        ? { name: `closed ${closedPull}`, text: `#${closedPull} was closed without being merged. ${BUILD_AGAIN}` }
        : undefined;
  const refused = comment === undefined ? [] : await upsertComment(comment, scope, parts);
  return isWait(refused)
    ? refused
    : { end: createNoteAnalysis(`Sub-issue of ${parent}, with status ${status}.`), actions: refused };
}

export function formatUnplanned(code: string): string {
  if (code === '') return 'This issue is too long for automatic development. Shorten it to less than 32 KiB.';
  return `This version of the issue is not part of an approved plan. Development starts when someone with write access comments \`/mindmesh ok ${code.slice(0, CODE_DIGITS)}\`, even if earlier parts are not done.`;
}
