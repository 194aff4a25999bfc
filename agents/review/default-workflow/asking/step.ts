import { MAX_HOPS } from '#protocols/effects/marker.ts';
import { getQuestionText } from '#protocols/work/question.ts';
import { canAgentWrite, mayUseNodeTools } from '#roles/policy/allowed-tools.ts';
import { isFromOtherOrg } from '#roles/policy/orgs/questions.ts';
import { isForChat } from '../../../context/prompts/reply.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import type { Transcript } from '../../../runtime/loop/transcript.ts';

/** A question gets a plain text answer, without the labels, lines and data of other events. */
export function adaptToQuestion(step: StepContext): StepContext {
  if (getQuestionText(step.task.event) === undefined) return step;
  const { data: _, ...manifest } = step.manifest;
  const output = isForChat(manifest, step.task.event) ? 'chat' : 'comment';
  return { ...step, manifest: { ...manifest, output } };
}

/** Adds `ask_general` where the task can wait for an answer. Only the default workflow can, so no other workflow offers it. */
export function withAskTool(step: StepContext): StepContext {
  const { task, manifest, parts } = step;
  const { event, assignment } = task;
  const canWait = assignment !== undefined && parts.roster !== undefined && !isFromOtherOrg(event);
  // An untrusted author must neither start work in other clusters nor learn their names.
  const isTrusted = canAgentWrite(step.trust) || mayUseNodeTools(event);
  const canAsk = canWait && isTrusted && manifest.tools.includes('ask_general') && event.hops < MAX_HOPS;
  return canAsk ? { ...step, allowed: [...step.allowed, 'ask_general'] } : step;
}

/** Limits the budget of a child to the tokens and the time that its parent has given it. */
export function withInheritedBudget(step: StepContext, { began }: Pick<Transcript, 'began'>): StepContext {
  const { tokens, deadline } = step.task.event.data.question ?? {};
  if (tokens === undefined || deadline === undefined) return step;
  const { budget } = step.manifest;
  const inherited = {
    turns: budget.turns,
    tokens: Math.min(budget.tokens, tokens),
    seconds: Math.min(budget.seconds, Math.max(0, Math.floor((deadline - began) / 1_000))),
    perBatch: false,
  };
  return { ...step, manifest: { ...step.manifest, budget: inherited } };
}
