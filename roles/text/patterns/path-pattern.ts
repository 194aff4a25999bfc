import { BoundedMap } from '#lib/bounded-map.ts';
import { compileGlob, listLiterals } from './glob.ts';

export const ANY_FOLDERS = '**';

type Segment = typeof ANY_FOLDERS | ((name: string) => boolean);

/** A review compares each of its patterns with every path of the change, many times. */
const COMPILED = new BoundedMap<string, (path: string) => boolean>(1_000);
/** Patterns come from repositories, so unusually long ones must not fill the memory. */
const MAX_KEPT_CHARS = 200;

/**
 * Whether a pattern matches a path, by the rules of `.gitignore`: a plain name matches files and directories at any
 * depth, a pattern with `/` starts at the root, a directory includes everything below it, and `**` between slashes
 * matches any number of directories. Unlike in `.gitignore`, braces list alternatives, a character class also matches
 * its literal text, and `dist/` also matches a file of that name.
 */
export function matchesPath(pattern: string, path: string): boolean {
  const compile = () => compilePaths([pattern]);
  return (pattern.length > MAX_KEPT_CHARS ? compile() : COMPILED.getOrInsertComputed(pattern, compile))(path);
}

/** Returns a test of whether any of the patterns matches a path. */
export function compilePaths(patterns: readonly string[]): (path: string) => boolean {
  const alternatives = patterns
    .flatMap((pattern) => [...expandBraces(pattern)].map(splitPattern))
    .map((parts) => ({ literals: parts.flatMap(listLiterals), segments: compileSegments(parts) }));
  // Most paths contain no text of any pattern, which one search shows.
  const firstLiterals = new Set(alternatives.map(({ literals: [text = ''] }) => RegExp.escape(text.slice(0, 32))));
  const mayMatch = new RegExp([...firstLiterals].join('|'));
  return (path) =>
    mayMatch.test(path) &&
    alternatives.some(
      ({ literals, segments }) =>
        literals.every((text) => path.includes(text)) && matchesSegments(segments, path.split('/')),
    );
}

export function compileSegments(parts: readonly string[]): Segment[] {
  return parts.map((part) => (part === ANY_FOLDERS ? part : compileGlob(part)));
}

function splitPattern(pattern: string): readonly string[] {
  const parts = pattern.split('/').filter((part) => part !== '' && part !== '.');
  const isName = parts.length === 1 && !/^\.?\//.test(pattern);
  return [...(isName ? [ANY_FOLDERS] : []), ...parts, ANY_FOLDERS];
}

export function matchesSegments(parts: readonly Segment[], names: readonly string[]): boolean {
  // Positions in the pattern that the names so far can have reached.
  let positions = addEmptyMatches([0], parts);
  for (const name of names) {
    const next = positions.flatMap((position) => {
      const part = parts[position];
      if (part === ANY_FOLDERS) return [position];
      return part?.(name) ? [position + 1] : [];
    });
    positions = addEmptyMatches(next, parts);
  }
  return positions.includes(parts.length);
}

/** `**` also matches zero directories. */
function addEmptyMatches(positions: readonly number[], parts: readonly Segment[]): number[] {
  const found = new Set(positions);
  for (const position of found) if (parts[position] === ANY_FOLDERS) found.add(position + 1);
  return [...found];
}

/** `*.{js,ts}` → `*.js`, `*.ts`. Callers with untrusted patterns must limit how many they take. */
export function* expandBraces(pattern: string): Generator<string> {
  const [group, inner = ''] = /\{([^{}]*)\}/.exec(pattern) ?? [];
  if (group === undefined) yield pattern;
  else for (const each of inner.split(',')) yield* expandBraces(pattern.replace(group, () => each.trim()));
}
