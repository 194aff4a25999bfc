/** Control characters except tabs and line breaks, and the bidi controls that reorder text (not plain RTL marks). */
const CONTROL_CHARACTERS = /(?![\t\n\r])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/** Escapes these characters, so that people see the actual text in its actual order. */
export function escapeControls(text: string): string {
  return text.replace(CONTROL_CHARACTERS, unicodeEscape);
}

/** @param character one UTF-16 code unit */
export function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
