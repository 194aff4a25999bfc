/** A full stop within code or a quotation, or before a lowercase letter, does not end a sentence. */
export function takeFirstSentence(text: string): string {
  const [paragraph = ''] = text.trim().split(/\n\s*\n/);
  const prose = paragraph.replaceAll(/`[^`]*`|“[^“”]*”/g, (span) => 'X'.repeat(span.length));
  const end = prose.search(/[.!?](?=\s+\P{Ll})|[。！？]/u);
  return end < 0 ? paragraph : paragraph.slice(0, end + 1);
}
