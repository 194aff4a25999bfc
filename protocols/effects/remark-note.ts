import { escapeMarkers } from './marker.ts';

/** A note is text that the mesh adds to a posted remark. No other text has these lines: see `escapeMarkers`. */
const NOTE_START = '<!-- mindmesh:note -->';
const NOTE_END = '<!-- mindmesh:end-note -->';

/** Marks a remark whose thread the forge may show as open. Posted comments are recognised by this text. */
export const RESOLVED_LINE = '✅ **Resolved.**';
/** Starts the note of a remark that is closed without a fix. */
export const DISMISSED_WORD = '**Dismissed**';

/** The last line of a remark, before its marker and Gitea's "Resolved" line. A person's edit may add carriage returns. */
const FOOTER = /(?<=\n)<sub>[^\n]*<\/sub>(?:\r?\n\r?\n[^\r\n]+){1,2}\s*$/;

/**
 * Adds a note to an inline comment, or replaces its note. Every other character stays, so that its marker and its
 * suggestion remain valid. The footer stays last, where readers expect it.
 * @param body ends with a marker
 */
export function withNote(body: string, note: string): string {
  const bare = withoutNote(body);
  const at = FOOTER.exec(bare)?.index ?? bare.lastIndexOf('<!--');
  return `${bare.slice(0, at)}${NOTE_START}\n\n${escapeMarkers(note).trim()}\n\n${NOTE_END}\n\n${bare.slice(at)}`;
}

/** Whether the note says that the remark is fixed or dismissed. */
export function hasResolvedNote(body: string): boolean {
  const text = body.replaceAll('\r', '');
  return [RESOLVED_LINE, DISMISSED_WORD].some((start) => text.includes(`${NOTE_START}\n\n${start}`));
}

export function withoutNote(text: string): string {
  const start = text.indexOf(NOTE_START);
  const end = text.indexOf(NOTE_END, start);
  return start < 0 || end < 0 ? text : text.slice(0, start) + text.slice(end + NOTE_END.length).trimStart();
}
