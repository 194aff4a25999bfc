import { completeChat, earlierCalls, withMessage, withoutToolsBesideForm } from './chat.ts';
import { type Dialect, listOf, Refusal } from './model-server.ts';

const THOUGHT = '<think>\nFor an item like { price: 2 } this holds.\n</think>\n\n';

/**
 * vLLM with Qwen and no parser for reasoning, so that the model thinks in its text unless a form forbids it. The
 * arguments of earlier calls are parsed for the chat template.
 */
export const vllm: Dialect = async ({ body }, mind) => {
  for (const call of earlierCalls(body).flatMap(({ tool_calls: calls }) => listOf(calls))) {
    try {
      JSON.parse(Object(call.function).arguments);
    } catch {
      throw new Refusal(400, { object: 'error', message: "Expecting ',' delimiter", type: 'BadRequestError' });
    }
  }
  const answer = await completeChat({ body: withoutToolsBesideForm(body), mind });
  if (body.response_format !== undefined) return answer;
  return withMessage(answer, (message) => ({ ...message, content: THOUGHT + message.content }));
};
