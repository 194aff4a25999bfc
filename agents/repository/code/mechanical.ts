import { type Edit, listEdits } from '#roles/text/diff/hunks.ts';
import type { ChangedSource } from './changed-sources.ts';
import { isCode, type Language } from './definitions.ts';

/** The tokens in which a changed line differs from the line that it replaces. */
interface Replacement {
  readonly from: readonly string[];
  readonly to: readonly string[];
}

/** The same replacement in this many lines of a change was made by search and replace. */
const MIN_REPEATS = 3;
/** A longer line is data. */
const MAX_LINE_CHARS = 500;
const TOKEN = /"(?:\\.|[^\\"\n])*"|'(?:\\.|[^\\'\n])*'|\d[\w.]*|[\w$]+|::|->|\S/g;
const LITERAL = /^(?:\d|["'].)/;
const NAME = /^[A-Za-z_$][\w$]*$/;
/** Operators and keywords decide what happens, however often they are replaced. */
const LOGIC =
  /^(?:[-+*/%<>=!&|^?~]|if|else|not|and|or|is|in|return|break|continue|throw|raise|await|async|yield|defer|go|true|false|null|nil|none|undefined)$/i;

/**
 * Returns a predicate for edits that can be judged without the rest of their function: formatting, comments, a changed
 * literal, a renamed variable, and a replacement that the change repeats.
 */
export function createMechanicalTest(
  sources: readonly ChangedSource[],
): (edit: Edit, source: ChangedSource) => boolean {
  const all = sources.flatMap(({ hunks, language }) =>
    hunks.flatMap(listEdits).flatMap((edit) => listReplacements(edit, language) ?? []),
  );
  const repeats = Map.groupBy(all, toKey);
  const count = (replacement: Replacement) => repeats.get(toKey(replacement))?.length ?? 0;
  const words = new Map<ChangedSource, ReadonlySet<string>>();
  const isRename = (replacement: Replacement, source: ChangedSource) => {
    const remaining = words.getOrInsertComputed(source, () => new Set(source.lines?.join('\n').match(/[\w$]+/g)));
    return isSingle(replacement, NAME) && count(replacement) > 1 && !remaining.has(replacement.from.join(''));
  };
  return (edit, source) =>
    listReplacements(edit, source.language)?.every(
      (each) =>
        ![...each.from, ...each.to].some((token) => LOGIC.test(token)) &&
        (isSingle(each, LITERAL) || count(each) >= MIN_REPEATS || isRename(each, source)),
    ) ?? false;
}

/** Returns none for formatting and comments, and undefined if lines of code were added, removed or moved to another block. */
function listReplacements(edit: Edit, { family }: Language): Replacement[] | undefined {
  const [removed, added] = [edit.removed.filter(isStatement), edit.added.filter(isStatement)];
  if ([...removed, ...added].some(({ length }) => length > MAX_LINE_CHARS)) return undefined;
  const toIndent = (line: string | undefined) => line?.search(/\S/);
  const isPaired = removed.length === added.length;
  const keepsBlocks = (isPaired ? removed : removed.slice(0, 1)).every(
    (line, i) => toIndent(line) === toIndent(added[i]),
  );
  if (family === 'python' && !keepsBlocks) return undefined;
  if (toLayoutFree(removed) === toLayoutFree(added)) return [];
  if (!isPaired) return undefined;
  return removed.flatMap((line, index) => compareTokens(splitTokens(line), splitTokens(added[index] ?? '')));
}

/** Directives of the preprocessor and the compiler look like comments. */
function isStatement(line: string): boolean {
  return isCode(line) || /^\s*(?:#(?:if|el|endif)|\/\/go:|\w+:\s*$)/.test(line);
}

function compareTokens(from: readonly string[], to: readonly string[]): Replacement[] {
  if (from.length === to.length) {
    const pairs = from.map((token, index) => ({ from: [token], to: [to[index] ?? ''] }));
    const different = pairs.filter((pair) => pair.from[0] !== pair.to[0]);
    return [...new Map(different.map((pair) => [toKey(pair), pair])).values()];
  }
  const shorter = Math.min(from.length, to.length);
  let start = 0;
  while (start < shorter && from[start] === to[start]) start += 1;
  let end = 0;
  while (end < shorter - start && from.at(-1 - end) === to.at(-1 - end)) end += 1;
  return [{ from: from.slice(start, from.length - end), to: to.slice(start, to.length - end) }];
}

/** Formatters also add a comma after the last line of a list, and change quotes. */
function toLayoutFree(lines: readonly string[]): string {
  const code = lines.map((line) => line.trim()).join('\n');
  return splitTokens(code.replace(/,\n(?=[)\]}])/g, ''))
    .join(' ')
    .replaceAll("'", '"');
}

function splitTokens(line: string): string[] {
  return line.match(TOKEN) ?? [];
}

function isSingle({ from, to }: Replacement, form: RegExp): boolean {
  return [from, to].every((tokens) => tokens.length === 1 && form.test(tokens.join('')));
}

function toKey({ from, to }: Replacement): string {
  return JSON.stringify([from, to]);
}
