import { stripHidden } from './hidden.ts';
import { stripInvisible, stripInvisibleReferences } from './invisible.ts';
import { type RemovalCounts, RemovalTally } from './removals.ts';

/** A text as people see it, and what was removed from it. */
export interface CleanResult<T = string> {
  readonly value: T;
  readonly removed: RemovalCounts;
}

/**
 * Returns untrusted Markdown without what its readers do not see: comments, invisible and bidi characters, alt texts
 * and titles of images and links, hidden elements and attributes, definitions. Whoever steers an agent must do so in
 * plain sight (T7).
 */
export function cleanMarkdown(text: string): CleanResult {
  const tally = new RemovalTally();
  return { value: stripMarkdown(text, tally), removed: tally.removed };
}

/**
 * Cleans a text that is shown unchanged: a title, the name of a branch, code, a patch. Only invisible characters are
 * removed, and each line stays one line.
 */
export function cleanPlain(text: string): CleanResult {
  const tally = new RemovalTally();
  const lines = text.replace(/\r$/, '').replaceAll(OTHER_BREAK, escapeCodePoint);
  return { value: stripInvisible(lines, tally), removed: tally.removed };
}

/**
 * Git does not treat these as line breaks, but some compilers do: without one, the code after it would seem part of a
 * comment.
 */
const OTHER_BREAK = /\r(?!\n)|[\u0085\u2028\u2029]/g;

function escapeCodePoint(character: string): string {
  return `<U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}>`;
}

/** Fields that GitHub shows as Markdown. */
const MARKDOWN_FIELDS: ReadonlySet<string> = new Set(['body', 'summary', 'description']);

/**
 * Cleans every text within a JSON value, field names included; the fields that GitHub renders are cleaned as Markdown.
 */
export function cleanJson(value: unknown): CleanResult<unknown> {
  const tally = new RemovalTally();
  return { value: cleanValue(value, false, tally), removed: tally.removed };
}

function cleanValue(value: unknown, isMarkdown: boolean, tally: RemovalTally): unknown {
  if (typeof value === 'string') return isMarkdown ? stripMarkdown(value, tally) : stripInvisible(value, tally);
  if (Array.isArray(value)) return value.map((each) => cleanValue(each, isMarkdown, tally));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [
      stripInvisible(name, tally),
      cleanValue(each, MARKDOWN_FIELDS.has(name), tally),
    ]),
  );
}

/**
 * Structure comes before characters: what becomes a comment only once characters are removed is visible to everybody.
 */
function stripMarkdown(text: string, tally: RemovalTally): string {
  const lines = text.replaceAll(/\r\n?/g, '\n');
  return stripInvisible(stripInvisibleReferences(stripHidden(lines, tally), tally), tally);
}
