import { withoutHidden } from './hidden.ts';
import { withoutInvisible, withoutNumbered } from './invisible.ts';
import { type Removed, Tally } from './removed.ts';

/** A text as people see it, and what was removed from it. */
export interface Cleaned<T = string> {
  readonly value: T;
  readonly removed: Removed;
}

/**
 * Returns a stranger's Markdown without what its readers do not see: comments, invisible and direction characters,
 * texts and titles of images and links, hidden elements and attributes, definitions. Whoever steers an agent must do so
 * in plain sight (T7).
 */
export function cleanMarkdown(text: string): Cleaned {
  const tally = new Tally();
  return { value: markdown(text, tally), removed: tally.removed };
}

/**
 * Cleans a text that is shown unchanged: a title, the name of a branch, code, a patch. Only invisible characters are
 * removed, and each line stays one line.
 */
export function cleanPlain(text: string): Cleaned {
  const tally = new Tally();
  const lines = text.replace(/\r$/, '').replaceAll(OTHER_BREAK, spelled);
  return { value: withoutInvisible(lines, tally), removed: tally.removed };
}

/** Git ends no line at these, but some compilers do: without one, the code after it would seem part of a comment. */
const OTHER_BREAK = /\r(?!\n)|[\u0085\u2028\u2029]/g;

function spelled(character: string): string {
  return `<U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}>`;
}

/** Fields that GitHub shows as Markdown. */
const MARKDOWN_FIELDS: ReadonlySet<string> = new Set(['body', 'summary', 'description']);

/**
 * Cleans every text within a JSON value, field names included; the fields that GitHub renders are cleaned as Markdown.
 */
export function cleanJson(value: unknown): Cleaned<unknown> {
  const tally = new Tally();
  return { value: cleaned(value, false, tally), removed: tally.removed };
}

function cleaned(value: unknown, isMarkdown: boolean, tally: Tally): unknown {
  if (typeof value === 'string') return isMarkdown ? markdown(value, tally) : withoutInvisible(value, tally);
  if (Array.isArray(value)) return value.map((each) => cleaned(each, isMarkdown, tally));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [
      withoutInvisible(name, tally),
      cleaned(each, MARKDOWN_FIELDS.has(name), tally),
    ]),
  );
}

/**
 * Structure comes before characters: what becomes a comment only once characters are removed is visible to everybody.
 */
function markdown(text: string, tally: Tally): string {
  const lines = text.replaceAll(/\r\n?/g, '\n');
  return withoutInvisible(withoutNumbered(withoutHidden(lines, tally), tally), tally);
}
