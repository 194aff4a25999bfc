/** Typographic quotes from word processors and chats, which YAML treats as text. */
const QUOTED = /^[“”„‘’‚«»`]\s*(.*?)\s*[“”‘’«»`]$/su;

/** Returns a pattern as its author meant it: without typographic quotes, invisible characters or a space after `!`. */
export function normalizePattern(text: string): string {
  const trimmed = unquote(text.replaceAll(/[\u200B\u2060\uFEFF]/g, '').trim());
  return /^[!！]/.test(trimmed) ? `!${unquote(trimmed.slice(1).trim())}` : trimmed;
}

function unquote(text: string): string {
  return text.replace(QUOTED, '$1');
}

/** Applies `transform` to a pattern without its `!`. */
export function mapPattern(pattern: string, transform: (rest: string) => string): string {
  return pattern.startsWith('!') ? `!${transform(pattern.slice(1))}` : transform(pattern);
}

/** Whether a pattern has an exclusion after its start, like `a !b`: its author meant several patterns. */
export function hasEmbeddedExclusion(pattern: string): boolean {
  return /[\s;|]['"“”„‘’]?!\S/.test(pattern) || /^(?:!!|['"“”„‘’]!|!['"“”„‘’])/.test(pattern);
}
