import { matchesPath } from './path-pattern.ts';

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
  const includes = patterns.filter((pattern) => !pattern.startsWith('!'));
  const excludes = patterns.filter((pattern) => pattern.startsWith('!')).map((pattern) => pattern.slice(1));
  return !excludes.some(matchesAny) && (includes.length === 0 || includes.some(matchesAny));
}

export function isPathSelected(patterns: readonly string[], path: string): boolean {
  return isSelected(patterns, [path], matchesPath);
}

/** Whether no pattern with `!` excludes the path. */
export function isPathReadable(patterns: readonly string[], path: string): boolean {
  const exclusions = patterns.filter((pattern) => pattern.startsWith('!'));
  return isPathSelected(exclusions, path);
}
