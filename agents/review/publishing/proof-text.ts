import { labelProof } from '#protocols/display/proof-text.ts';
import type { Proof } from '#protocols/work/proof.ts';
import type { ReviewThread } from '#roles/ports/forge/review-threads.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode, renderCodeBlock, renderInline, renderSuggestion } from '../../context/markdown/outgoing.ts';
import { joinBlocks } from '../../context/markdown/result-comment.ts';
import { isSuggestionTested } from '../remarks/proofs.ts';
import type { Remark } from '../remarks/remarks.ts';
import { splitReplacement } from './suggestion.ts';

interface ProofFacts {
  /** The newest commit. */
  readonly head: string;
  readonly redact: Redact;
}

interface ProofLayout {
  /** Whether the test passed with the fix that people see above the proof. */
  readonly isTested: boolean;
  /** Whether the test and its output are folded below. */
  readonly hasEvidence: boolean;
}

/** Formats the result and its commit, for a list whose items have their proofs elsewhere. */
export function formatProofResult(proof: Proof, { head, redact }: ProofFacts): string {
  const proved = proof.head;
  const label = labelProof(proof).replace(/^./, (letter) => letter.toUpperCase());
  return `**${label}** at ${proved === head ? '' : 'the earlier '}commit ${renderCode(proved.slice(0, 7), redact)}.`;
}

/** Formats the note for the inline comment of a remark, whose suggestion stays as it was posted. */
export function formatProofNote(remark: Remark, proof: Proof, thread: ReviewThread, facts: ProofFacts): string {
  const isTested = isSuggestionTested(remark, proof) && showsTestedFix(thread, proof, facts.redact);
  return formatProof(proof, { isTested, hasEvidence: true }, facts);
}

/** People may have edited the comment, and a later finding may have replaced the fix since it was posted. */
function showsTestedFix({ text, head, line }: ReviewThread, proof: Proof, redact: Redact): boolean {
  if (proof.passedWith?.kind !== 'suggestion') return false;
  const { replacement, endLine } = proof.passedWith;
  const shown = text.replaceAll('\r\n', '\n');
  if (!/^`{3,}suggestion$/m.test(shown)) return shown.includes(renderCodeBlock(replacement, redact));
  const block = renderSuggestion(splitReplacement(replacement), redact);
  return block !== undefined && shown.includes(block) && (head !== proof.head || line === endLine);
}

/** Formats a proof as blocks. Its texts come from a model and from the repository's code, so they are untrusted. */
export function formatProof(proof: Proof, { isTested, hasEvidence }: ProofLayout, facts: ProofFacts): string {
  const { redact } = facts;
  const sentences = [
    formatProofResult(proof, facts),
    describePass(proof, isTested, redact),
    renderInline(proof.reason, redact),
  ];
  const statement = sentences.filter(Boolean).join(' ');
  if (proof.test === undefined) return statement;
  if (!hasEvidence) return joinBlocks([statement, 'Details are omitted to fit the size limit.']);
  const text = joinBlocks([statement, formatEvidence(proof.test, isTested ? undefined : proof.passedWith, redact)]);
  // The whole text is masked again when it is posted. A mask across two blocks would turn code into prose.
  return redact(text) === text
    ? text
    : joinBlocks([statement, 'Details are omitted, because they may contain a secret.']);
}

function describePass({ result, passedWith }: Proof, isTested: boolean, redact: Redact): string {
  if (result !== 'reproduced' || passedWith === undefined) return '';
  const start = 'A new test failed there, and passed';
  if (isTested) return `${start} with exactly the suggested fix: **the suggestion is tested.**`;
  return passedWith.kind === 'base'
    ? `${start} at the base commit ${renderCode(passedWith.sha.slice(0, 7), redact)}. No fix is tested.`
    : `${start} with the fix that is folded below. Only that fix counts as tested.`;
}

function formatEvidence(test: NonNullable<Proof['test']>, fix: Proof['passedWith'], redact: Redact): string {
  const { patch, command, directory, output, isAltered } = test;
  const place = directory === '' || directory === '.' ? '' : ` in ${renderCode(directory, redact)}`;
  const fixBlocks = formatFix(fix, redact);
  return joinBlocks([
    `<details><summary>Test, command${fixBlocks === '' ? ' and output' : ', output and fix'}</summary>`,
    isAltered ? 'Test (masked or truncated):' : 'Test:',
    renderCodeBlock(patch, redact, 'diff'),
    `Command${place}:`,
    renderCodeBlock(command, redact),
    ...(output.trim() === '' ? [] : ['Output:', renderCodeBlock(output, redact)]),
    fixBlocks,
    '</details>',
  ]);
}

function formatFix(fix: Proof['passedWith'], redact: Redact): string {
  if (fix === undefined || fix.kind === 'base') return '';
  if (fix.kind === 'fix') return `Tested fix:\n\n${renderCodeBlock(fix.patch, redact, 'diff')}`;
  const range = fix.line === fix.endLine ? `line ${fix.line}` : `lines ${fix.line} to ${fix.endLine}`;
  if (fix.replacement === '') return `Tested fix: delete ${range}.`;
  return `Tested fix for ${range}:\n\n${renderCodeBlock(fix.replacement, redact)}`;
}
