import { cutMarkdown } from '../../roles/text/markdown/cut-text.ts';

/** GitHub accepts a body of 65 536 characters, and a check's summary of 65 535 bytes. The marker and the note need some. */
const MAX_LENGTH = 60_000;

/** Cuts the body of a comment or review to what GitHub accepts, and notes the cut. */
export function cutText(text: string): string {
  return cutTo(text, MAX_LENGTH);
}

/** Does the same for the summary of a check run. */
export function cutSummary(text: string): string {
  return cutTo(text, new TextEncoder().encodeInto(text, new Uint8Array(MAX_LENGTH)).read);
}

/** Code is not defused, so no cut may make prose of it. */
function cutTo(text: string, maxChars: number): string {
  return text.length <= maxChars ? text : `${cutMarkdown(text, maxChars).slice(0, -1).trimEnd()}\n\n… (cut)`;
}
