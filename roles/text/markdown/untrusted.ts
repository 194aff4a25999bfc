import { parseEffectKey } from '#protocols/effects/marker.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';
import { stripHidden } from './hidden.ts';
import { stripInvisible } from './invisible.ts';
import { formatRemovalNote, type RemovalCounts, RemovalTally } from './removals.ts';

/** A text as people see it, and what was removed from it. */
export interface CleanResult<T = string> {
  readonly value: T;
  readonly removed: RemovalCounts;
}

interface MarkdownOptions {
  /** Keeps tags such as `<namespace>`. Readers do not see them, so this is only for files that were merged. */
  readonly keepsPlaceholders?: boolean;
}

/**
 * Returns untrusted Markdown without what its readers do not see: comments, invisible and bidi characters, alt texts
 * and titles of images and links, hidden elements and attributes, definitions. A prompt injection must then be visible
 * to human readers too (T7).
 * @param repository where the text is shown. Without it, whatever any forge hides is removed.
 */
export function cleanMarkdown(text: string, repository?: string, options?: MarkdownOptions): CleanResult {
  const tally = new RemovalTally();
  return { value: stripMarkdown(text, tally, repository, options), removed: tally.removed };
}

/** Cleans Markdown for a model, and ends it with a note of what was removed, unless the mesh wrote it. */
export function presentMarkdown(text: string, repository: string | undefined, options?: MarkdownOptions): string {
  const { value, removed } = cleanMarkdown(text, repository, options);
  const note = parseEffectKey(text) === undefined ? formatRemovalNote(removed) : '';
  return note === '' ? value : `${value.trimEnd()}\n\n(${note})`;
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
export function cleanJson(value: unknown, repository?: string): CleanResult<unknown> {
  const tally = new RemovalTally();
  return { value: cleanValue(value, false, tally, repository), removed: tally.removed };
}

function cleanValue(value: unknown, isMarkdown: boolean, tally: RemovalTally, repository: string | undefined): unknown {
  if (typeof value === 'string')
    return isMarkdown ? stripMarkdown(value, tally, repository) : stripInvisible(value, tally);
  if (Array.isArray(value)) return value.map((each) => cleanValue(each, isMarkdown, tally, repository));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [
      stripInvisible(name, tally),
      cleanValue(each, MARKDOWN_FIELDS.has(name), tally, repository),
    ]),
  );
}

/** Removes markup before invisible characters: text that becomes a comment only without them is visible to readers. */
function stripMarkdown(
  text: string,
  tally: RemovalTally,
  repository: string | undefined,
  { keepsPlaceholders }: MarkdownOptions = {},
): string {
  const lines = text.replaceAll(/\r\n?/g, '\n');
  // Gitea, whose repositories have a host, drops `<title>` and its like with all that follows.
  const hasTagFilter = repository !== undefined && parseForgeHost(repository) === undefined;
  return stripInvisible(stripHidden(lines, tally, hasTagFilter, keepsPlaceholders), tally);
}
