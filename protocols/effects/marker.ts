import type { EffectKey } from './effects.ts';

/**
 * The hidden line by which the mesh recognises its own texts (comments, bodies): `<!-- mindmesh:hops=2
 * key=mm-0123456789abcdef0123 -->`. `hops` counts the steps from a person's action, one more than the event that caused
 * the effect (T6); `key` names the effect (E2). Further `name=value` pairs may follow and are ignored. In a commit
 * message, where nothing can be hidden, the marker is a trailer: `Mindmesh: hops=2 key=…`.
 */
export interface Marker {
  readonly hops: number;
  readonly key: EffectKey;
}

/**
 * Maximum distance of an effect from a person's action. Otherwise two meshes, or one and itself, could answer each
 * other forever (T6).
 */
export const MAX_HOPS = 3;

const MARKER_START = 'mindmesh:hops=';
// Repetitions are bounded, so that a text full of unfinished markers does not take quadratic time.
const MARKER = /<!--\s{0,8}mindmesh:hops=(\d{1,3})\b[^>]{0,512}-->/g;
const TRAILER_START = 'Mindmesh: hops=';
const TRAILER = /^Mindmesh: hops=(\d{1,3})\b/gm;
const LAST_TRAILER = /\nMindmesh: hops=\d{1,3} key=(mm-[0-9a-f]{20})\s{0,8}$/;
const LAST_LINE = /(?:^|\n)<!-- mindmesh:hops=\d{1,3} key=(mm-[0-9a-f]{20})(?: [^>\n]{0,512})?-->\s{0,8}$/;

/**
 * Returns the text with the marker as its last line. Other markers in the text are disabled, because anyone may have
 * written them.
 * @param pairs further `name=value` pairs
 */
export function withMarker(text: string, { hops, key }: Marker, pairs = ''): string {
  return `${escapeMarkers(text).trimEnd()}\n\n<!-- mindmesh:hops=${hops} key=${key}${pairs && ` ${pairs}`} -->`;
}

/** Returns the text with a marker that also has the id of the remark in the text. */
export function withRemarkMarker(text: string, marker: Marker, remark: string): string {
  return withMarker(text, marker, `remark=${remark}`);
}

/** Returns the id of the remark from the last line, where only `withRemarkMarker` writes one. */
export function parseRemarkId(text: string): string | undefined {
  const [line] = LAST_LINE.exec(text.slice(-600)) ?? [];
  return line === undefined ? undefined : / remark=([0-9a-f]{6}) /.exec(line)?.[1];
}

/** Returns a commit message with the marker as its last trailer. https://git-scm.com/docs/git-interpret-trailers */
export function withTrailer(message: string, { hops, key }: Marker): string {
  const text = escapeMarkers(stripHtmlComments(message))
    .replaceAll(/^(?=Mindmesh: )/gm, ' ')
    .trimEnd();
  return appendTrailer(text, `${TRAILER_START}${hops} key=${key}`);
}

/** Returns a commit message without the marker, which tells a reader nothing. */
export function withoutTrailer(message: string): string {
  return message.replaceAll(/^ {0,8}Mindmesh: hops=.*\n?/gm, '').trimEnd();
}

/** Adds a line to the trailers of a commit message, which are its last paragraph. */
export function appendTrailer(message: string, trailer: string): string {
  const text = message.trimEnd();
  const paragraphs = text.split(/\n{2,}/);
  const hasTrailers = paragraphs.length > 1 && /^(?:[\w-]+: .*(?:\n|$))+$/.test(paragraphs.at(-1) ?? '');
  return `${text}${hasTrailers ? '\n' : '\n\n'}${trailer}`;
}

/** Returns the key from the last line, where only `withMarker` and `withTrailer` write one. */
export function parseEffectKey(text: string): EffectKey | undefined {
  const end = text.slice(-600);
  // Both expressions capture only valid keys.
  return (LAST_LINE.exec(end) ?? LAST_TRAILER.exec(end))?.[1] as EffectKey | undefined;
}

/**
 * Returns the highest `hops` of any marker in a text, or 0. The text is not trusted, but it can only raise the number,
 * and a high one stops work.
 */
export function parseHops(text: string): number {
  // Hardly any text has a marker, and searching for a plain string is much cheaper than matching.
  let hops = 0;
  if (text.includes(MARKER_START)) for (const match of text.matchAll(MARKER)) hops = Math.max(hops, Number(match[1]));
  if (text.includes(TRAILER_START)) for (const match of text.matchAll(TRAILER)) hops = Math.max(hops, Number(match[1]));
  return hops;
}

/** Removes HTML comments, which a commit message would show. A text that has nothing else is returned unchanged. */
export function stripHtmlComments(text: string): string {
  const [first = '', ...others] = text.split('<!--');
  const remaining = others.map((part) => {
    const end = part.indexOf('-->');
    return end < 0 ? `<!--${part}` : part.slice(end + 3);
  });
  const stripped = [first, ...remaining].join('');
  return stripped.trim() === '' ? text : stripped;
}

/** Disables whatever looks like one of the mesh's hidden lines. */
export function escapeMarkers(text: string): string {
  return text.replaceAll(/<!--(?=\s*mindmesh:)/g, '&lt;!--');
}

/** A commit status has no place for a marker, so the mesh ends the link of its own ones with their key. */
export function isMeshStatusUrl(url: string): boolean {
  return /(?:#|[?&]mindmesh=)mm-[0-9a-f]{20}(?:#[\w-]+)?$/.test(url);
}
