import { isDeepStrictEqual } from 'node:util';
import { completeChat, earlierCalls, withMessage } from './chat.ts';
import { type Dialect, Refusal } from './model-server.ts';
import { chatDeltas, chatStream, EventStream, piecesOf } from './streams.ts';

const KIND = { type: 'reasoning.text', format: 'anthropic-claude-v1', index: 0 };
const THOUGHT = { ...KIND, text: 'Let me read the files first.', signature: 'Et8BCmUIDxgC' };

/** What each call costs, in US dollars. */
export const BILLED_USD = 0.03;
/** Unrelated to the request. */
export const PASSING_ERROR = new Refusal(400, { error: { code: 400, message: 'Provider returned error' } });
/** Requests in progress have reserved the remaining credit. */
export const CREDIT_RESERVED = new Refusal(402, { error: { code: 402, message: 'Wait' } }, { 'retry-after': '120' });

/**
 * OpenRouter before Claude. It streams one signed thought in fragments and wants it back whole, sends comments while it
 * waits, and passes the provider's errors on in `metadata`. https://github.com/agno-agi/agno/issues/8794
 */
export const openRouter: Dialect = async ({ body }, mind) => {
  const isChanged = (details: unknown) => details !== undefined && !isDeepStrictEqual(details, [THOUGHT]);
  if (earlierCalls(body).some(({ reasoning_details: details }) => isChanged(details))) {
    const metadata = { raw: '{"error":{"message":"Invalid `signature` in `thinking` block"}}' };
    throw new Refusal(400, { error: { code: 400, message: 'Provider returned error', metadata } });
  }
  const completion = await completeChat({ body, mind });
  const answer = { ...completion, usage: { ...Object(completion.usage), cost: BILLED_USD, is_byok: false } };
  if (body.stream !== true) return withMessage(answer, (message) => ({ ...message, reasoning_details: [THOUGHT] }));
  const fragments = [...piecesOf(THOUGHT.text).map((text) => ({ text })), { signature: THOUGHT.signature }];
  const thinking = fragments.map((each) => ({ role: 'assistant', reasoning_details: [{ ...KIND, ...each }] }));
  const { events } = chatStream(answer, body, (message) => [...thinking, ...chatDeltas(message)]);
  return new EventStream([': OPENROUTER PROCESSING\n\n', ...events]);
};
