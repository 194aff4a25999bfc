import { expandBraces, matchesPath } from '../patterns/path-pattern.ts';
import { isPathReadable } from '../patterns/selection.ts';
import { type Attribute, findUnsetAttributes } from './attributes.ts';
import { findGeneratedMarks, type GeneratedMark } from './rank.ts';

/** The patterns of several settings. An exclusion applies to its own list. */
export type PatternLists = readonly (readonly string[])[];

/**
 * Returns a predicate for paths that are read: those for which every reason to skip them is spelled out. So
 * `vendor/ours/**` names `vendor/ours/a.js`, but not `vendor/ours/yarn.lock`, and `**` or `*.json` names nothing.
 */
export function compileNaming(lists: PatternLists, attributes: readonly Attribute[] = []): (path: string) => boolean {
  const patterns = lists.flatMap((list) =>
    list
      .flatMap((each) => (each.startsWith('!') ? [] : [...expandBraces(each)]))
      .map((pattern) => ({ pattern, list, words: pattern.match(/[a-z]+/gi) ?? [] })),
  );
  // A change may have thousands of vendored files, and few patterns have any word of their marks.
  const byMark = new Map<string, typeof patterns>();
  const selectPatterns = (text: string) => patterns.filter(({ words }) => words.some((word) => text.includes(word)));
  return (path) => {
    const unset = findUnsetAttributes(attributes, path);
    const isSpelledOut = ({ kind, text, unmarked }: GeneratedMark) =>
      unset.some(({ name, matches }) => (name === 'vendored') === (kind === 'vendored') || !matches(unmarked)) ||
      byMark
        .getOrInsertComputed(text, selectPatterns)
        .some(
          ({ pattern, list }) =>
            matchesPath(pattern, path) && !matchesPath(pattern, unmarked) && isPathReadable(list, path),
        );
    return findGeneratedMarks(path).every(isSpelledOut);
  };
}

/** The path of a file that the base marks has no reason to spell out, so any pattern but `**` or `*` names it. */
export function namesMarkedPath(lists: PatternLists, path: string): boolean {
  const names = (pattern: string) => /^(?!!).*[^*./]/.test(pattern) && matchesPath(pattern, path);
  return lists.some((list) => list.some(names) && isPathReadable(list, path));
}
