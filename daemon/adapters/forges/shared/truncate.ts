import { clipMarkdown } from '#roles/text/markdown/clip-markdown.ts';

/**
 * GitHub accepts a body of 65 536 characters, and a check summary of 65 535 bytes. This leaves room for the marker and
 * the note.
 */
export const MAX_LENGTH = 60_000;

/** Truncates the body of a comment or review to GitHub's limit, and appends a note. */
export function truncateBody(text: string): string {
  return truncate(text, MAX_LENGTH);
}

/** Truncates the summary of a check run, whose limit is in bytes. */
export function truncateCheckSummary(text: string): string {
  return truncate(text, new TextEncoder().encodeInto(text, new Uint8Array(MAX_LENGTH)).read);
}

/** Code is not sanitized, so truncation must never turn it into prose. */
function truncate(text: string, maxChars: number): string {
  return text.length <= maxChars ? text : `${clipMarkdown(text, maxChars).slice(0, -1).trimEnd()}\n\n… (truncated)`;
}
