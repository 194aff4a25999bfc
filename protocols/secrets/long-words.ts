/** Characters that tokens of all services consist of. */
const TOKEN_CHARACTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.~:+/=-';
const IS_IN_WORD = new Uint8Array(128);
for (const character of TOKEN_CHARACTERS) IS_IN_WORD[character.charCodeAt(0)] = 1;

/** Length of the shortest token. */
const MIN_WORD_CHARS = 20;

/**
 * Rewrites the long words of a text. Most texts have none; checking every twentieth character is enough to see that,
 * because a long word covers at least one of them.
 */
export function replaceLongWords(text: string, rewrite: (word: string, at: number) => string): string {
  let rewritten = '';
  let copiedUpTo = 0;
  for (let at = MIN_WORD_CHARS - 1; at < text.length; at += MIN_WORD_CHARS) {
    if (!isInWord(text, at)) continue;
    let from = at;
    while (from > copiedUpTo && isInWord(text, from - 1)) from -= 1;
    while (at < text.length && isInWord(text, at)) at += 1;
    if (at - from < MIN_WORD_CHARS) continue;
    rewritten += text.slice(copiedUpTo, from) + rewrite(text.slice(from, at), from);
    copiedUpTo = at;
  }
  return rewritten + text.slice(copiedUpTo);
}

function isInWord(text: string, at: number): boolean {
  // One out-of-bounds read of the text or the table makes V8 deoptimise all of them.
  const code = text.charCodeAt(at);
  return code < IS_IN_WORD.length && IS_IN_WORD[code] === 1;
}
