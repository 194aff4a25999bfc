import { parseEffectKey } from '#protocols/effects/marker.ts';

/**
 * Data that Gitea cannot store is kept in the marker of a text:
 * - attempt: identifies the request that wrote a review and its comments
 * - reply: id of the first comment of the thread
 * - resolved: the mesh has resolved the thread
 */
type MarkerField = 'attempt' | 'reply' | 'resolved';

/** @param text ends with a marker */
export function withField(text: string, name: MarkerField, value: string | number): string {
  return text.trimEnd().replace(/ -->$/, ` ${name}=${value} -->`);
}

export function parseField(text: string, name: MarkerField): string | undefined {
  return new RegExp(` ${name}=(\\w+) `).exec(splitMarker(text).marker)?.[1];
}

export function splitMarker(body: string): { readonly text: string; readonly marker: string } {
  const start = parseEffectKey(body) === undefined ? body.length : body.lastIndexOf('<!--');
  return { text: body.slice(0, start).trim(), marker: body.slice(start) };
}
