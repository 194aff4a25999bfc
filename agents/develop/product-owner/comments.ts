import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { renderBlocks, renderInline } from '../../context/markdown/outgoing.ts';
import { formatFooter, formatHeading, joinBlocks, type Signature } from '../../context/markdown/result-comment.ts';
import { markQuestion } from '../../repository/issues/own-questions.ts';
import { formatCodeMarker, markDescription } from '../../repository/issues/ready-comment.ts';
import { CODE_DIGITS } from '../routing/approval-code.ts';
import { formatProposal, type Proposal } from './split/proposal.ts';

interface Attribution extends Omit<Analysis, 'answer' | 'usage'> {
  /** A note on the parts of the issue that were not read. */
  readonly unread?: string;
}

/** Returns one comment with all questions. Says so if they come from rules. */
export function formatQuestionsComment(questions: readonly string[], by: Attribution, signature: Signature): string {
  const intro = getAnswerer(by).judges
    ? 'Please answer these questions before development starts:'
    : 'No model has read this issue. Fixed rules suggest that details are missing. Please answer the questions that apply:';
  const { redact } = signature;
  return joinBlocks([
    formatHeading(signature),
    intro,
    markQuestion(questions.map((question, i) => `${i + 1}. ${renderInline(question, redact)}`).join('\n')),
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
  /** False if no node may build it. Default: true. */
  readonly isBuildable?: boolean;
  /** Number of the pull request whose closing led to this comment. */
  readonly closedPull?: number;
  readonly proposal?: Proposal;
}

/** Returns the comment for a clear issue: how it was understood, and what starts its development. */
export function formatReadyComment(ready: ReadyIssue, by: Attribution, signature: Signature): string {
  const { description, textHash, code = textHash, closedPull, proposal = {} } = ready;
  const { redact } = signature;
  const shortCode = code.slice(0, CODE_DIGITS);
  const understood = getAnswerer(by).judges && description !== '' ? renderBlocks(description, redact) : '';
  // The developer of a part reads only its sub-issue, and nobody develops a text without a hash.
  const isForDeveloper = understood !== '' && proposal.plan === undefined && textHash !== '';
  return joinBlocks([
    formatHeading(signature),
    closedPull === undefined
      ? ''
      : `#${closedPull} was closed without being merged. Describe what should change in a comment before you approve again.`,
    getAnswerer(by).judges
      ? 'This issue is ready for development.'
      : 'Fixed rules found no missing details. No model has evaluated the content.',
    proposal.isOversized === true ? formatProposal(proposal, redact) : '',
    understood === '' ? '' : '**Understood as**',
    isForDeveloper ? markDescription(understood) : understood,
    proposal.plan === undefined ? '' : formatProposal(proposal, redact),
    formatNextStep(ready, shortCode),
    by.unread ?? '',
    formatFooter(by, signature),
    isForDeveloper ? formatCodeMarker(shortCode) : '',
  ]);
}

function formatNextStep({ textHash, isApprovalWanted, isBuildable, proposal }: ReadyIssue, shortCode: string): string {
  if (isBuildable === false) return 'Automatic development is not enabled, so implement this issue manually.';
  if (textHash === '') return 'This issue is too long for automatic development. Shorten it to less than 32 KiB.';
  if (proposal?.plan !== undefined)
    return `Each part becomes a sub-issue when someone with write access approves this plan by commenting \`/mindmesh ok ${shortCode}\`. To get a different split or a single pull request, ask in a comment.`;
  if (!isApprovalWanted) return `Development begins with the current version of this issue: \`${shortCode}\`.`;
  return `Development begins when someone with write access comments \`/mindmesh ok ${shortCode}\`. That approves the current version of this issue and its comments, so an edit requires a new approval.`;
}
