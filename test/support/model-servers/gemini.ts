import { completeChat, earlierCalls, withMessage } from './chat.ts';
import { type Dialect, type Json, listOf, Refusal } from './model-server.ts';
import { chatStream } from './streams.ts';

/**
 * Gemini by its endpoint for chat completions. Gemini 3 signs the first call of a turn and wants the signature back;
 * 2.5 refuses a form beside tools. Calls are streamed whole, without an index, and end with `stop`.
 * https://ai.google.dev/gemini-api/docs/thought-signatures, https://github.com/open-webui/computer/issues/224
 */
export const gemini: Dialect = async ({ body }, mind) => {
  const isSigning = String(body.model).startsWith('gemini-3');
  if (!isSigning && body.tools !== undefined && body.response_format !== undefined) {
    throw refusal("Function calling with a response mime type: 'application/json' is unsupported");
  }
  const isUnsigned = ({ tool_calls: calls }: Json) => {
    const [first = {}] = listOf(calls);
    return Object(first.extra_content).google?.thought_signature !== signatureOf(first);
  };
  if (isSigning && earlierCalls(body).some(isUnsigned)) {
    throw refusal('Function call is missing a thought_signature in functionCall parts.');
  }
  const sign = (call: Json, at: number) =>
    isSigning && at === 0 ? { ...call, extra_content: { google: { thought_signature: signatureOf(call) } } } : call;
  const answer = withMessage(await completeChat({ body, mind }), (message) => {
    return { ...message, ...('tool_calls' in message && { tool_calls: listOf(message.tool_calls).map(sign) }) };
  });
  const ended = { ...answer, choices: listOf(answer.choices).map((choice) => ({ ...choice, finish_reason: 'stop' })) };
  if (body.stream !== true) return ended;
  return chatStream(ended, body, ({ tool_calls: calls, ...message }) => [
    message,
    ...listOf(calls).map((call) => ({ role: 'assistant', tool_calls: [call] })),
  ]);
};

function signatureOf({ id }: Json): string {
  return Buffer.from(`signed ${id}`).toString('base64');
}

function refusal(message: string): Refusal {
  return new Refusal(400, [{ error: { code: 400, message, status: 'INVALID_ARGUMENT' } }]);
}
