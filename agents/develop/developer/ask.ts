import { MeshError } from '#protocols/errors.ts';
import type { AuditedAction } from '#roles/general/workflow/workflow.ts';
import type { Message, OutputFormat } from '#roles/ports/models/model.ts';
import type { PromptSpace } from '../../runtime/loop/agent.ts';
import { estimateTokens } from '../../runtime/loop/budget.ts';
import { type StopReason, think } from '../../runtime/loop/think.ts';
import { appendMessages, countUsedTokens, restartConversation } from '../../runtime/loop/transcript.ts';
import type { DeveloperStep } from './prompts/developer-step.ts';
import { buildFirstPrompt } from './prompts/first-prompt.ts';
import { buildFollowUp } from './prompts/follow-up.ts';
import type { Stage } from './prompts/tasks.ts';
import type { DeveloperState } from './state.ts';
import { adoptTranscript, type Conversation, EMPTY_CONVERSATION, toChanges } from './tools/conversation.ts';
import { listWorkTools, toWorkToolSpecs } from './tools/tools.ts';

type ConversingState = DeveloperState & { readonly dialogue: Conversation };

type Reply<T> = { readonly state: ConversingState; readonly actions: readonly AuditedAction[] } & (
  | { readonly next: 'act' | 'think' }
  | { readonly next: 'answer'; readonly answer: T }
);

/** Share of the remaining tokens that the plan or one attempt may spend on tools: later attempts need some too. */
const TOKEN_SHARES: Readonly<Record<Stage, number>> = { plan: 0.2, write: 0.6 };

/**
 * Gives the model its next turn in the conversation of the task.
 * @throws MeshError `session-over-budget`, after which an operator can raise the budget and resume the task
 */
export async function askModel<T>(
  stage: Stage,
  form: OutputFormat<T>,
  before: DeveloperState,
  step: DeveloperStep,
): Promise<Reply<T> | ({ readonly next: 'stop' } & StopReason)> {
  const state = await continueConversation(stage, before, step);
  const { manifest, parts } = step;
  const { budget } = manifest;
  let { dialogue } = state;
  const { attempt } = dialogue;
  // The time budget covers the whole task. Writing code is slow, so one answer may use all remaining time.
  const began = parts.runtime.wall() - (state.workedMs ?? 0);
  const transcript = { ...dialogue.transcript, began, leftAt: undefined, usage: state.usage };
  const prompt = async (space: PromptSpace) => {
    if (dialogue.prompt.length === 0) {
      const { messages, shown } = await buildFirstPrompt(stage, state, space, step);
      dialogue = { ...dialogue, prompt: messages, tools: space.tools.map(({ name }) => name), seen: [...shown] };
    }
    return { messages: dialogue.prompt };
  };
  const used = countUsedTokens(transcript);
  const estimateRequest = () => estimateTokens([...dialogue.prompt, ...transcript.messages]);
  const share = TOKEN_SHARES[stage] * (budget.tokens - attempt.tokens);
  const agent = {
    form,
    prompt,
    tools: async () => toWorkToolSpecs(dialogue.prompt.length > 0 ? dialogue.tools : listWorkTools(manifest)),
    budget: { ...budget, turns: attempt.turns + budget.turns, perBatch: false },
    isLast: used - attempt.tokens + 2 * estimateRequest() > share,
    isLong: true,
  };
  const turn = await think(transcript, agent, step, parts.model);
  if (turn.next === 'stop') {
    const tokens = { limit: budget.tokens, used, wanted: estimateRequest() };
    if (turn.error === undefined && used + tokens.wanted > tokens.limit)
      throw new MeshError('session-over-budget', { general: step.task.general.name, ...tokens });
    return turn;
  }
  const { actions, isContextFull: isFull } = turn;
  const { usage, messages } = turn.transcript;
  const next = { ...state, usage, dialogue: { ...adoptTranscript(dialogue, turn.transcript), isFull } };
  if (turn.next === 'answer')
    return { next: 'answer', answer: turn.answer, state: { ...next, model: turn.model }, actions };
  return { next: turn.next, state: messages.length === 0 ? restart(next, step) : next, actions };
}

/** After an answer, starts the next attempt: in the same conversation if the context window allows it. */
async function continueConversation(
  stage: Stage,
  state: DeveloperState,
  step: DeveloperStep,
): Promise<ConversingState> {
  const { dialogue = EMPTY_CONVERSATION } = state;
  const { transcript } = dialogue;
  if (state.dialogue !== undefined && !isAnswer(transcript.messages.at(-1))) return { ...state, dialogue };
  const attempt = { stage, turns: transcript.turns, tokens: countUsedTokens({ ...transcript, usage: state.usage }) };
  const followUp = state.dialogue && !dialogue.isFull ? await buildFollowUp(state, dialogue, step) : undefined;
  if (followUp === undefined) return restart({ ...state, dialogue: { ...dialogue, attempt } }, step);
  const continued = appendMessages(transcript, { role: 'user', text: followUp.text });
  const seen = [...dialogue.seen, ...followUp.shown];
  return { ...state, dialogue: { ...dialogue, transcript: continued, seen, attempt } };
}

function isAnswer(message: Message | undefined): boolean {
  return message?.role === 'assistant' && message.calls === undefined;
}

/** Starts a new conversation. What the tools have changed is kept, and its first prompt shows it. */
function restart(state: ConversingState, { parts }: DeveloperStep): ConversingState {
  const { transcript, attempt, draft } = state.dialogue;
  const restarted = restartConversation(transcript, parts.runtime.wall());
  const changes = [...state.changes, ...toChanges(draft, state.changes.at(-1)?.commitMessage ?? state.issue.title)];
  return { ...state, changes, dialogue: { ...EMPTY_CONVERSATION, transcript: restarted, attempt } };
}
