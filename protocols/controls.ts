/** Control characters but tabs and line ends, and those that reorder text. The marks of right-to-left prose do not. */
const CONTROLS = /(?![\t\n\r])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/** Writes such characters as escapes, so that people read what is there, in its order. */
export function withVisibleControls(text: string): string {
  return text.replace(CONTROLS, unicodeEscape);
}

/** @param character one UTF-16 code unit */
export function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
