import { plural } from '#lib/plural.ts';
import type { ReviewBody } from '#protocols/effects/effect-bodies.ts';
import { isWait, type Wait } from '#roles/general/workflow/waits.ts';
import { renderBlocks, renderCode, renderCodeBlock, renderSuggestion } from '../../../context/markdown/outgoing.ts';
import { joinBlocks } from '../../../context/markdown/result-comment.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { unlessRefused } from '../../../context/task/unless-refused.ts';
import { fetchChangedFiles } from '../../../repository/diff/changed-files.ts';
import { createFileReader } from '../../../repository/file-reader.ts';
import { performPlan } from '../../../review/default-workflow/publish.ts';
import { type Suggestion, validateSuggestion } from '../../../review/publishing/suggestion.ts';
import { findProtectionReason } from '../protected-paths.ts';
import type { PullAnswer } from '../pull/places.ts';
import type { Proposal, SuggestionState } from './proposal.ts';

type Proposed = Proposal['suggestions'][number];
type AnsweredSuggestion = SuggestionState & { readonly answer: NonNullable<SuggestionState['answer']> };

interface SortedSuggestions {
  readonly valid: readonly (readonly [Proposed, Suggestion])[];
  /** Shown as plain code: they may be correct, but the forge might apply them to the wrong lines. */
  readonly plain: readonly Proposed[];
  readonly dropped: number;
}

/** Posts one review with the suggestions that can be committed. @returns the reply that summarises them */
export async function offerSuggestions(state: AnsweredSuggestion, step: StepContext): Promise<PullAnswer | Wait> {
  const { proposal, unread } = state.answer;
  const { redact } = step.toolContext;
  const { valid, plain, dropped } = await sortSuggestions(state, step);
  const isWritten = valid.length > 0 && (await writeReview(valid, state, step));
  if (isWait(isWritten)) return isWritten;
  const asCode = [...(isWritten ? [] : valid.map(([proposed]) => proposed)), ...plain];
  const sentences = [
    `Nothing was pushed, run or tested, because ${state.obstacle}.`,
    isWritten && `Posted a review with ${plural(valid.length, 'suggestion')}.`,
    asCode.length > 0 && `Check and apply ${plural(asCode.length, 'change')} below manually.`,
    !isWritten && asCode.length === 0 && 'There are no suggestions.',
    dropped > 0 &&
      `Skipped ${plural(dropped, 'change')} that would break the syntax, do nothing, or touch a protected file.`,
    unread > 0 && `The model did not see ${plural(unread, 'changed file')} in full.`,
  ];
  const blocks = asCode.flatMap(({ path, line, endLine, replacement, why }) => [
    `${renderCode(`${path}:${line === endLine ? line : `${line}-${endLine}`}`, redact)}:`,
    renderBlocks(why, redact),
    replacement === '' ? 'Delete these lines.' : renderCodeBlock(replacement, redact),
  ]);
  const notes = renderBlocks(proposal.notes, redact);
  return { lead: sentences.filter(Boolean).join(' '), notes, details: joinBlocks(blocks) };
}

async function sortSuggestions({ head, answer }: AnsweredSuggestion, step: StepContext): Promise<SortedSuggestions> {
  const { forge, redact, signal } = step.toolContext;
  const files = (await unlessRefused(forge && fetchChangedFiles(step.toolContext, forge), signal))?.items ?? [];
  const source = { head, files, read: createFileReader(step.toolContext), syntax: step.parts.syntax, redact };
  const valid: (readonly [Proposed, Suggestion])[] = [];
  const plain: Proposed[] = [];
  for (const proposed of answer.proposal.suggestions) {
    const { path, line, endLine, replacement } = proposed;
    if (findProtectionReason(path) !== undefined || endLine < line) continue;
    const checked = await validateSuggestion({ path, line, head, fix: { endLine, replacement } }, source);
    if (checked === 'useless') continue;
    // The forge cannot commit overlapping suggestions.
    const overlaps = valid.some(([other]) => other.path === path && other.line <= endLine && line <= other.endLine);
    if (checked === 'unverified' || overlaps) plain.push(proposed);
    else valid.push([proposed, checked]);
  }
  return { valid, plain, dropped: answer.proposal.suggestions.length - valid.length - plain.length };
}

/** Returns false if this node posts no reviews, or a person denied this one. */
async function writeReview(
  valid: SortedSuggestions['valid'],
  { head, review: { number } }: AnsweredSuggestion,
  step: StepContext,
): Promise<boolean | Wait> {
  const { repository, redact } = step.toolContext;
  if (step.parts.effects?.serves('review') !== true) return false;
  const comments = valid.map(([{ path, why }, { from, to, lines }]) => ({
    path,
    line: to,
    ...(from < to && { startLine: from }),
    text: joinBlocks([renderBlocks(why, redact), renderSuggestion(lines, redact) ?? '']),
  }));
  const text = `Suggestions requested by ${renderCode(step.task.event.actor, redact)}. They have not been tested.`;
  const body: ReviewBody = { sha: head, text, comments };
  const hops = step.task.event.hops + 1;
  const refused = await performPlan(
    [{ name: 'suggestions', kind: 'review', target: { repository, number }, body, hops }],
    step,
  );
  return isWait(refused) ? refused : refused.length === 0;
}
