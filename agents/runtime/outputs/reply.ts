import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { getCommentPlace } from '#roles/policy/commands.ts';
import { linkReferences } from '../../context/markdown/outgoing.ts';
import { formatComment } from '../../context/markdown/result-comment.ts';
import { findUsedCommand, isNoReply } from '../../context/prompts/reply.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { findThreadTarget, toEffectTarget } from '../../context/task/tool-context.ts';
import { createSignature, hasFindingAtLeast, type Output } from './output.ts';
import { buildReplyLabels } from './outputs.ts';
import { loadPublishedAnswers, RESULT_EFFECT } from './repeated-findings.ts';

/**
 * Publishes the answer of a general that replies, with or without findings, unless it has nothing new to say.
 * @param news without findings that were published before
 */
export async function buildReplyOutputs(news: Analysis, step: StepContext, full: Analysis): Promise<Output[]> {
  return [...(await buildNewReply(news, step, full)), ...buildReplyLabels(full, step)];
}

async function buildNewReply(news: Analysis, step: StepContext, full: Analysis): Promise<Output[]> {
  const { assignment, event, general } = step.task;
  // On a pull request, the earlier answer may be in another thread.
  const mayRepeat =
    getCommentPlace(event) === 'pull request' || findUsedCommand(general.name, event, step.parts) !== undefined;
  const analysis = mayRepeat ? full : news;
  const { answer } = analysis;
  const isSilent = isNoReply(answer);
  if (hasFindingAtLeast(analysis, 'low'))
    return buildReply(isSilent ? { ...analysis, answer: { ...answer, summary: '' } } : analysis, step);
  if (isSilent || assignment === undefined) return [];
  const before = mayRepeat ? [] : await loadPublishedAnswers({ ...assignment, subject: event.subject }, step.parts);
  return before.some(({ summary }) => summary === answer.summary) ? [] : buildReply(analysis, step);
}

function buildReply(analysis: Analysis, step: StepContext): Output[] {
  const target = toEffectTarget(step.toolContext);
  if (target === undefined) return [];
  const thread = findThreadTarget(step.task.event);
  const body = linkReferences(formatComment(analysis, createSignature(step)));
  return [{ name: RESULT_EFFECT, intent: { kind: thread ? 'reply' : 'comment', target: thread ?? target, body } }];
}
