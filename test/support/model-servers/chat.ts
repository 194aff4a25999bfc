import { type Asked, type Called, type Json, listOf, type Mind } from './model-server.ts';

/** Reads the request of a chat completion. */
export function askedByChat({ messages, tools, tool_choice: choice, response_format: format }: Json): Asked {
  const said = listOf(messages);
  const form = (format as { readonly json_schema?: { readonly schema?: Json } } | undefined)?.json_schema;
  return {
    text: said
      .flatMap(({ content }) => (Array.isArray(content) ? listOf(content).map(({ text }) => text) : content))
      .join('\n'),
    tools: listOf(choice === 'none' ? [] : tools).map((tool) => String((tool.function as Json).name)),
    schema: form?.schema,
    isToldResults: said.some(({ role }) => role === 'tool'),
  };
}

export interface ChatTerms {
  readonly body: Json;
  readonly mind: Mind;
  /** Maximum tokens of the answer. Default: `max_tokens`, or no limit. */
  readonly limit?: number;
  /** Number of tokens spent on thinking before the answer. */
  readonly reasoning?: number;
  readonly idOf?: (call: Called, at: number) => string;
}

export async function completeChat(terms: ChatTerms): Promise<Json> {
  const { body, mind, limit = Number(body.max_tokens ?? Number.POSITIVE_INFINITY), reasoning = 0 } = terms;
  const { idOf = (_, at) => `call_${listOf(body.messages).length}_${at}` } = terms;
  const said = await mind(askedByChat(body));
  const text = 'value' in said ? JSON.stringify(said.value) : '';
  const tokens = reasoning + Math.ceil(text.length / 3);
  const isCut = tokens > limit;
  const calls = 'calls' in said ? said.calls : [];
  const message = {
    role: 'assistant',
    content: isCut ? '' : text,
    ...(calls.length > 0 && {
      tool_calls: calls.map((call, at) => ({ id: idOf(call, at), type: 'function', function: call })),
    }),
  };
  const reason = isCut ? 'length' : calls.length > 0 ? 'tool_calls' : 'stop';
  return {
    id: 'chat-1',
    object: 'chat.completion',
    model: body.model,
    choices: [{ index: 0, finish_reason: reason, message }],
    usage: { prompt_tokens: 100, completion_tokens: isCut ? limit : tokens, total_tokens: 100 + tokens },
  };
}

/** Returns the assistant messages of a request that have calls. */
export function earlierCalls({ messages }: Json): readonly Json[] {
  return listOf(messages).filter((message) => 'tool_calls' in message);
}

export function withMessage(answer: Json, change: (message: Json) => Json): Json {
  const choices = listOf(answer.choices).map((choice) => ({ ...choice, message: change(choice.message as Json) }));
  return { ...answer, choices };
}

/**
 * The grammar of a form holds from the first token, so the model cannot call a tool:
 * https://github.com/vllm-project/vllm/issues/39929, https://github.com/ollama/ollama/issues/8095
 */
export function withoutToolsBesideForm(body: Json): Json {
  return body.response_format === undefined ? body : { ...body, tools: [] };
}
