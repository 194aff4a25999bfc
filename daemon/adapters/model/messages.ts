import * as z from 'zod';
import { asObject, parseJson } from '#lib/json.ts';
import type { Message, ToolSpec } from '#roles/ports/models/model.ts';
import type { ModelCall } from '#roles/ports/models/model-provider.ts';
import { parseTokenUsage } from '#roles/ports/models/token-usage.ts';
import {
  CACHE_MARK,
  listMarkedMessages,
  MAX_CACHE_MARKS,
  planCache,
  withCachedToolChoice,
} from './caching/cache-plan.ts';
import { isChatReasoning } from './chat-message.ts';
import { findMessagesRefusal } from './errors/policy-refusals.ts';
import { MessagesAssembler } from './messages-stream.ts';
import { normalizeToolCalls, readOutput } from './model-output.ts';
import type { Protocol, RequestTerms, ServerCompletion } from './protocol.ts';
import { withSchemaInPrompt } from './schema-in-prompt.ts';
import { toAnthropicSchema } from './strict-schema.ts';

/** Anthropic's Messages protocol. https://platform.claude.com/docs/en/api/messages */
export const MESSAGES: Protocol = {
  path: '/messages',
  body: buildBody,
  assembler: () => new MessagesAssembler(),
  read: readCompletion,
};

type Block = Readonly<Record<string, unknown>>;
interface Turn {
  readonly role: 'user' | 'assistant';
  readonly content: readonly Block[];
}

function buildBody(original: ModelCall, terms: RequestTerms): Record<string, unknown> {
  const { without } = terms;
  const call = withCachedToolChoice(without.has('form') ? withSchemaInPrompt(original) : original, terms);
  const { model, maxTokens, temperature, effort, messages, tools = [], toolChoice = 'auto', form } = call;
  const cache = planCache(call, terms);
  const marked = listMarkedMessages(messages, cache);
  const markIf = (isMarked: boolean) => (isMarked ? CACHE_MARK : {});
  const system = messages.flatMap(({ role, text }) =>
    role === 'system' && text !== '' ? [{ type: 'text', text }] : [],
  );
  const turns = messages
    .filter(({ role }) => role !== 'system')
    .map((each) => toTurn(each, without.has('reasoning'), markIf(marked.includes(each))));
  const output = {
    ...(form && !without.has('form') && { format: { type: 'json_schema', schema: toAnthropicSchema(form.schema) } }),
    ...(effort !== undefined && !without.has('effort') && { effort }),
  };
  return {
    model,
    max_tokens: maxTokens,
    ...(system.length > 0 && { system: markLast(system, markIf(marked[0]?.role === 'system')) }),
    messages: mergeTurns(turns).map((turn, position, all) => {
      return cache.conversation && position === all.length - 1
        ? { ...turn, content: markLast(turn.content, CACHE_MARK) }
        : turn;
    }),
    ...(tools.length > 0 && {
      tools: markLast(tools.map(toToolParam), markIf(cache.instructions && marked.length < MAX_CACHE_MARKS)),
      ...(!without.has('choice') && { tool_choice: { type: toolChoice === 'required' ? 'any' : toolChoice } }),
    }),
    ...(Object.keys(output).length > 0 && { output_config: output }),
    ...(temperature !== undefined && !without.has('temperature') && { temperature: Math.min(1, temperature) }),
    ...(!without.has('stream') && { stream: true }),
  };
}

function markLast(blocks: readonly Block[], mark: Block): readonly Block[] {
  return blocks.map((block, position) => (position === blocks.length - 1 ? { ...block, ...mark } : block));
}

function toTurn(message: Message, omitsReasoning: boolean, mark: Block): Turn {
  if (message.role === 'tool') {
    const result = { type: 'tool_result', tool_use_id: message.callId, content: message.text };
    return { role: 'user', content: [result] };
  }
  if (message.role !== 'assistant') return { role: 'user', content: [{ type: 'text', text: message.text, ...mark }] };
  const { text, calls = [], reasoning } = message;
  if (reasoning !== undefined && !omitsReasoning && !isChatReasoning(reasoning.items)) {
    return { role: 'assistant', content: reasoning.items.map(asObject).map(withObjectInput) };
  }
  const toolUses = calls.map(({ id, name, arguments: args }) => {
    return withObjectInput({ type: 'tool_use', id, name, input: parseJson(args) });
  });
  return { role: 'assistant', content: [...(text.trim() === '' ? [] : [{ type: 'text', text }]), ...toolUses] };
}

/**
 * Merges consecutive turns of one role, because the results of all calls must be in the turn right after them, before
 * any other text.
 */
function mergeTurns(turns: readonly Turn[]): Turn[] {
  const merged: Turn[] = [];
  for (const turn of turns) {
    const last = merged.at(-1);
    if (last?.role === turn.role) merged.splice(-1, 1, { ...turn, content: [...last.content, ...turn.content] });
    else merged.push(turn);
  }
  return merged;
}

/** Invalid arguments were refused at the time, and the result of the call says so. */
function withObjectInput(block: Block): Block {
  return block.type === 'tool_use' ? { ...block, input: asObject(block.input) } : block;
}

function toToolParam({ name, description, parameters }: ToolSpec): Block {
  return { name, description, input_schema: parameters };
}

const BlockSchema = z.union([
  z.object({ type: z.literal('text'), text: z.string() }),
  z.object({
    type: z.literal('tool_use'),
    id: z.unknown().optional(),
    name: z.string(),
    input: z.unknown().optional(),
  }),
  // Thinking, and types that may be added later.
  z.object({ type: z.string() }),
]);

/** The fields of a message that are needed. */
const ResponseSchema = z.object({
  model: z.string().optional(),
  stop_reason: z.string().nullish(),
  content: z.array(z.unknown()),
});

const TRUNCATION_REASONS: ReadonlySet<string> = new Set(['max_tokens', 'model_context_window_exceeded']);
/** Anthropic asks to discard such a response, and not to run its calls. */
const DISCARDED = { ok: false, problem: 'the server could not enforce the output schema' } as const;

function readCompletion<T>(response: unknown, call?: ModelCall<T>): ServerCompletion<T> {
  const parsed = ResponseSchema.safeParse(response);
  const blocks = z.array(BlockSchema).safeParse(parsed.data?.content);
  if (!parsed.success || !blocks.success)
    return { reading: { ok: false, problem: 'the response is not a valid Messages API response' } };
  const { content, model, stop_reason: reason } = parsed.data;
  const rawCalls = blocks.data.flatMap((block) =>
    'name' in block ? [{ id: block.id, name: block.name, arguments: block.input }] : [],
  );
  const calls = normalizeToolCalls(rawCalls);
  const isReplayable = calls.every(({ id }, position) => id === rawCalls[position]?.id);
  const output = {
    text: blocks.data.map((block) => ('text' in block ? block.text : '')).join(''),
    calls,
    ...(isReplayable && blocks.data.some(({ type }) => type.includes('thinking')) && { reasoning: content }),
    isCut: TRUNCATION_REASONS.has(reason ?? ''),
  };
  return {
    reading: reason === 'schema_enforcement_failed' ? DISCARDED : readOutput(output, call?.form),
    model,
    tokens: parseTokenUsage(asObject(response).usage),
    refusal: findMessagesRefusal(asObject(response)),
  };
}
