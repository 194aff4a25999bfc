/** GitHub accepts a body of 65 536 characters, and a check's summary of 65 535 bytes. The marker and the note need some. */
const MAX_LENGTH = 60_000;
const NOTE = '\n\n… (cut)';
/** A longer fence is not closed, because that would take the room of the marker. */
const FENCE = /^ {0,3}(`{3,100}(?!`)|~{3,100}(?!~))(.*)$/;

/** Cuts the body of a comment or review to what GitHub accepts, and notes the cut. */
export function cutText(text: string): string {
  if (text.length <= MAX_LENGTH) return text;
  return withNote(text.slice(0, MAX_LENGTH).replace(/[\uD800-\uDBFF]$/, ''));
}

/** Does the same for the summary of a check run. */
export function cutSummary(text: string): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(MAX_LENGTH));
  return read === text.length ? text : withNote(text.slice(0, read));
}

/** Closes a code block that the cut left open, so that the note and the marker are not shown as code. */
function withNote(text: string): string {
  let open = '';
  for (const line of text.split(/\r?\n/)) {
    const [, fence, rest = ''] = FENCE.exec(line) ?? [];
    if (fence === undefined) continue;
    if (open === '' && !(fence.startsWith('`') && rest.includes('`'))) open = fence;
    else if (fence.startsWith(open) && rest.trim() === '') open = '';
  }
  return `${text}${open && `\n${open}`}${NOTE}`;
}
