import type { IssuePlan, PlanPart } from '#protocols/work/issue-plan.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { cleanSource } from '#roles/text/markdown/source.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { cleanLine, defusePlain } from '../../../context/markdown/commit-text.ts';
import { renderBlocks, renderInline } from '../../../context/markdown/outgoing.ts';
import { joinBlocks } from '../../../context/markdown/result-comment.ts';
import type { AgentParts } from '../../../context/task/agent-parts.ts';
import { countDevelopments } from '../../tables/rounds.ts';
import type { ProposedPart } from '../form.ts';
import type { IssueScope } from '../machine.ts';
import { hasBuilder, type ProductOwnerParts } from '../parts.ts';

export const MAX_PARTS = 8;
/** With the description, a plan must fit into one comment and one record. */
const MAX_PLAN_BYTES = 24_000;
const MAX_TITLE_CHARS = 120;

/** A plan requires its own approval code, so an issue that would be implemented without one is not split. */
export async function canSplit(
  { context: { event }, reading }: IssueScope,
  parts: ProductOwnerParts,
): Promise<boolean> {
  const { effects, tables, isApprovalWanted } = parts;
  if (effects?.serves('issue') !== true || !effects.serves('comment') || !isApprovalWanted(event.repository))
    return false;
  const { textHash } = reading;
  const approval = getRow(tables, 'approvals', tableKey(event.subject, textHash));
  const isUnused = (approval?.round ?? 0) >= countDevelopments({ subject: event.subject, textHash }, tables);
  if (approval?.verdict === 'approved' && approval.plan === undefined && isUnused) return false;
  return textHash !== '' && hasBuilder(parts) && (await parts.codeKey()) !== undefined;
}

export interface Proposal {
  /** Absent: the issue is built in one piece. */
  readonly plan?: IssuePlan;
  /** The model's parts exceed the limits. They are not truncated, because that would lose some of the issue. */
  readonly isOversized?: boolean;
}

/**
 * Converts a model's parts into the exact texts that are shown, approved and opened as sub-issues.
 * @param announced stays the plan if it has the same parts, so that its code stays valid
 */
export function toProposal(
  proposed: readonly ProposedPart[],
  announced: IssuePlan | undefined,
  { repository, runtime, redact }: Pick<AgentParts, 'runtime' | 'redact'> & { readonly repository: string },
): Proposal {
  const parts = proposed
    .map((part) => sanitizePart(part, repository, redact))
    .filter(({ title, text }) => title + text !== '');
  if (parts.length < 2) return {};
  const json = JSON.stringify(parts);
  if (parts.length > MAX_PARTS || Buffer.byteLength(json) > MAX_PLAN_BYTES) return { isOversized: true };
  const isSame = announced !== undefined && json === JSON.stringify(announced.parts);
  // The timestamp identifies a plan, so it must increase even if this node's clock is behind.
  const proposedAt = Math.max(Math.round(runtime.wall()), (announced?.proposedAt ?? 0) + 1);
  return { plan: isSame ? announced : { proposedAt, parts } };
}

function sanitizePart({ title, description }: ProposedPart, repository: string, redact: Redact): PlanPart {
  const line = cleanLine(title.trim() || description, redact);
  const shortened = [...line].slice(0, MAX_TITLE_CHARS).join('').trim();
  // Its tags are escaped, so they hide nothing.
  const text = redact(renderBlocks(cleanSource(description).value, redact)).trim();
  return { title: defusePlain(shortened, repository), text: text || renderInline(shortened, redact).trim() };
}

export function formatProposal({ plan, isOversized }: Proposal, redact: Redact): string {
  if (isOversized === true)
    return `The issue is too large for a plan of ${MAX_PARTS} short parts. Consider splitting it manually.`;
  if (plan === undefined) return '';
  return joinBlocks([
    `The issue is too large for one pull request. I propose ${plan.parts.length} parts. Each starts when the previous ones are merged.`,
    ...plan.parts.flatMap(({ title, text }, index) => [`#### Part ${index + 1}: ${renderInline(title, redact)}`, text]),
  ]);
}
