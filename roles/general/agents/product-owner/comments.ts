import { CODE_DIGITS } from '../../../policy/approval-code.ts';
import { renderBlocks, renderInline } from '../../markdown/outgoing.ts';
import { formatFooter, formatHeading, joinBlocks, type Signature } from '../../markdown/result-comment.ts';
import type { Analysis } from '../../workflow/analysis.ts';
import { formatProposal, type Proposal } from './split/proposal.ts';

interface Attribution extends Omit<Analysis, 'answer' | 'usage'> {
  /** Says what was not read of the issue. */
  readonly unread?: string;
}

/** Returns one comment with all questions. Says so if they come from rules. */
export function formatQuestionsComment(questions: readonly string[], by: Attribution, signature: Signature): string {
  const intro =
    by.engine === 'model'
      ? 'Before somebody builds this, please answer:'
      : 'Nobody has read this issue yet. Fixed rules suggest that something is missing; please answer what applies:';
  const { redact } = signature;
  return joinBlocks([
    formatHeading(signature),
    intro,
    questions.map((question, i) => `${i + 1}. ${renderInline(question, redact)}`).join('\n'),
    'Answer in a comment, or edit the issue.',
    by.unread ?? '',
    formatFooter(by, signature),
  ]);
}

export interface ReadyIssue {
  readonly description: string;
  readonly textHash: string;
  /** Code that approves the issue. Default: its hash. */
  readonly code?: string;
  /** Development requires an approval. */
  readonly isApprovalWanted: boolean;
  /** Number of the pull request whose closing led to this comment. */
  readonly closedPull?: number;
  readonly proposal?: Proposal;
}

/** Returns the comment for a clear issue: how it was understood, and what starts its development. */
export function formatReadyComment(ready: ReadyIssue, by: Attribution, signature: Signature): string {
  const { description, closedPull, proposal = {} } = ready;
  const { redact } = signature;
  const understood =
    by.engine === 'model' && description !== '' ? `**Understood as**\n\n${renderBlocks(description, redact)}` : '';
  return joinBlocks([
    formatHeading(signature),
    closedPull === undefined
      ? ''
      : `#${closedPull} was closed without a merge. Say here what should be different, before you approve again.`,
    by.engine === 'model'
      ? 'This is clear enough to build.'
      : 'Fixed rules find nothing missing. Nobody has judged the content.',
    proposal.isOversized === true ? formatProposal(proposal, redact) : '',
    understood,
    proposal.plan === undefined ? '' : formatProposal(proposal, redact),
    formatNextStep(ready),
    by.unread ?? '',
    formatFooter(by, signature),
  ]);
}

function formatNextStep({ textHash, code = textHash, isApprovalWanted, proposal }: ReadyIssue): string {
  if (textHash === '') return 'This issue is too long for an agent to develop: shorten it to less than 32 KiB.';
  const shortCode = code.slice(0, CODE_DIGITS);
  if (proposal?.plan !== undefined)
    return `Each part becomes a sub-issue once somebody with write access approves exactly this plan: \`/mindmesh ok ${shortCode}\`. For other parts, or for one pull request, say so in a comment.`;
  if (!isApprovalWanted) return `Development begins with exactly the current text of this issue: \`${shortCode}\`.`;
  return `Development begins once somebody with write access approves the issue as it is now, including its comments: \`/mindmesh ok ${shortCode}\`. An edited text needs a new approval.`;
}
