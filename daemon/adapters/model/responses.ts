import type { FunctionTool, ResponseCreateParamsBase, ResponseInputItem } from 'openai/resources/responses/responses';
import * as z from 'zod';
import { asList, asObject, type JsonObject } from '#lib/json.ts';
import type { Message, OutputFormat, ToolSpec } from '#roles/ports/models/model.ts';
import type { ModelCall } from '#roles/ports/models/model-provider.ts';
import { parseTokenUsage } from '#roles/ports/models/token-usage.ts';
import { BREAKPOINT, buildCacheOptions, listBreakpoints, planCache } from './caching/cache-plan.ts';
import { isChatReasoning } from './chat-message.ts';
import { findResponsesRefusal } from './errors/policy-refusals.ts';
import { ensureObjectArguments, normalizeToolCalls, readOutput } from './model-output.ts';
import type { Assembler, Protocol, RequestTerms, ServerCompletion } from './protocol.ts';
import { withSchemaInPrompt } from './schema-in-prompt.ts';
import { toStrictSchema } from './strict-schema.ts';

const FINAL_EVENTS: ReadonlySet<unknown> = new Set(['response.completed', 'response.incomplete', 'response.failed']);

/** The final event holds the whole response. https://developers.openai.com/api/docs/guides/streaming-responses */
class ResponsesAssembler implements Assembler {
  state: Assembler['state'] = 'open';
  #response: JsonObject = {};
  readonly #items: unknown[] = [];

  add({ type, item, response }: JsonObject): void {
    if (type === 'response.output_item.done') this.#items.push(item);
    if (!FINAL_EVENTS.has(type)) return;
    this.#response = asObject(response);
    this.state = 'ended';
  }

  get response(): unknown {
    // Some gateways do not repeat the items at the end.
    return asList(this.#response.output).length > 0 ? this.#response : { ...this.#response, output: this.#items };
  }
}

/**
 * The Responses protocol, the only one in which OpenAI's current models reason and call tools. The provider stores
 * nothing, so any node can continue a conversation.
 */
export const RESPONSES: Protocol = {
  path: '/responses',
  body: buildBody,
  assembler: () => new ResponsesAssembler(),
  read: readCompletion,
};

function buildBody(original: ModelCall, terms: RequestTerms): Record<string, unknown> {
  const { without } = terms;
  const call = without.has('form') ? withSchemaInPrompt(original) : original;
  const { model, maxTokens, temperature, effort, messages, tools = [], toolChoice, form } = call;
  const cache = planCache(call, terms);
  const breakpoints = listBreakpoints(messages, cache);
  return {
    model,
    input: messages.flatMap((message) => toItems(message, breakpoints.includes(message), without)),
    ...buildCacheOptions(call, cache),
    store: false,
    // Returns the reasoning in encrypted form, so that it can be sent back:
    // https://developers.openai.com/api/docs/guides/reasoning
    ...(!without.has('encrypted') && { include: ['reasoning.encrypted_content'] }),
    max_output_tokens: maxTokens,
    ...(tools.length > 0 && {
      tools: tools.map(toToolParam),
      ...(toolChoice && !without.has('choice') && { tool_choice: toolChoice }),
    }),
    ...(form && !without.has('form') && { text: { format: toTextFormat(form) } }),
    ...(temperature !== undefined && !without.has('temperature') && { temperature }),
    ...(effort !== undefined && !without.has('effort') && { reasoning: { effort } }),
    ...(!without.has('stream') && { stream: true }),
  } satisfies ResponseCreateParamsBase;
}

function toItems(message: Message, isBreakpoint: boolean, without: RequestTerms['without']): ResponseInputItem[] {
  if (message.role === 'tool') {
    return [{ type: 'function_call_output', call_id: message.callId, output: message.text }];
  }
  if (isBreakpoint) {
    return [{ role: message.role, content: [{ type: 'input_text', text: message.text, ...BREAKPOINT }] }];
  }
  if (message.role !== 'assistant') return [{ role: message.role, content: message.text }];
  const { text, calls = [], reasoning } = message;
  // All output items are sent back in their original order.
  if (reasoning !== undefined && !without.has('reasoning') && !isChatReasoning(reasoning.items))
    return reasoning.items as ResponseInputItem[];
  const callItems = calls.map(({ id, name, arguments: args }): ResponseInputItem => {
    return { type: 'function_call', call_id: id, name, arguments: ensureObjectArguments(args) };
  });
  return [...(text === '' ? [] : [{ role: 'assistant', content: text } as const]), ...callItems];
}

/** Tool schemas have optional properties, which the strict mode does not allow; strict is the default here. */
function toToolParam({ name, description, parameters }: ToolSpec): FunctionTool {
  return { type: 'function', name, description, parameters: { ...parameters }, strict: false };
}

function toTextFormat({ name, schema }: OutputFormat<unknown>) {
  return { type: 'json_schema', name, strict: true, schema: toStrictSchema(schema) } as const;
}

const CallSchema = z.object({
  type: z.literal('function_call'),
  call_id: z.unknown().optional(),
  name: z.string(),
  arguments: z.unknown().optional(),
});
const PartSchema = z.object({ text: z.string().optional() });
const ItemSchema = z.union([
  CallSchema,
  z.object({ type: z.literal('message'), phase: z.string().nullish(), content: z.array(PartSchema) }),
  // Reasoning, and types that may be added later.
  z.object({ type: z.string() }),
]);

/** The fields of a response that are needed. */
const ResponseSchema = z.object({
  model: z.string().optional(),
  status: z.string().nullish(),
  incomplete_details: z.object({ reason: z.string().nullish() }).nullish(),
  output: z.array(z.unknown()),
});

function readCompletion<T>(response: unknown, call?: ModelCall<T>): ServerCompletion<T> {
  const form = call?.form;
  const parsed = ResponseSchema.safeParse(response);
  const items = z.array(ItemSchema).safeParse(parsed.data?.output);
  if (!parsed.success || !items.success)
    return { reading: { ok: false, problem: 'the response is not a valid Responses API response' } };
  const { output, model, status, incomplete_details: incomplete } = parsed.data;
  const messages = items.data.filter((item) => 'content' in item);
  const rawCalls = items.data.flatMap((item) =>
    'name' in item ? [{ id: item.call_id, name: item.name, arguments: item.arguments }] : [],
  );
  const calls = normalizeToolCalls(rawCalls);
  // Commentary may match the output schema, but only announces what the model is about to do.
  const answers = messages.filter(({ phase }) => phase !== 'commentary');
  const visible = calls.length > 0 ? messages : answers.slice(form === undefined ? 0 : -1);
  const isReplayable = calls.every(
    ({ id, arguments: text }, index) =>
      id === rawCalls[index]?.id && ensureObjectArguments(text) === rawCalls[index]?.arguments,
  );
  const hasState = items.data.some(({ type }) => type === 'reasoning') || messages.some(({ phase }) => phase);
  const modelOutput = {
    text: visible.flatMap(({ content }) => content.map(({ text = '' }) => text)).join(''),
    calls,
    ...(isReplayable && hasState && { reasoning: output }),
    // Besides tokens, the time for reasoning and the number of messages have limits.
    isCut: status === 'incomplete' || Boolean(incomplete?.reason),
  };
  return {
    reading: readOutput(modelOutput, form),
    model,
    tokens: parseTokenUsage(asObject(response).usage),
    refusal: findResponsesRefusal(asObject(response)),
  };
}
