import { matchesPath } from './path-pattern.ts';

/**
 * Whether patterns select something by its names. A matching pattern with `!` excludes it, whatever else matches; if
 * all patterns have a `!`, everything else is selected.
 */
export function isChosen(
  patterns: readonly string[],
  names: readonly string[],
  fits: (pattern: string, name: string) => boolean,
): boolean {
  const fitsAny = (pattern: string) => names.some((name) => fits(pattern, name));
  const wanted = patterns.filter((pattern) => !pattern.startsWith('!'));
  const unwanted = patterns.filter((pattern) => pattern.startsWith('!')).map((pattern) => pattern.slice(1));
  return !unwanted.some(fitsAny) && (wanted.length === 0 || wanted.some(fitsAny));
}

export function isPathChosen(patterns: readonly string[], path: string): boolean {
  return isChosen(patterns, [path], matchesPath);
}
