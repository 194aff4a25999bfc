import { unicodeEscape } from '#lib/control-characters.ts';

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
  return serialised
    .replace(UNSAFE, (character) => (character < ' ' ? character : unicodeEscape(character)))
    .replace(WORKFLOW_COMMAND, unicodeEscape);
}

/**
 * Inserts a space into text that a CI runner would execute if it found it in a log. Apply it last, because wrapping
 * moves words to the start of a line, and `sanitize` joins characters.
 */
export function defuseCommands(output: string): string {
  return output.replace(WORKFLOW_COMMAND, '$& ');
}

/**
 * One character of `::name::` at the start of a line (GitHub, Gitea), or of `##[`, `##vso[` or `##teamcity[` anywhere.
 * GitLab's sections require control characters.
 */
const WORKFLOW_COMMAND = /:(?<=^[^\S\n]*:)(?=:[^\d\n].*::)|#(?<=##)(?=\w*\[)/gm;

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the characters to find
const UNSAFE = /[\u0000-\u001f\u007f-\u009f\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/g;

const REPLACEMENT: Readonly<Record<string, string>> = { '\n': ' ', '\r': '', '\t': ' ', '\u2028': ' ', '\u2029': ' ' };
