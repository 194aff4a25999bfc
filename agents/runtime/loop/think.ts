import { runWithTimeout } from '#lib/timeout.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { hasTrait } from '#protocols/generals.ts';
import { buildSlotId } from '#protocols/ids.ts';
import { orgUsageAccount } from '#protocols/orgs/lent-work.ts';
import { ALLOWANCE } from '#protocols/work/allowance.ts';
import { type AssumedContext, CONTEXT_FULL, type ContextFull } from '#protocols/work/context-window.ts';
import type { AuditedAction, TaskContext } from '#roles/general/workflow/workflow.ts';
import { canApprove } from '#roles/policy/approvers.ts';
import { shutdownError } from '#roles/policy/failure.ts';
import {
  isContextOverflow,
  isModelFailure,
  type Message,
  type Model,
  type Spender,
  type ToolSpec,
  type TurnReply,
} from '#roles/ports/models/model.ts';
import { findOutsider } from '../../context/task/outsider.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { describeModelFailure, type FallbackReason } from '../rules/offline-rules.ts';
import { isScheduled } from '../rules/stand-in.ts';
import type { Agent, Prompt } from './agent.ts';
import { BYTES_PER_TOKEN, checkBudget, computeSpent, countBytes, describeExpiry } from './budget.ts';
import { countPromptTokens, countRemovableBytes, removeOldResults } from './context-window.ts';
import { selectModelClass } from './model-class.ts';
import { addUsage, appendMessages, restartConversation, resumeTranscript, type Transcript } from './transcript.ts';

/** Why no further turn is possible. */
export interface StopReason extends FallbackReason {
  /** The model's failure. Absent if the task's budget is exhausted, or it may wait no longer for the allowance. */
  readonly error?: MeshError;
}

/**
 * - act: the last message of the transcript has tool calls
 * - think: an operator's message followed the answer, or the server rejected the prompt as too long. Without messages,
 *   the transcript starts a new conversation.
 * - answer: the last message of the transcript is the answer
 */
type Outcome<T, S> =
  | { readonly next: 'act' | 'think'; readonly transcript: S }
  | ({ readonly next: 'answer'; readonly transcript: S; readonly answer: T } & Pick<TurnReply, 'model' | 'isRepaired'>)
  | ({ readonly next: 'stop' } & StopReason);

export type Turn<T, S = Transcript, P = Prompt> = Outcome<T, S> & {
  readonly prompt: P;
  /** The model had no tools because the context window is full. */
  readonly isContextFull: boolean;
  /** Absent if the size of the context window is known. */
  readonly assumed?: AssumedContext;
  readonly actions: readonly AuditedAction[];
};

/** In a smaller context window, tools and their results would leave too little space for the task. */
export const MIN_TOKENS_FOR_TOOLS = 8_000;
/** Tools are not called unless the context window has space for a result of this size. */
const MIN_RESULT_BYTES = 3_000;
/** After a prompt that was too long, the next has at most this share of its size. */
const SHRINK_FACTOR = 0.75;
/** Share of the context window that is freed beyond the need, so that the next turns can use the provider's cache. */
const REMOVAL_SHARE = 0.2;

export const TOOLS_ENDED =
  'You cannot call tools in this turn. Give your answer now, and say in it what you could not check.';

/**
 * The first step of the loop: asks the model once. The caller saves the transcript before it calls `act`, so that a
 * kill at any moment repeats no answered turn.
 */
export async function think<T, S extends Transcript, P extends Prompt>(
  before: S,
  agent: Agent<T, P>,
  step: StepContext,
  model: Model,
): Promise<Turn<T, S, P>> {
  const { task, manifest, parts } = step;
  const { budget = manifest.budget } = agent;
  const resumed = withOperatorMessages(resumeTranscript(before, parts.runtime.wall()), task);
  const { tokens, assumed } = await measureContext(step, model);
  const maxTokens = Math.min(tokens, before.promptLimit ?? tokens);
  // Servers require the tools that the transcript has called.
  const hasTools = maxTokens >= MIN_TOKENS_FOR_TOOLS || before.messages.some(({ role }) => role === 'tool');
  const tools = (hasTools && (await agent.tools?.())) || [];
  const spareTokens = (fixed: readonly Message[]) =>
    (maxTokens - countPromptTokens(fixed, tools)) / (tools.length > 0 ? 2 : 1);
  const prompt = await agent.prompt({ tools, maxTokens, spareTokens });

  const countFreeBytes = ({ messages }: Transcript) =>
    (maxTokens - countPromptTokens([...prompt.messages, ...messages], tools)) * BYTES_PER_TOKEN;
  const fitted = fitIntoContext(resumed, countFreeBytes(resumed), maxTokens);
  const room = countFreeBytes(fitted) + countRemovableBytes(fitted.messages);
  const verdict = checkBudget(fitted, [...prompt.messages, ...fitted.messages], budget, parts.runtime.wall());
  const isContextFull = hasTools ? tools.length > 0 && room < MIN_RESULT_BYTES : agent.tools !== undefined;
  const removed = fitted.dropped - before.dropped;
  const payload = { removed, toolsEnded: isContextFull, assumed } satisfies ContextFull;
  const actions = removed > 0 || isContextFull ? [{ type: CONTEXT_FULL, name: `turn-${before.turns}`, payload }] : [];
  const common = { prompt, isContextFull, assumed, actions };
  if (verdict.action === 'stop')
    return { ...common, next: 'stop', reason: verdict.reason, cause: verdict.isLate ? 'answer' : 'size' };

  const canCallTools = verdict.action === 'go on' && agent.isLast !== true && tools.length > 0 && !isContextFull;
  const transcript =
    canCallTools || tools.length === 0 ? fitted : appendMessages(fitted, { role: 'user', text: TOOLS_ENDED });
  const request = { agent: { ...agent, budget }, prompt, tools, canCallTools, room };
  const outcome = await askModel(transcript, request, step, model);
  if (outcome.next !== 'answer') return { ...common, ...outcome };
  // A message that arrived during the final turn would never be read.
  const steered = withOperatorMessages(outcome.transcript, task);
  const needsTurn =
    steered !== outcome.transcript &&
    checkBudget(steered, [...prompt.messages, ...steered.messages], budget, parts.runtime.wall()).action !== 'stop';
  return needsTurn ? { ...common, next: 'think', transcript: steered } : { ...common, ...outcome };
}

export async function measureContext(
  { task, manifest }: StepContext,
  model: Model,
): Promise<{ readonly tokens: number; readonly assumed?: ReturnType<NonNullable<Model['assumedContext']>> }> {
  const [modelClass, name] = [selectModelClass(manifest, task.event), task.assignment?.model];
  await model.prepare?.({ modelClass, model: name, signal: task.signal });
  return {
    tokens: model.promptTokens?.(modelClass, name) ?? Number.POSITIVE_INFINITY,
    assumed: model.assumedContext?.(modelClass, name),
  };
}

/** Adds the operator's instructions since the last turn. Unlike all other authors, operators are trusted. */
function withOperatorMessages<S extends Transcript>(transcript: S, { orders }: TaskContext): S {
  const instructions = orders?.().said ?? [];
  const texts = instructions.slice(transcript.said).map(({ by, text }) => `The operator (${by}) says: ${text}`);
  if (texts.length === 0) return transcript;
  return { ...appendMessages(transcript, { role: 'user', text: texts.join('\n\n') }), said: instructions.length };
}

function fitIntoContext<S extends Transcript>(transcript: S, freeBytes: number, maxTokens: number): S {
  if (freeBytes >= 0) return transcript;
  const removal = { needed: -freeBytes, wanted: REMOVAL_SHARE * maxTokens * BYTES_PER_TOKEN - freeBytes };
  const { messages, count } = removeOldResults(transcript.messages, removal);
  return { ...transcript, messages, dropped: transcript.dropped + count };
}

interface ModelRequest<T> {
  readonly agent: Required<Pick<Agent<T>, 'form' | 'budget'>> & Pick<Agent<T>, 'isLong'>;
  readonly prompt: Prompt;
  readonly tools: readonly ToolSpec[];
  readonly canCallTools: boolean;
  /** Bytes of the context window for the reply and the results of its calls. */
  readonly room: number;
}

async function askModel<T, S extends Transcript>(
  transcript: S,
  { agent: { form, budget, isLong }, prompt, tools, canCallTools, room }: ModelRequest<T>,
  step: StepContext,
  model: Model,
): Promise<Outcome<T, S>> {
  const { task, manifest } = step;
  const { runtime } = step.parts;
  const messages = [...prompt.messages, ...transcript.messages];
  const request = {
    messages: messages.map(toModelMessage),
    // Also sent when the model must answer: servers require the tools that the transcript has called.
    ...(tools.length > 0 && { tools, ...(!canCallTools && { toolChoice: 'none' as const }) }),
    form,
    isLong,
    modelClass: selectModelClass(manifest, task.event),
    model: task.assignment?.model,
    spender: { ...resolveSpender(task), outsider: findTaskOutsider(step) },
    session: { limit: budget.tokens, used: computeSpent(transcript, budget).tokens },
  };
  const deadline = transcript.began + budget.seconds * 1_000;
  const limits = { ms: Math.max(1, deadline - runtime.wall()), signal: task.signal, late: createUnavailableError };
  let reply: TurnReply<T>;
  try {
    reply = await runWithTimeout((signal) => model.turn({ ...request, signal }), limits, runtime);
  } catch (error) {
    if (task.signal.aborted) throw shutdownError({ cause: error });
    if (!isModelFailure(error)) throw error;
    if (hasCode(error, 'allowance-spent') && runtime.wall() >= Date.parse(task.event.time) + ALLOWANCE.maxWaitMs)
      return { next: 'stop', ...describeModelFailure(error) };
    const tokens = countPromptTokens(messages, tools);
    // A prompt above the limit could not be made any shorter, unless a new conversation drops earlier turns.
    const canShrink =
      tokens <= (transcript.promptLimit ?? tokens) || transcript.messages.some(({ role }) => role === 'assistant');
    if (isContextOverflow(error) && canShrink)
      return { next: 'think', transcript: shrink(transcript, tokens, runtime.wall()) };
    // An expired time budget is final, whatever used it up.
    const isExpired = runtime.wall() >= deadline && hasCode(error, 'model-unavailable');
    return isExpired
      ? { next: 'stop', reason: `${describeExpiry(budget)}: ${error.message}`, cause: 'answer' }
      : toFailure(error);
  }
  const { text, calls, reasoning, value } = reply;
  if (value === undefined && !canCallTools) return toFailure(createNonsenseError(reply.model));
  const message: Message =
    value === undefined ? { role: 'assistant', text, calls, reasoning } : { role: 'assistant', text };
  const next = {
    ...appendMessages(transcript, message),
    turns: transcript.turns + 1,
    usage: addUsage(transcript.usage, reply.usage),
    leftAt: runtime.wall(),
    room: Number.isFinite(room) ? Math.max(0, Math.floor(room) - countBytes([message])) : undefined,
  };
  return value === undefined
    ? { next: 'act', transcript: next }
    : { next: 'answer', transcript: next, answer: value, model: reply.model, isRepaired: reply.isRepaired };
}

/** Lowers the limit after a rejected prompt. The conversation continues if removing old results is enough. */
function shrink<S extends Transcript>(transcript: S, tokens: number, now: number): S {
  const promptLimit = Math.floor(Math.min(tokens, transcript.promptLimit ?? tokens) * SHRINK_FACTOR);
  const canContinue = countRemovableBytes(transcript.messages) >= (tokens - promptLimit) * BYTES_PER_TOKEN;
  const messages = transcript.messages.filter(
    ({ text }, index, { length }) => index < length - 1 || text !== TOOLS_ENDED,
  );
  return {
    ...(canContinue ? { ...transcript, messages, leftAt: now } : restartConversation(transcript, now)),
    promptLimit,
  };
}

function toFailure(error: MeshError): { readonly next: 'stop' } & StopReason {
  return { next: 'stop', ...describeModelFailure(error), error };
}

/** Drops what is no part of the prompt and so must not affect the key of the answer cache. */
function toModelMessage(message: Message): Message {
  return message.role === 'tool' ? { role: 'tool', callId: message.callId, text: message.text } : message;
}

function createUnavailableError(problem: string): MeshError {
  return new MeshError('model-unavailable', { model: 'of this general', problem });
}

function createNonsenseError(model: string): MeshError {
  return new MeshError(
    'model-nonsense',
    { model, problem: 'it called tools instead of answering' },
    { fix: 'Use a model and a server that support `tool_choice: none`.' },
  );
}

function findTaskOutsider({ task, parts }: StepContext): string | undefined {
  const { general, event, actorPermission } = task;
  // An operator starts every task that is not scheduled, and the developer builds only what was approved.
  if (!isScheduled(task) || hasTrait(general.name, 'develops')) return undefined;
  // The configuration may name approvers who have no write access.
  const { review, comment = review } = event.data;
  const isByApprover = comment !== undefined && canApprove(event, comment, parts.approvers, actorPermission);
  return isByApprover ? undefined : findOutsider(event, parts.tables);
}

/** Charges the general for requests over a connection (`POST /process`) too, although they have no assignment. */
function resolveSpender({ general, event, assignment }: TaskContext): Spender {
  const { eventId, slot } = assignment ?? { eventId: event.id, slot: buildSlotId(general.name) };
  const { lentTo } = event.data;
  const repository = lentTo === undefined ? event.repository : orgUsageAccount(lentTo.org);
  return { eventId, slot, general: general.name, repository, ...(assignment?.isBackground && { isBackground: true }) };
}
