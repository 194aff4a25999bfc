import type { ChatCompletionMessageParam } from 'openai/resources/chat/completions';
import * as z from 'zod';
import { asList, asObject, type JsonObject } from '#lib/json.ts';
import type { Message } from '#roles/ports/models/model.ts';
import { ensureObjectArguments, type ModelOutput, normalizeToolCalls } from './model-output.ts';

/**
 * Extra fields that a server adds to an assistant message and expects back: DeepSeek's
 * `reasoning_content`, OpenRouter's `reasoning_details`, Mistral's parts, Gemini's signature in a call.
 */
const ExtrasSchema = z.object({
  type: z.literal('chat.extras'),
  message: z.record(z.string(), z.unknown()),
  /** Keyed by call id. */
  calls: z.record(z.string(), z.record(z.string(), z.unknown())),
});

/** True for reasoning that came from chat completions. A later request may use another protocol. */
export function isChatReasoning(items: readonly unknown[]): boolean {
  return ExtrasSchema.safeParse(items[0]).success;
}

export function readChatMessage(message: JsonObject): Pick<ModelOutput, 'text' | 'calls' | 'reasoning'> {
  const { role: _, refusal: __, content, tool_calls: toolCalls, ...fields } = message;
  const text = stripThinking(extractText(content));
  const rawCalls = asList(toolCalls).map((call) => {
    const { id, type: _type, index: _index, function: fn, ...extras } = asObject(call);
    return { id, name: asObject(fn).name, arguments: asObject(fn).arguments, extras: omitEmptyFields(extras) };
  });
  const calls = normalizeToolCalls(rawCalls);
  const callExtras = calls.flatMap(({ id }, position) =>
    isEmpty(rawCalls[position]?.extras) ? [] : [[id, rawCalls[position]?.extras]],
  );
  const messageExtras = omitEmptyFields({ ...fields, ...(content !== text && { content }) });
  if (callExtras.length === 0 && isEmpty(messageExtras)) return { text, calls };
  return {
    text,
    calls,
    reasoning: [{ type: 'chat.extras', message: messageExtras, calls: Object.fromEntries(callExtras) }],
  };
}

export function toMessageParam(message: Message, omitsReasoning: boolean): ChatCompletionMessageParam {
  if (message.role === 'tool') return { role: 'tool', tool_call_id: message.callId, content: message.text };
  if (message.role !== 'assistant') return { role: message.role, content: message.text };
  const { text, calls = [], reasoning } = message;
  if (calls.length === 0) return { role: 'assistant', content: text };
  const extras = omitsReasoning ? undefined : ExtrasSchema.safeParse(reasoning?.items[0]).data;
  return {
    role: 'assistant',
    content: text === '' ? null : text,
    ...extras?.message,
    tool_calls: calls.map(({ id, name, arguments: args }) => ({
      id,
      type: 'function',
      function: { name, arguments: ensureObjectArguments(args) },
      ...extras?.calls[id],
    })),
  };
}

/** Mistral's reasoning models answer with a list of parts. */
function extractText(content: unknown): string {
  if (typeof content === 'string') return content;
  const texts = asList(content)
    .map(asObject)
    .filter(({ type }) => type === 'text');
  return texts.map(({ text }) => (typeof text === 'string' ? text : '')).join('');
}

/**
 * Qwen and R1 put their reasoning into the text. The opening tag may be part of the chat template, and the closing one
 * may be truncated.
 */
function stripThinking(text: string): string {
  if (/^\s*<think>/.test(text)) return text.replace(/^.*?(<\/think>\s*|$)/s, '');
  // No JSON string has a tag next to a line break.
  return text.includes('<think>') ? text : text.replace(/^.*?(\n<\/think>|<\/think>\n)\s*/s, '');
}

/**
 * Servers fill unused fields with null or an empty list. Empty strings are kept, because DeepSeek expects them back.
 */
function omitEmptyFields(fields: JsonObject): JsonObject {
  const isPresent = (value: unknown) => value != null && (!Array.isArray(value) || value.length > 0);
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => isPresent(value)));
}

function isEmpty(fields: JsonObject = {}): boolean {
  return Object.keys(fields).length === 0;
}
