import type {
  ChatCompletionCreateParamsBase,
  ChatCompletionFunctionTool,
  ChatCompletionMessageParam,
  ChatCompletionUserMessageParam,
} from 'openai/resources/chat/completions';
import * as z from 'zod';
import { asList, asObject } from '#lib/json.ts';
import type { OutputFormat, ToolSpec } from '#roles/ports/models/model.ts';
import type { ModelCall } from '#roles/ports/models/model-provider.ts';
import { parseTokenUsage } from '#roles/ports/models/token-usage.ts';
import { buildCacheOptions, planCache, withCachedToolChoice } from './caching/cache-plan.ts';
import { needsCacheMarks, toMarkedMessages } from './caching/chat-marks.ts';
import { readChatMessage } from './chat-message.ts';
import { ChatAssembler } from './chat-stream.ts';
import { findChatRefusal } from './errors/policy-refusals.ts';
import { readOutput } from './model-output.ts';
import type { Protocol, RequestTerms, ServerCompletion } from './protocol.ts';
import { withSchemaInPrompt } from './schema-in-prompt.ts';
import { toStrictSchema } from './strict-schema.ts';
import { parseTextCalls } from './text-calls.ts';

/**
 * The chat completions protocol, which nearly every server supports.
 * https://developers.openai.com/api/reference/resources/chat
 */
export const CHAT: Protocol = {
  path: '/chat/completions',
  body: buildBody,
  assembler: () => new ChatAssembler(),
  read: readCompletion,
};

function buildBody(asked: ModelCall, terms: RequestTerms): Record<string, unknown> {
  const { without } = terms;
  const original = needsCacheMarks(asked, terms) ? withCachedToolChoice(asked, terms) : asked;
  // The schema stays in the prompt when the response format is added later, so the cached prefix stays valid.
  const hasCompatTools = !terms.isOwnServer && (original.tools ?? []).length > 0;
  const call = without.has('form') || hasCompatTools ? withSchemaInPrompt(original) : original;
  const hasForm = !without.has('form') && !(hasCompatTools && canCallTools(original));
  const { model, maxTokens, temperature, tools = [], toolChoice, form } = call;
  const effort = without.has('effort') ? (without.has('no effort') ? undefined : 'none') : call.effort;
  const cache = planCache(call, terms);
  const messages = toMarkedMessages(call, cache, terms);
  return {
    model,
    messages: needsCacheMarks(call, terms) ? messages : alternateRoles(messages),
    ...buildCacheOptions(call, cache),
    ...(tools.length > 0 && {
      tools: tools.map(toToolParam),
      ...(toolChoice && !without.has('choice') && { tool_choice: toolChoice }),
    }),
    ...(form && hasForm && { response_format: toResponseFormat(form) }),
    // Ollama knows only the older name and silently ignores the newer one: https://github.com/ollama/ollama/issues/7125
    [terms.isOwnServer === without.has('limit') ? 'max_tokens' : 'max_completion_tokens']: maxTokens,
    ...(temperature !== undefined && !without.has('temperature') && { temperature }),
    reasoning_effort: effort,
    ...(!without.has('stream') && {
      stream: true,
      ...(!without.has('usage') && { stream_options: { include_usage: true } }),
    }),
  } satisfies ChatCompletionCreateParamsBase;
}

/**
 * vLLM and Ollama enforce a response format from the first token, which prevents tool calls:
 * https://github.com/vllm-project/vllm/issues/39929. So it is sent only when the model must answer, or failed to.
 */
function canCallTools({ toolChoice, messages }: ModelCall): boolean {
  const last = messages.at(-1);
  const hasTried = last?.role === 'user' && last.isRepair === true;
  return toolChoice === 'required' || (toolChoice !== 'none' && !hasTried);
}

/**
 * The chat templates of Mistral and Gemma refuse a user message after another one, or after a tool result. It is not
 * appended to the result, because the model must not learn to obey text there.
 */
function alternateRoles(messages: readonly ChatCompletionMessageParam[]): ChatCompletionMessageParam[] {
  const ordered: ChatCompletionMessageParam[] = [];
  for (const message of messages) {
    const last = message.role === 'user' ? ordered.at(-1) : undefined;
    if (last?.role === 'tool') ordered.push({ role: 'assistant', content: 'I have read the results.' });
    if (last?.role === 'user' && message.role === 'user')
      ordered.splice(-1, 1, { role: 'user', content: joinContent(last.content, message.content) });
    else ordered.push(message);
  }
  return ordered;
}

type UserContent = ChatCompletionUserMessageParam['content'];

/** A part with a breakpoint stays a part of its own. */
function joinContent(first: UserContent, second: UserContent): UserContent {
  if (typeof first === 'string' && typeof second === 'string') return `${first}\n\n${second}`;
  return [first, '\n\n', second].flatMap((each) => (typeof each === 'string' ? { type: 'text', text: each } : each));
}

function toToolParam({ name, description, parameters }: ToolSpec): ChatCompletionFunctionTool {
  return { type: 'function', function: { name, description, parameters: { ...parameters } } };
}

function toResponseFormat({
  name,
  schema,
}: OutputFormat<unknown>): NonNullable<ChatCompletionCreateParamsBase['response_format']> {
  return { type: 'json_schema', json_schema: { name, strict: true, schema: toStrictSchema(schema) } };
}

/** The fields of a chat completion that are needed; servers differ in the rest. */
const CompletionSchema = z.object({
  model: z.string().optional().catch(undefined),
  choices: z.array(z.object({ finish_reason: z.string().nullish(), message: z.looseObject({}) })).min(1),
});

function readCompletion<T>(response: unknown, call?: ModelCall<T>): ServerCompletion<T> {
  const { usage, choices } = asObject(response);
  // Gemini's refusal has no message.
  const common = { tokens: parseTokenUsage(usage), refusal: findChatRefusal(asObject(asList(choices)[0])) };
  const parsed = CompletionSchema.safeParse(response);
  const [choice] = parsed.data?.choices ?? [];
  if (!parsed.success || choice === undefined) {
    return { ...common, reading: { ok: false, problem: 'the response is not a chat completion' } };
  }
  const { finish_reason: reason, message } = choice;
  const output = { ...readChatMessage(message), isCut: reason === 'length' || reason === 'model_length' };
  const calls = output.calls.length === 0 && call !== undefined ? parseTextCalls(output.text, call) : output.calls;
  return { ...common, reading: readOutput({ ...output, calls }, call?.form), model: parsed.data.model };
}
