import type { Message } from '../../roles/ports/models/model.ts';
import type { TokenCounts } from '../../roles/ports/models/model-provider.ts';

/** Ollama keeps half of its context, which has at least 2 048 tokens. Lower figures are placeholders. */
const MIN_REPORTED_TOKENS = 1_024;
/** Tokenizers split a text into such pieces before they encode it, and no token spans two of them. */
const PRETOKEN = /[^\n\p{L}\p{N}]?[\p{L}\p{M}]+|\p{N}+|[^\s\p{L}\p{N}]+/gu;
/** Room for tokenizers that split less. */
const MIN_TOKENS_PER_PIECE = 0.75;
/** Some gateways only estimate, at four characters per token. */
const MAX_CHARS_PER_TOKEN = 6;

/**
 * True if the server counted so few tokens that it cannot have read the whole prompt. Ollama silently truncates a
 * prompt that exceeds its context: https://github.com/ollama/ollama/issues/3839
 */
export function isPromptTruncated(messages: readonly Message[], tokens: TokenCounts): boolean {
  if (tokens.promptTokens < MIN_REPORTED_TOKENS) return false;
  // Some gateways leave cached tokens out of the total.
  const counted = tokens.promptTokens + tokens.cachedTokens + (tokens.cacheWriteTokens ?? 0);
  // Chat templates may omit earlier assistant messages.
  const prompt = messages.flatMap(({ role, text }) => (role === 'assistant' ? [] : [text])).join('\n');
  if (counted >= prompt.length / MAX_CHARS_PER_TOKEN) return false;
  return counted < (prompt.match(PRETOKEN)?.length ?? 0) * MIN_TOKENS_PER_PIECE;
}
