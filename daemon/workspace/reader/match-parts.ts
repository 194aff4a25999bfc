import { MeshError } from '../../../protocols/errors.ts';
import type { GrepQuery } from '../../../roles/ports/code/git-reader.ts';
import { searchLines } from '../../search-lines.ts';

/** An escape, a class, or the start of a special group. */
const TOKEN = /\\(?:x[\da-f]{2}|.)|\[\^?\]?(?:\\.|[^\]\\])*\]|\(\?:?/gis;
/** These look beyond the match, or mean something else to git. */
const UNSUPPORTED = /^(?:\(\?$|\[\^?\]|\[.*\[:|\\[Bv\d])/;

/**
 * Returns whether each line has a match within one of its parts. Git then finds that line too, whatever is between
 * the parts, so the answer reveals nothing about it.
 * @throws MeshError `git-failed`
 */
export function matchParts(query: GrepQuery, lines: readonly (readonly string[])[]): boolean[] {
  const pattern = compile(query);
  if (pattern === undefined || lines.length === 0) return lines.map(() => false);
  const texts = lines.map((parts) => parts.join('\n'));
  const indexes = searchLines(pattern, texts);
  if (indexes !== undefined) return indexes.map((index) => index >= 0);
  throw new MeshError('git-failed', { what: 'grep', problem: 'the pattern is too slow' }, { fix: 'Simplify it.' });
}

/** False for lookarounds and other syntax with which `matchParts` finds nothing. */
export function hasEquivalent(query: GrepQuery): boolean {
  return compile(query) !== undefined;
}

/** Returns a pattern that never matches a line feed, or undefined if there is no equivalent. */
function compile({ pattern, syntax, ignoresCase }: GrepQuery): RegExp | undefined {
  if (syntax === 'fixed') return new RegExp(RegExp.escape(pattern), ignoresCase ? 'iu' : 'u');
  const source = pattern.replace(/^\(\?i\)/, '');
  if (source.match(TOKEN)?.some((token) => UNSUPPORTED.test(token))) return undefined;
  try {
    return new RegExp(source.replace(TOKEN, translate), ignoresCase || source !== pattern ? 'iu' : 'u');
  } catch {
    return undefined;
  }
}

function translate(token: string): string {
  if (token === '(?:') return token;
  if (token === '\\b') return String.raw`(?<!\n)\b(?!\n)`;
  // Perl allows a backslash before any punctuation.
  const escaped = token.replace(/\\(.)/gs, (all, sign: string) => (/[a-z\d]/i.test(sign) ? all : RegExp.escape(sign)));
  return String.raw`(?:(?!\n)${escaped})`;
}
