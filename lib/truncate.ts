/** Returns the longest prefix of a text that has at most `maxChars` UTF-16 code units and splits no grapheme. */
export function truncateGraphemes(text: string, maxChars: number): string {
  if (text.length <= maxChars) return text;
  // Two more units show whether the last grapheme continues.
  const characters = new Intl.Segmenter().segment(text.slice(0, maxChars + 2));
  return text.slice(0, characters.containing(maxChars)?.index ?? 0);
}

/** Returns at most `maxChars` UTF-16 code units, including the ellipsis that ends a truncated text. */
export function truncate(text: string, maxChars: number): string {
  return text.length <= maxChars ? text : `${truncateGraphemes(text, Math.max(0, maxChars - 1))}…`;
}

/** Keeps at most `maxChars` UTF-16 code units, and appends how many were removed. */
export function truncateWithCount(text: string, maxChars: number): string {
  const start = truncateGraphemes(text, maxChars);
  return start === text ? text : `${start}… [${text.length - start.length} more characters]`;
}

/** Returns at most `maxChars` UTF-16 code units from both ends of a text, including the ellipsis between them. */
export function truncateMiddle(text: string, maxChars: number): string {
  if (text.length <= maxChars) return text;
  const start = truncate(text, Math.ceil(maxChars / 2));
  return start + text.slice(text.length - maxChars + start.length).replace(/^[\udc00-\udfff]/, '');
}
