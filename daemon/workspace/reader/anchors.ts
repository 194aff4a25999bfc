/** A quotation, an escape, a class, a reset of options, or a `^` or `$` outside of these. */
const TOKEN = /\\Q.*?(?:\\E|$)|\\(?:[pP]\{[^}]*\}|c?.)|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]\\])*\]|\(\?\^|[$^]/gs;
/** Has no width, so that it is valid in a lookbehind too. */
const LINE_START = '(?m:^|(?<=^\uFEFF))';
const LINE_END = '(?m:$)';
const ANCHORS: Readonly<Record<string, string>> = {
  '^': LINE_START,
  '\\A': LINE_START,
  $: LINE_END,
  '\\z': LINE_END,
  '\\Z': LINE_END,
};

/**
 * Makes the anchors of a Perl regex match at the visible ends of each line. Git keeps a byte order mark and a carriage
 * return in the line, and first tries the pattern on the whole file.
 */
export function widenAnchors(pattern: string): string {
  const widened = pattern.replace(TOKEN, (token) => ANCHORS[token] ?? token);
  return widened.includes(LINE_END) ? `(*ANYCRLF)${widened}` : widened;
}
