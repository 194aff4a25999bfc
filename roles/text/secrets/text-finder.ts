import { MIN_CHARS } from './own-secrets.ts';

interface Match {
  readonly at: number;
  readonly found: string;
}

/** A character has left the hash after `MIN_CHARS` shifts, and the hash stays a small integer. */
const SHIFT_BITS = Math.floor(30 / MIN_CHARS);
const HASH_MASK = 2 ** (SHIFT_BITS * MIN_CHARS) - 1;

/**
 * Returns a function that lists all occurrences of many texts in one pass: by position, and the longest first. A bundle
 * of certificates has too many lines for one regular expression.
 * @param wanted each has at least `MIN_CHARS` characters
 */
export function createTextFinder(wanted: ReadonlySet<string>): (text: string) => Match[] {
  const lengthsByStart = new Map<number, number[]>();
  for (const [hash, all] of Map.groupBy(wanted, hashStart)) {
    const lengths = [...new Set(all.map(({ length }) => length))].sort((a, b) => b - a);
    lengthsByStart.set(hash, lengths);
  }
  return (text) => {
    const matches: Match[] = [];
    for (let end = 0, hash = 0; wanted.size > 0 && end < text.length; end++) {
      hash = extendHash(hash, text.charCodeAt(end));
      const lengths = lengthsByStart.get(hash);
      const at = end + 1 - MIN_CHARS;
      if (lengths === undefined || at < 0) continue;
      for (const found of lengths.map((length) => text.slice(at, at + length)))
        if (wanted.has(found)) matches.push({ at, found });
    }
    return matches;
  };
}

function hashStart(text: string): number {
  let hash = 0;
  for (let at = 0; at < MIN_CHARS; at++) hash = extendHash(hash, text.charCodeAt(at));
  return hash;
}

function extendHash(hash: number, code: number): number {
  return ((hash << SHIFT_BITS) ^ code) & HASH_MASK;
}
