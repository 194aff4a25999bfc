import { unicodeEscape } from '../../../lib/control-characters.ts';

/**
 * Makes untrusted text (titles, labels, error messages) safe for a terminal: control characters could move the cursor,
 * change colours or rename the window, and bidi marks could disguise the text.
 */
export function sanitize(text: string, keep = ''): string {
  return text.replace(UNSAFE, (character) =>
    keep.includes(character) ? character : (REPLACEMENT[character] ?? '\u{fffd}'),
  );
}

/**
 * The same for JSON and double-quoted YAML, without changing the value. Both already escape characters below U+0020.
 */
export function escapeUnsafe(serialised: string): string {
  return serialised.replace(UNSAFE, (character) => (character < ' ' ? character : unicodeEscape(character)));
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the characters to find
const UNSAFE = /[\u0000-\u001f\u007f-\u009f\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/g;

const REPLACEMENT: Readonly<Record<string, string>> = { '\n': ' ', '\r': '', '\t': ' ', '\u2028': ' ', '\u2029': ' ' };
