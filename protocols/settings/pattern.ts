/** Quotes that word processors and chats put in, and that YAML takes for text. */
const QUOTED = /^[“”„‘’‚«»`]\s*(.*?)\s*[“”‘’«»`]$/su;

/** Returns a pattern as its author meant it: without typographic quotes, invisible characters or a space after `!`. */
export function tidyPattern(text: string): string {
  const whole = unquoted(text.replaceAll(/[\u200B\u2060\uFEFF]/g, '').trim());
  return /^[!！]/.test(whole) ? `!${unquoted(whole.slice(1).trim())}` : whole;
}

function unquoted(text: string): string {
  return text.replace(QUOTED, '$1');
}

/** Applies `tidy` to a pattern without its `!`. */
export function mapPattern(pattern: string, tidy: (rest: string) => string): string {
  return pattern.startsWith('!') ? `!${tidy(pattern.slice(1))}` : tidy(pattern);
}

/** Whether a text has an exclusion behind its beginning, like `a !b`: its author meant several patterns. */
export function hidesExclusion(pattern: string): boolean {
  return /[\s;|]['"“”„‘’]?!\S/.test(pattern) || /^(?:!!|['"“”„‘’]!|!['"“”„‘’])/.test(pattern);
}
