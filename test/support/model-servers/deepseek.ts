import { completeChat, earlierCalls, withMessage } from './chat.ts';
import { type Dialect, Refusal } from './model-server.ts';

const THOUGHT = 'First I need to see the code, then I can judge it.';

/**
 * DeepSeek in thinking mode. It wants its reasoning back beside its calls, and has no `json_schema`.
 * https://api-docs.deepseek.com/guides/thinking_mode
 */
export const deepSeek: Dialect = async ({ body }, mind) => {
  if (Object(body.response_format).type === 'json_schema')
    throw refusal('This response_format type is unavailable now');
  if (earlierCalls(body).some(({ reasoning_content: thought }) => thought !== THOUGHT)) {
    throw refusal('The `reasoning_content` in the thinking mode must be passed back to the API.');
  }
  return withMessage(await completeChat({ body, mind }), (message) => ({ ...message, reasoning_content: THOUGHT }));
};

function refusal(message: string): Refusal {
  return new Refusal(400, { error: { message, type: 'invalid_request_error', param: null } });
}
