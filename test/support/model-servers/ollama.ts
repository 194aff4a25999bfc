import { askedByChat, completeChat, withoutToolsBesideForm } from './chat.ts';
import { type Dialect, listOf, type Mind, Refusal } from './model-server.ts';
import { chatDeltas, chatStream } from './streams.ts';

/** Without a limit, a local model continues until its context is full. */
const ENDLESS = 9_999;
const CHARS_PER_TOKEN = 3.5;

/**
 * Ollama silently ignores unknown fields, and keeps only the end of a prompt that exceeds its context, half as long as
 * that. It streams calls whole, all with the index 0. Gemma has no tools.
 * https://docs.ollama.com/api/openai-compatibility, https://github.com/ollama/ollama/issues/17427
 */
export function ollamaWith(contextTokens: number): Dialect {
  return async ({ path, body }, mind) => {
    if (path !== '/v1/chat/completions') throw new Refusal(404, { error: { message: 'page not found' } });
    if (body.tools !== undefined && String(body.model).startsWith('gemma')) {
      throw new Refusal(400, { error: { message: `registry.ollama.ai/library/${body.model} does not support tools` } });
    }
    const sent = Math.ceil(askedByChat(body).text.length / CHARS_PER_TOKEN);
    const read = sent > contextTokens ? contextTokens / 2 + 2 : sent;
    const cutMind: Mind = (asked) => mind({ ...asked, text: asked.text.slice(-Math.ceil(read * CHARS_PER_TOKEN)) });
    const completion = await completeChat({ body: withoutToolsBesideForm(body), mind: cutMind });
    const written = body.max_tokens === undefined ? ENDLESS : Object(completion.usage).completion_tokens;
    const usage = { prompt_tokens: read, completion_tokens: written, total_tokens: read + written };
    const answer = { ...completion, usage };
    if (body.stream !== true) return answer;
    return chatStream(answer, body, ({ tool_calls: calls, ...message }) => [
      ...chatDeltas(message),
      ...listOf(calls).map((call) => ({ role: 'assistant', content: '', tool_calls: [{ ...call, index: 0 }] })),
    ]);
  };
}

export const ollama = ollamaWith(131_072);
