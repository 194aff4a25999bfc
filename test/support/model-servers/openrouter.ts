import { isDeepStrictEqual } from 'node:util';
import { completeChat, earlierCalls, withMessage } from './chat.ts';
import { type Dialect, Refusal } from './model-server.ts';
import { chatDeltas, chatStream, EventStream, piecesOf } from './streams.ts';

const KIND = { type: 'reasoning.text', format: 'anthropic-claude-v1', index: 0 };
const THOUGHT = { ...KIND, text: 'Let me read the files first.', signature: 'Et8BCmUIDxgC' };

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
  const answer = await completeChat({ body, mind });
  if (body.stream !== true) return withMessage(answer, (message) => ({ ...message, reasoning_details: [THOUGHT] }));
  const fragments = [...piecesOf(THOUGHT.text).map((text) => ({ text })), { signature: THOUGHT.signature }];
  const thinking = fragments.map((each) => ({ role: 'assistant', reasoning_details: [{ ...KIND, ...each }] }));
  const { events } = chatStream(answer, body, (message) => [...thinking, ...chatDeltas(message)]);
  return new EventStream([': OPENROUTER PROCESSING\n\n', ...events]);
};
