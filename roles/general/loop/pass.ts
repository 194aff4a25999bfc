import { parseReviewCommand } from '../../policy/review.ts';
import { isPathSelected } from '../../text/patterns/selection.ts';
import type { StepContext } from '../context/step-context.ts';
import { findSkipReason } from '../diff/changed-files.ts';
import type { ReviewScope } from '../diff/scope.ts';
import { hasOpenRemarks } from '../review/reviewing.ts';
import { type Analysis, createNoteAnalysis } from '../workflow/analysis.ts';
import type { Transcript } from './transcript.ts';

/** Returns the answer of a general whose field the change does not touch; undefined if a model must read it. */
export function passIfUnconcerned(
  { files, isCut, since }: ReviewScope,
  transcript: Transcript,
  step: StepContext,
): Analysis | undefined {
  const { appliesTo } = step.manifest;
  // Only a model can settle a remark, and a list that is cut may hide a file of the field.
  if (appliesTo === undefined || isCut || transcript.turns > 0 || hasOpenRemarks(transcript) || isDemanded(step))
    return undefined;
  const { paths, minFiles = Number.POSITIVE_INFINITY } = appliesTo;
  const source = files.filter((file) => findSkipReason(file) === undefined);
  const isInField = source.some(({ path, previousPath = path }) =>
    [path, previousPath].some((each) => isPathSelected(paths, each)),
  );
  if (isInField || source.length >= minFiles) return undefined;
  const change = since === undefined ? 'the change touches' : `the commits since ${since.slice(0, 7)} touch`;
  const size = Number.isFinite(minFiles) ? `, and fewer than ${minFiles} files in all` : '';
  const reason = `${change} no file in the field of this general${size}`;
  return { ...createNoteAnalysis(`Passed without a model: ${reason} (appliesTo in its manifest).`), passed: reason };
}

/** Whether a person chose the generals, or asked for a full review. */
function isDemanded({ task: { event } }: StepContext): boolean {
  const command = parseReviewCommand(event);
  return event.data.asked?.generals !== undefined || (command?.name === 'review' && command.isFull);
}
