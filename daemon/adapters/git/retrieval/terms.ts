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
 * @param known the terms of earlier identifiers, most of which recur in the files of a repository
 */
export function extractTerms(text: string, known = new Map<string, readonly string[]>()): string[] {
  const terms: string[] = [];
  for (const identifier of text.match(IDENTIFIER) ?? []) {
    if (identifier.length > MAX_IDENTIFIER_CHARS) continue;
    let words = known.get(identifier);
    if (words === undefined) {
      // Copied, because a substring keeps the whole text in memory.
      const copy = Buffer.from(identifier).toString();
      words = splitIdentifier(copy);
      known.set(copy, words);
    }
    for (const word of words) terms.push(word);
  }
  return terms;
}

function splitIdentifier(identifier: string): string[] {
  const parts = identifier.split(WORD_BOUNDARY);
  const words = parts.filter(({ length }) => length > 1).map((part) => stem(part.toLowerCase()));
  return parts.length > 1 ? [...words, identifier.toLowerCase()] : words;
}
