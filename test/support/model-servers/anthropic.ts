import { createHash } from 'node:crypto';
import {
  type Asked,
  type Dialect,
  type Json,
  listOf,
  type ModelRequest,
  Refusal,
  schemaProblem,
} from './model-server.ts';

const THINKING = 3_000;
/** https://platform.claude.com/docs/en/build-with-claude/structured-outputs/schema-rules */
const BOUNDS = [
  'minimum',
  'maximum',
  'exclusiveMinimum',
  'exclusiveMaximum',
  'multipleOf',
  'minLength',
  'maxLength',
  'maxItems',
];
const SCHEMA = { unknown: [...BOUNDS, 'oneOf', 'not'], isEachRequired: false };
/** https://platform.claude.com/docs/en/build-with-claude/prompt-caching */
const MOST_MARKS = 4;
/** https://platform.claude.com/docs/en/build-with-claude/structured-outputs/earlier-models */
const MOST_UNIONS = 16;
const MOST_OPTIONAL = 24;

/** The server accepts these beside `key`. */
export const PERSONAL_KEY = 'key-without-a-workspace';
export const ACCESS_TOKEN = 'sk-ant-oat01-test';
export const WORKSPACE = 'wrkspc_1';

/**
 * Anthropic with Claude Opus 5.5. The model always thinks, accepts neither a temperature nor a forced tool, and
 * requires its thinking back unchanged, after the same messages.
 * https://platform.claude.com/docs/en/models/opus-5-5/migration-guide
 */
export const anthropic: Dialect = async ({ path, headers, body }, mind) => {
  if (path !== '/v1/messages') throw refusal(404, 'not_found_error', `No such path: ${path}`);
  authenticate(headers);
  if (headers['anthropic-version'] === undefined) throw refusal(400, BAD, 'anthropic-version: header is required');
  check(body);
  const turns = listOf(body.messages);
  const said = await mind(askedBy(body));
  const text = 'value' in said ? JSON.stringify(said.value) : '';
  const isCut = THINKING + text.length / 3 > Number(body.max_tokens);
  const calls = 'calls' in said ? said.calls : [];
  const thinking = { type: 'thinking', thinking: 'What does it need?', signature: signatureOf(body, turns.length) };
  const used = calls.map(({ name, arguments: given }, at) => {
    return { type: 'tool_use', id: `toolu_${turns.length}_${at}`, name, input: JSON.parse(given) };
  });
  const answer = calls.length > 0 ? used : [{ type: 'text', text }];
  return {
    id: 'msg_1',
    type: 'message',
    role: 'assistant',
    model: body.model,
    content: isCut ? [thinking] : [thinking, ...answer],
    stop_reason: isCut ? 'max_tokens' : calls.length > 0 ? 'tool_use' : 'end_turn',
    usage: {
      input_tokens: 10,
      cache_read_input_tokens: isConversationCached(body) ? 80 : 0,
      cache_creation_input_tokens: 10,
      output_tokens: THINKING + 10,
    },
  };
};

/** https://docs.aws.amazon.com/bedrock/latest/userguide/inference-messages-api.html */
export const bedrock: Dialect = async (request, mind) => {
  if (!request.path.startsWith('/anthropic/')) throw refusal(404, 'not_found_error', `No such path: ${request.path}`);
  return anthropic({ ...request, path: request.path.slice('/anthropic'.length) }, mind);
};

/** The cache is read only up to a mark, and under the `tool_choice` with which the earlier turns called tools. */
function isConversationCached({ messages, tool_choice: choice }: Json): boolean {
  const turns = listOf(messages);
  return turns.length > 1 && Object(choice).type !== 'none' && JSON.stringify(turns.at(-1)).includes('"cache_control"');
}

const BAD = 'invalid_request_error';

function refusal(status: number, type: string, message: string): Refusal {
  return new Refusal(status, { type: 'error', error: { type, message } });
}

/** https://platform.claude.com/docs/en/manage-claude/authentication */
function authenticate(headers: ModelRequest['headers']): void {
  const bearer = headers.authorization?.replace('Bearer ', '');
  if (bearer === ACCESS_TOKEN && headers['x-api-key'] === undefined) return;
  const key = headers['x-api-key'] ?? bearer;
  if (key !== 'key' && key !== PERSONAL_KEY) throw refusal(401, 'authentication_error', 'invalid x-api-key');
  if (key === PERSONAL_KEY && headers['anthropic-workspace-id'] !== WORKSPACE)
    throw refusal(400, BAD, 'anthropic-workspace-id is required when authenticating with an identity-linked API key');
}

/** Returns the names of the optional properties at any depth. */
export function listOptional(schema: unknown): string[] {
  const { properties = {}, required = [], items = [], anyOf = [] } = Object(schema);
  const own = Object.keys(properties).filter((name) => !required.includes(name));
  return [...own, ...[Object.values(properties), items, anyOf].flat().flatMap(listOptional)];
}

function checkComplexity(schema: unknown = {}): void {
  if (JSON.stringify(schema).split(/"(?:anyOf|type)":\[/).length - 1 > MOST_UNIONS)
    throw refusal(400, BAD, 'Schemas contains too many parameters with union types');
  if (listOptional(schema).length > MOST_OPTIONAL)
    throw refusal(400, BAD, 'Schemas contains too many optional parameters');
}

function check(body: Json): void {
  if (typeof body.max_tokens !== 'number') throw refusal(400, BAD, 'max_tokens: Field required');
  if (body.temperature !== undefined) throw refusal(400, BAD, '`temperature` is not supported for this model.');
  const { type: choice } = (body.tool_choice ?? {}) as Json;
  if (choice === 'any' || choice === 'tool') throw refusal(400, BAD, 'tool_choice: forced tool use is not supported');
  const format = (body.output_config as { readonly format?: Json } | undefined)?.format;
  const wrong = schemaProblem(format?.schema, SCHEMA);
  if (wrong !== undefined) throw refusal(400, BAD, `output_config.format.schema: ${wrong}`);
  checkComplexity(format?.schema);
  const marks = JSON.stringify(body).split('"cache_control"').length - 1;
  if (marks > MOST_MARKS)
    throw refusal(400, BAD, `A maximum of 4 blocks with cache_control may be provided. Found ${marks}.`);
  for (const [at, turn] of listOf(body.messages).entries()) checkTurn(body, turn, at);
}

function checkTurn(body: Json, { role, content }: Json, at: number): void {
  const blocks = listOf(content);
  const before = listOf(body.messages)[at - 1];
  if (before?.role === role) throw refusal(400, BAD, 'messages: roles must alternate');
  const thinking = blocks.find(({ type }) => type === 'thinking');
  if (thinking !== undefined && thinking.signature !== signatureOf(body, at)) {
    const why = 'The block is bound to a different conversation.';
    throw refusal(400, BAD, `messages.${at}.content.0: Invalid \`signature\` in \`thinking\` block. ${why}`);
  }
  const wanted = listOf(before?.content).flatMap(({ type, id }) => (type === 'tool_use' ? [id] : []));
  const given = blocks.flatMap(({ type, tool_use_id: id }) => (type === 'tool_result' ? [id] : []));
  if (wanted.join() !== given.join()) throw refusal(400, BAD, '`tool_use` ids were found without `tool_result` blocks');
}

/** Signs everything said before, without the cache marks. */
function signatureOf({ system, tools, messages }: Json, at: number): string {
  const before = JSON.stringify([system, tools, listOf(messages).slice(0, at)], (name, value) => {
    return name === 'cache_control' ? undefined : value;
  });
  return createHash('sha256').update(before).digest('hex');
}

function askedBy({ system, messages, tools, tool_choice: choice, output_config: output }: Json): Asked {
  const blocks = [...listOf(system), ...listOf(messages).flatMap(({ content }) => listOf(content))];
  return {
    text: blocks.map(({ text, content }) => String(text ?? content ?? '')).join('\n'),
    tools: listOf(Object(choice).type === 'none' ? [] : tools).map(({ name }) => String(name)),
    schema: (output as { readonly format?: { readonly schema?: Json } } | undefined)?.format?.schema,
    isToldResults: blocks.some(({ type }) => type === 'tool_result'),
  };
}
