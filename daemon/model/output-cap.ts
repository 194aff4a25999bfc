import { asObject } from '../../lib/json.ts';
import type { WirePath } from '../../roles/ports/models/run-models.ts';

type RequestBody = Readonly<Record<string, unknown>>;

/**
 * The provider refuses a smaller thinking budget:
 * https://platform.claude.com/docs/en/build-with-claude/extended-thinking
 */
const MIN_THINKING_TOKENS = 1_024;

/**
 * Returns the request with a lower output token limit, in the field that its protocol uses. The provider reports a
 * truncated response.
 */
export function capOutputTokens(protocol: WirePath, body: RequestBody, tokens: number, isOpenAi: boolean): RequestBody {
  switch (protocol) {
    case 'messages':
      return { ...body, max_tokens: tokens, ...limitThinking(tokens, body.thinking) };
    case 'responses':
      return { ...body, max_output_tokens: tokens };
    case 'chat': {
      // Only one of the two names is allowed. OpenAI requires the new one; most other servers know only the old one.
      const usesNewField = 'max_completion_tokens' in body || (isOpenAi && !('max_tokens' in body));
      return { ...body, [usesNewField ? 'max_completion_tokens' : 'max_tokens']: tokens };
    }
    case 'count':
      return body;
  }
}

/** Thinking counts as output, so its budget must be smaller than the limit. */
function limitThinking(tokens: number, thinking: unknown): RequestBody {
  const config = asObject(thinking);
  if (typeof config.budget_tokens !== 'number' || config.budget_tokens < tokens) return {};
  return { thinking: { ...config, budget_tokens: Math.max(MIN_THINKING_TOKENS, Math.floor(tokens / 2)) } };
}
