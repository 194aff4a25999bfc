import { truncateWithCount } from '#lib/truncate.ts';
import type { Message } from '../ports/models/model.ts';
import type { Operation, OperationResult, Span, SpanAttributes } from '../ports/tracer.ts';
import type { Redact } from '../text/secrets/redact.ts';

/** Names and attributes follow https://opentelemetry.io/docs/specs/semconv/gen-ai/gen-ai-spans/ */

export const MAX_TEXT_CHARS = 8_000;
export const MAX_MESSAGES = 16;

export function describeOperation(
  operation: Operation,
  { model, tokens }: OperationResult,
): Pick<Span, 'name' | 'kind' | 'attributes'> {
  if (operation.type === 'effect')
    return { name: `effect ${operation.kind}`, kind: 'CLIENT', attributes: { 'mindmesh.effect.key': operation.key } };
  if (operation.type === 'endpoint') {
    const attributes = { 'gen_ai.operation.name': 'invoke_agent', 'gen_ai.agent.name': operation.endpoint };
    return { name: `invoke_agent ${operation.endpoint}`, kind: 'CLIENT', attributes };
  }
  if (operation.type === 'tool') {
    const { name, id } = operation.call;
    const attributes = { 'gen_ai.operation.name': 'execute_tool', 'gen_ai.tool.name': name, 'gen_ai.tool.call.id': id };
    return { name: `execute_tool ${name}`, kind: 'INTERNAL', attributes };
  }
  const attributes = {
    'gen_ai.operation.name': 'chat',
    'gen_ai.provider.name': operation.provider,
    'gen_ai.request.model': operation.model,
    'gen_ai.request.max_tokens': operation.maxTokens,
    'gen_ai.response.model': model,
    'gen_ai.usage.input_tokens': tokens?.promptTokens,
    'gen_ai.usage.cache_read.input_tokens': tokens?.cachedTokens,
    'gen_ai.usage.cache_creation.input_tokens': tokens?.cacheWriteTokens,
    'gen_ai.usage.output_tokens': tokens?.completionTokens,
  };
  return { name: `chat ${operation.model}`, kind: 'CLIENT', attributes };
}

/** Returns prompts, answers, and the arguments and results of tools. */
export function describeContent(operation: Operation, result: OperationResult, redact: Redact): SpanAttributes {
  // Masked before it is truncated, because half a secret is not recognised.
  const clean = (text: string) => truncateWithCount(redact(text), MAX_TEXT_CHARS);
  const { text, calls = [], error } = result;
  if (operation.type === 'tool')
    return {
      'gen_ai.tool.call.arguments': clean(operation.call.arguments),
      'gen_ai.tool.call.result': text && clean(text),
    };
  if (operation.type !== 'model' || operation.messages === undefined) return {};
  const { messages } = operation;
  const answer = text === undefined ? undefined : toParts({ role: 'assistant', text, calls }, clean);
  const reason = error === undefined ? (calls.length > 0 ? 'tool_call' : 'stop') : 'error';
  return {
    'gen_ai.input.messages': JSON.stringify(messages.slice(-MAX_MESSAGES).map((each) => toParts(each, clean))),
    'gen_ai.output.messages': answer && JSON.stringify([{ ...answer, finish_reason: reason }]),
    'mindmesh.input.omitted_messages': Math.max(0, messages.length - MAX_MESSAGES),
  };
}

function toParts(message: Message, clean: (text: string) => string): object {
  const { role, text } = message;
  if (role === 'tool')
    return { role, parts: [{ type: 'tool_call_response', id: message.callId, response: clean(text) }] };
  const calls = role === 'assistant' ? (message.calls ?? []) : [];
  const parts = [
    ...(text === '' ? [] : [{ type: 'text', content: clean(text) }]),
    ...calls.map((call) => ({
      type: 'tool_call',
      id: call.id,
      name: clean(call.name),
      arguments: clean(call.arguments),
    })),
  ];
  return { role, parts };
}
