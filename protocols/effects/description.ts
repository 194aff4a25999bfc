import type * as z from 'zod';
import { computeDigest } from '../ids.ts';
import type { DescriptionBodySchema } from './effect-bodies.ts';
import { escapeMarkers } from './marker.ts';

/**
 * The description of a pull request that the mesh opened. People may edit all of it, so its marker has the length and
 * the digest of the notes, the only part that is ever replaced: `<!-- mindmesh:… notes=120.0123456789ab -->`. Every
 * later commit adds an entry above the marker.
 */

const MARKER_LINE = /\n<!-- mindmesh:[^>\n]{1,600}-->\s{0,8}$/;
const NOTES_FIELD = / notes=(\d{1,5})\.([0-9a-f]{12})(?= )/;
const ENTRIES_HEADING =
  '## Later commits\n\nWhere texts differ, the later one applies. Test results apply only to their own commit.';

/** Records in the marker, which is the last line, that this part of the description may be replaced. */
export function withOwnNotes(description: string, notes: string | undefined): string {
  const text = normalize(notes ?? '');
  if (text === '') return description;
  const field = ` notes=${text.length}.${digest(text)}`;
  return description.replace(MARKER_LINE, (line) => line.replace(NOTES_FIELD, '').replace(/ -->\s*$/, `${field} -->`));
}

/** Returns the mesh's notes; undefined if somebody has edited them, or the marker names none. */
export function findOwnNotes(description: string): string | undefined {
  const text = toLineFeeds(description);
  const span = locateNotes(text);
  return span && text.slice(span.start, span.end);
}

/** Returns the description after a commit. Everything that people added or edited stays. Idempotent. */
export function withCommit(description: string, update: z.infer<typeof DescriptionBodySchema>): string {
  const text = toLineFeeds(description);
  const lead = `**Commit \`${update.sha.slice(0, 7)}\`:**`;
  const marker = MARKER_LINE.exec(text);
  if (marker === null || text.includes(`\n${lead}`)) return description;
  const notes = normalize(update.notes ?? '');
  const span = notes === '' ? undefined : locateNotes(text);
  const before = text.slice(0, marker.index);
  const blocks = [
    (span === undefined ? before : before.slice(0, span.start) + notes + before.slice(span.end)).trimEnd(),
    /^## Later commits$/m.test(before) ? '' : ENTRIES_HEADING,
    `${lead} ${normalize(update.subject)}`,
    span === undefined ? normalize(update.details) : '',
    normalize(update.evidence),
    marker[0].trim(),
  ];
  return withOwnNotes(blocks.filter((block) => block !== '').join('\n\n'), span && notes);
}

/** The notes are whole lines, so text that a person appended to their last line counts as an edit. */
function locateNotes(text: string): { readonly start: number; readonly end: number } | undefined {
  const [, length, wanted] = NOTES_FIELD.exec(MARKER_LINE.exec(text)?.[0] ?? '') ?? [];
  if (length === undefined) return undefined;
  for (const { index: start } of text.matchAll(/^\S/gm)) {
    const end = start + Number(length);
    if (text[end] === '\n' && digest(text.slice(start, end)) === wanted) return { start, end };
  }
  return undefined;
}

function normalize(markdown: string): string {
  return escapeMarkers(toLineFeeds(markdown)).trim();
}

/** A browser sends the whole text with CRLF, whatever was edited. */
export function toLineFeeds(text: string): string {
  return text.replaceAll('\r\n', '\n');
}

function digest(text: string): string {
  return computeDigest([text], 12);
}
