import type { Budget } from '#protocols/manifest.ts';
import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { StepResult } from '#roles/general/workflow/workflow.ts';
import { loadSettingsWithProblems } from '../../../context/settings/repository-settings.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { act } from '../../../runtime/loop/act.ts';
import type { PromptSpace } from '../../../runtime/loop/agent.ts';
import { type StopReason, think } from '../../../runtime/loop/think.ts';
import { grantTools } from '../../../runtime/loop/toolbox.ts';
import { NO_MODEL } from '../../../runtime/rules/offline-rules.ts';
import { toToolSpecs } from '../../../runtime/tools/tools.ts';
import { buildPrompt, listReadingTools } from './prompt.ts';
import { NO_ALLOWANCE, NO_ANSWER } from './reply-text.ts';
import { type ConversationState, VerdictSchema } from './state.ts';

/** Upper limits: a manifest may allow less. */
const BUDGET = { turns: 6, tokens: 200_000, seconds: 600 } as const;
const FORM = { name: 'reply', schema: VerdictSchema };
const MAX_SUMMARY_CHARS = 6_000;

/** Calls the model once. The request is interactive, so it does not wait for an unavailable model. */
export async function askModel(state: ConversationState, step: StepContext): Promise<StepResult<ConversationState>> {
  const { task, parts } = step;
  const { model, runtime } = parts;
  if (model === undefined) return giveUp(state, { cause: 'no-model', reason: NO_MODEL });
  const settings = await loadSettingsWithProblems(step.toolContext);
  if (settings.lacksExclusions === true)
    return giveUp(state, { cause: 'settings', reason: settings.problems.join('; ') });
  const agent = {
    form: FORM,
    budget: limitBudget(step.manifest.budget),
    tools: async () => toToolSpecs(listReadingTools(state.conversation, step)),
    prompt: (space: PromptSpace) => buildPrompt(state.conversation, space, step),
  };
  const turn = await think(state.transcript, agent, step, model);
  const { actions } = turn;
  if (turn.next === 'stop') {
    const facts = { eventId: task.event.id, code: turn.error?.code, problem: turn.reason };
    if (turn.error !== undefined) runtime.log.warn(facts, 'model failed; the comment is not answered');
    return { ...giveUp(state, turn), actions };
  }
  if (turn.next !== 'answer') return { to: turn.next, state: { ...state, transcript: turn.transcript }, actions };
  const reply = step.toolContext.redact(turn.answer.reply ?? '').trim();
  const answered = { ...state, transcript: { ...turn.transcript, messages: [] } };
  if (reply === '' && state.conversation.isCommand)
    return giveUp(answered, { cause: 'answer', reason: 'the model returned an empty answer' });
  const summary = reply.slice(0, MAX_SUMMARY_CHARS) || 'The comment needs no answer.';
  const analysis = {
    ...createNoteAnalysis(summary),
    engine: 'model',
    model: turn.model,
    usage: turn.transcript.usage,
  } as const;
  return {
    to: 'record',
    state: { ...state, verdict: { ...turn.answer, reply }, transcript: { ...answered.transcript, analysis } },
    actions,
  };
}

export async function callTools(state: ConversationState, step: StepContext): Promise<StepResult<ConversationState>> {
  const acted = await act(state.transcript, grantTools(listReadingTools(state.conversation, step), step), step);
  return isWait(acted)
    ? acted
    : { to: 'think', state: { ...state, transcript: acted.transcript }, actions: acted.actions };
}

function giveUp(state: ConversationState, { cause, reason }: StopReason): StepResult<ConversationState> {
  const incomplete = { state: 'not-done', cause, problem: reason } as const;
  const text = cause === 'allowance' ? NO_ALLOWANCE : NO_ANSWER;
  const analysis = { ...createNoteAnalysis(text), usage: state.transcript.usage, incomplete };
  return {
    to: 'reply',
    state: { ...state, text, transcript: { ...state.transcript, messages: [], analysis } },
  };
}

function limitBudget(budget: Budget): Budget {
  const limit = (name: keyof typeof BUDGET) => Math.min(budget[name], BUDGET[name]);
  return { turns: limit('turns'), tokens: limit('tokens'), seconds: limit('seconds'), perBatch: false };
}
