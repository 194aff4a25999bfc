/** A quotation, an escape, a class, or a group that lets `.` match a line feed: `(?s)` or `(.|\s)`. */
const TOKEN = /\\Q.*?\\E|\\(?:x[\dA-Fa-f]{2}|0\d{0,2}|c?.)|\[(?:\\.|[^\]\\])*\]|\(\?[a-z]*s|\((?:\?:)?\.\|\\s\)/g;

/** Whether a Perl regex is written to match across lines. `\s` and `[^"]` could too, but are common within one. */
export function spansLines(regex: string): boolean {
  return regex.match(TOKEN)?.some(isMeantForLineFeed) ?? false;
}

function isMeantForLineFeed(token: string): boolean {
  if (token === '\\R' || token.startsWith('(')) return true;
  if (token.startsWith('[^') || token.startsWith('\\Q')) return false;
  try {
    const pattern = new RegExp(token);
    const matchesAnything = [...' a0!'].every((character) => pattern.test(character));
    return pattern.test('\n') && (matchesAnything || !pattern.test(' '));
  } catch {
    // Git reports an invalid class.
    return false;
  }
}
