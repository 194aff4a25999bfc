import { matchesPath } from '../patterns/path-pattern.ts';
import { compileSearchGlob, hasTooManyAlternatives } from '../patterns/search-glob.ts';

export const ATTRIBUTES_FILE = '.gitattributes';
const NAMES = ['vendored', 'generated'] as const;

/** `linguist-vendored` or `linguist-generated` in one line of a `.gitattributes`. */
export interface Attribute {
  readonly name: (typeof NAMES)[number];
  /** `!linguist-generated` is neither set nor unset. */
  readonly isSet: boolean;
  readonly isUnset: boolean;
  readonly matches: (path: string) => boolean;
}

/** Each is compared with every skipped file of a change. */
export const MAX_ATTRIBUTES = 200;
/** Git ignores longer lines too. */
const MAX_LINE_CHARS = 2_048;
const LINE = /^(?:"((?:\\.|[^"\\])+)"|([^\s#!]\S*))\s(.*)/;

/** @param directory of the file, with a final slash; empty for the root */
export function parseAttributes(text: string, directory: string): Attribute[] {
  const lines = text.split(/[\r\n]/).filter((line) => line.length < MAX_LINE_CHARS && line.includes('linguist-'));
  return lines.flatMap((line) => {
    const [, quoted, pattern = quoted, rest = ''] = LINE.exec(line.trim()) ?? [];
    if (pattern === undefined || hasTooManyAlternatives(pattern)) return [];
    return rest.split(/\s+/).flatMap((word) => {
      const [, sign, written, value] = /^([-!]?)linguist-(\w+)(?:=(.*))?$/.exec(word) ?? [];
      const name = NAMES.find((each) => each === written);
      if (name === undefined) return [];
      const isUnset = sign === '-' || value === 'false';
      // People write `vendor/*` or `vendor/` for a whole directory. Unlike git, accept that where more is then read.
      const test = isUnset ? (path: string) => matchesPath(pattern, path) : compileSearchGlob(pattern);
      return {
        name,
        // Git has no braces and no negation in these patterns.
        isSet: sign === '' && (value ?? 'true') === 'true' && !/^!|\{/.test(pattern),
        isUnset,
        matches: (path: string) => path.startsWith(directory) && test(path.slice(directory.length)),
      };
    });
  });
}

/** Drops the attributes that cannot revoke an earlier one, and those beyond the limit. */
export function limitAttributes(attributes: readonly Attribute[]): readonly Attribute[] {
  const first = attributes.findIndex(({ isUnset }) => isUnset);
  return first < 0 ? [] : attributes.slice(first, first + MAX_ATTRIBUTES);
}

/** @param attributes those of outer directories first: the last match decides */
export function findUnsetAttributes(attributes: readonly Attribute[], path: string): Attribute[] {
  const last = NAMES.flatMap((name) => attributes.findLast((each) => each.name === name && each.matches(path)) ?? []);
  return last.filter(({ isUnset }) => isUnset);
}
