import { compilePaths } from './path-pattern.ts';

/** One list is compared with every path of a change. */
const COMPILED = new WeakMap<readonly string[], ReturnType<typeof compileList>>();

/**
 * Whether patterns select something by its names. A matching pattern with `!` excludes it, whatever else matches; if
 * all patterns have a `!`, everything else is selected.
 */
export function isSelected(
  patterns: readonly string[],
  names: readonly string[],
  matches: (pattern: string, name: string) => boolean,
): boolean {
  const matchesAny = (pattern: string) => names.some((name) => matches(pattern, name));
  const { includes, excludes } = splitList(patterns);
  return !excludes.some(matchesAny) && (includes.length === 0 || includes.some(matchesAny));
}

export function isPathSelected(patterns: readonly string[], path: string): boolean {
  const { isIncluded, isExcluded } = COMPILED.getOrInsertComputed(patterns, compileList);
  return isIncluded(path) && !isExcluded(path);
}

/** Whether no pattern with `!` excludes the path. */
export function isPathReadable(patterns: readonly string[], path: string): boolean {
  return !COMPILED.getOrInsertComputed(patterns, compileList).isExcluded(path);
}

function compileList(patterns: readonly string[]) {
  const { includes, excludes } = splitList(patterns);
  return {
    isIncluded: includes.length === 0 ? () => true : compilePaths(includes),
    isExcluded: compilePaths(excludes),
  };
}

function splitList(patterns: readonly string[]) {
  return {
    includes: patterns.filter((pattern) => !pattern.startsWith('!')),
    excludes: patterns.filter((pattern) => pattern.startsWith('!')).map((pattern) => pattern.slice(1)),
  };
}
