import type { Analysis } from '../../../roles/general/workflow/analysis.ts';
import { isNoReply } from '../../context/prompts/reply.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { hasFindingAtLeast, type Output } from './output.ts';
import { buildCommentOutputs } from './outputs.ts';
import { loadPublishedAnswers } from './repeated-findings.ts';

/**
 * Publishes the answer of a general that replies, with or without findings, unless it has nothing new to say.
 * @param analysis without findings that were published before
 */
export async function buildReplyOutputs(analysis: Analysis, step: StepContext): Promise<Output[]> {
  const { answer } = analysis;
  const isSilent = isNoReply(answer);
  if (hasFindingAtLeast(analysis, 'low'))
    return buildCommentOutputs(isSilent ? { ...analysis, answer: { ...answer, summary: '' } } : analysis, step);
  const { assignment, event } = step.task;
  if (isSilent || assignment === undefined) return [];
  const before = await loadPublishedAnswers({ ...assignment, subject: event.subject }, step.parts);
  return before.some(({ summary }) => summary === answer.summary) ? [] : buildCommentOutputs(analysis, step);
}
