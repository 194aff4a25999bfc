import { completeChat, withMessage } from './chat.ts';
import { type Dialect, type Json, listOf, Refusal } from './model-server.ts';
import { chatDeltas, chatStream, piecesOf } from './streams.ts';

/**
 * https://docs.rs/crate/mistral-rouille/latest/source/docs/ChatCompletionRequest.md, generated from Mistral's own
 * OpenAPI description.
 */
const KNOWN: ReadonlySet<string> = new Set([
  ...['model', 'messages', 'temperature', 'top_p', 'max_tokens', 'stream', 'stop', 'random_seed', 'response_format'],
  ...['tools', 'tool_choice', 'presence_penalty', 'frequency_penalty', 'n', 'safe_prompt'],
]);
const CALL_ID = /^[a-zA-Z0-9]{9}$/;

/**
 * Mistral rejects unknown fields with 422. The error names a location instead of a field, and is not wrapped in
 * `error`. Magistral answers with a list of parts; in a stream, only its thinking comes so.
 */
export const mistral: Dialect = async ({ path, body }, mind) => {
  if (path !== '/v1/chat/completions') throw new Refusal(404, { message: 'no Route matched with those values' });
  const extra = Object.keys(body).find((name) => !KNOWN.has(name));
  if (extra !== undefined) throw refusal('extra_forbidden', extra, 'Extra inputs are not permitted');
  const answered = listOf(body.messages).flatMap(({ tool_call_id: id }) => (typeof id === 'string' ? [id] : []));
  if (!answered.every((id) => CALL_ID.test(id)))
    throw refusal('value_error', 'messages', 'Tool call id must have 9 characters');
  const roles = listOf(body.messages).map(({ role }) => role);
  const before = roles.find((role, at) => (role === 'tool' || role === 'user') && roles[at + 1] === 'user');
  if (before !== undefined) {
    const message = `Unexpected role 'user' after role '${before}'`;
    throw new Refusal(400, { object: 'error', message, type: 'invalid_request_message_order' });
  }
  const answer = await completeChat({ body, mind, idOf: (_, at) => `callNo${String(at).padStart(3, '0')}` });
  const thought = String(body.model).startsWith('magistral') ? 'Let me see { what } is there.' : '';
  // The usage comes unasked.
  const withUsage = { stream_options: { include_usage: true } };
  const thinking = piecesOf(thought).map((text) => ({ content: [thinkingOf(text)] }));
  if (body.stream === true) return chatStream(answer, withUsage, (message) => [...thinking, ...chatDeltas(message)]);
  if (thought === '') return answer;
  return withMessage(answer, (message) => {
    return { ...message, content: [thinkingOf(thought), { type: 'text', text: message.content }] };
  });
};

function thinkingOf(text: string): Json {
  return { type: 'thinking', thinking: [{ type: 'text', text }] };
}

function refusal(type: string, name: string, msg: string): Refusal {
  const detail: Json = { type, loc: ['body', name], msg };
  return new Refusal(422, {
    object: 'error',
    message: { detail: [detail] },
    type: 'invalid_request_error',
    param: null,
  });
}
