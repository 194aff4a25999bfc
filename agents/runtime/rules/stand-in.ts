import { MeshError } from '#protocols/errors.ts';
import { SCHEDULE_TYPE } from '#protocols/node-tools.ts';
import { getQuestionText } from '#protocols/work/question.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { isUnusableAnswer } from '#roles/policy/failure.ts';
import { isFromOtherOrg } from '#roles/policy/orgs/questions.ts';
import { isContextOverflow } from '#roles/ports/models/model.ts';
import { findUsedCommand } from '../../context/prompts/reply.ts';
import type { StepContext } from '../../context/task/step-context.ts';

/**
 * Lets the answer of the fixed rules stand in for a model's only if it has findings, or if somebody waits for it and
 * must learn that there is no answer. Otherwise the task fails, so that it waits or becomes a dead letter (W4).
 * @throws MeshError the error of the model, or `task-unanswered`, which is not retried
 */
export function requireAnswer(
  { answer }: Analysis,
  { error, reason, cause }: { readonly error?: MeshError; readonly reason: string; readonly cause?: string },
  step: StepContext,
): void {
  const isQuestion = getQuestionText(step.task.event) !== undefined;
  if (isAwaited(step) || (answer.findings.length > 0 && !isQuestion)) return;
  // The wait for the allowance is over. Anybody could fill the dead-letter queue this way.
  if (cause === 'allowance' && error === undefined) return;
  if (error !== undefined && !isFutile(error)) throw error;
  throw new MeshError('task-unanswered', { problem: error?.message ?? reason }, { fix: error?.fix, cause: error });
}

/** Whether another attempt would only pay the model for the same result. */
export function isFutile(error: MeshError): boolean {
  return isUnusableAnswer(error) || isContextOverflow(error);
}

/** False if nothing would repeat the task after a failure, as for a direct request, a trial or `mindmesh review`. */
export function isScheduled({ assignment, orders }: StepContext['task']): boolean {
  return assignment !== undefined && orders !== undefined;
}

/** Whether a client, a person who has asked or given a command, another general or another org waits for the answer. */
function isAwaited({ task, parts }: StepContext): boolean {
  const { general, event } = task;
  if (!isScheduled(task) || isFromOtherOrg(event)) return true;
  const isAsked = getQuestionText(event) !== undefined && event.type !== SCHEDULE_TYPE;
  return isAsked || findUsedCommand(general.name, event, parts) !== undefined;
}
