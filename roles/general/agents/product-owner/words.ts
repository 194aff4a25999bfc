import { CODE_DIGITS } from '../../../policy/approval-code.ts';
import { oneLine, plain } from '../../markdown/outgoing.ts';
import { footerOf, headOf, joined, type Signature } from '../../markdown/result-comment.ts';
import type { Analysis } from '../../workflow/analysis.ts';

type By = Omit<Analysis, 'answer' | 'usage'>;

/** Returns one comment with all questions. Says so if they come from rules. */
export function questionsComment(questions: readonly string[], by: By, signature: Signature): string {
  const intro =
    by.engine === 'model'
      ? 'Before somebody builds this, please answer:'
      : 'Nobody has read this issue yet. Fixed rules suggest that something is missing; please answer what applies:';
  const { redact } = signature;
  return joined([
    headOf(signature),
    intro,
    questions.map((question, i) => `${i + 1}. ${oneLine(question, redact)}`).join('\n'),
    'Answer in a comment, or edit the issue.',
    footerOf(by, signature),
  ]);
}

export interface Ready {
  readonly description: string;
  readonly textHash: string;
  /** Code that approves the issue. Default: its hash. */
  readonly code?: string | undefined;
  /** Development requires an approval. */
  readonly isApprovalWanted: boolean;
}

/** Returns the comment for a clear issue: how it was understood, and what starts its development. */
export function readyComment(ready: Ready, by: By, signature: Signature): string {
  const { description } = ready;
  const { redact } = signature;
  const understood =
    by.engine === 'model' && description !== '' ? `**Understood as**\n\n${plain(description, redact)}` : '';
  return joined([
    headOf(signature),
    by.engine === 'model'
      ? 'This is clear enough to build.'
      : 'Fixed rules find nothing missing. Nobody has judged the content.',
    understood,
    nextStep(ready),
    footerOf(by, signature),
  ]);
}

function nextStep({ textHash, code = textHash, isApprovalWanted }: Ready): string {
  if (textHash === '') return 'This issue is too long for an agent to develop: shorten it to less than 32 KiB.';
  const shown = code.slice(0, CODE_DIGITS);
  if (!isApprovalWanted) return `Development begins with exactly the current text of this issue: \`${shown}\`.`;
  return `Development begins once somebody with write access approves the issue as it is now, including its comments: \`/mindmesh ok ${shown}\`. An edited text needs a new approval.`;
}
