import { stem } from './stem.ts';

/** Letters and digits of any script. `_`, `-`, `/` and other characters separate words. */
const IDENTIFIER = /[\p{L}\p{N}]+/gu;
/** Word boundaries inside an identifier: `HTTPServer` → HTTP Server, `fooBar` → foo Bar, `sha256` → sha 256. */
const WORD_BOUNDARY =
  /(?<=[\p{Ll}\p{N}])(?=\p{Lu})|(?<=\p{Lu})(?=\p{Lu}\p{Ll})|(?<=\p{L})(?=\p{N})|(?<=\p{N})(?=\p{L})/u;
/** Longer identifiers are hashes, keys and encoded bytes, which nobody searches for. */
const MAX_IDENTIFIER_CHARS = 40;

/**
 * Returns the words of code or prose in a common form, so that `retry limits`, `retryLimit` and `retry_limit` match:
 * identifiers are split and stemmed. An identifier of several words is also returned as a whole.
 */
export function extractTerms(text: string): string[] {
  const words: string[] = [];
  for (const [identifier] of text.matchAll(IDENTIFIER)) {
    if (identifier.length > MAX_IDENTIFIER_CHARS) continue;
    const parts = identifier.split(WORD_BOUNDARY);
    for (const part of parts) if (part.length > 1) words.push(stem(part.toLowerCase()));
    if (parts.length > 1) words.push(identifier.toLowerCase());
  }
  return words;
}
