import { parseForgeHost, toForgeHost, withoutHost } from '#protocols/repositories/repository-name.ts';
import { readRepositoryPattern, repositoryKey } from '#protocols/repositories/repository-pattern.ts';

/**
 * Patterns of names: `*` matches any text without `/`, `**` any text, `?` one character except `/`, `[a-z]` one of a
 * class, and `\` escapes. Not taken from a library, because the names are untrusted: this code walks name and pattern
 * once, side by side, while a pattern turned into a regular expression can be made to backtrack.
 */
type Token =
  | { readonly kind: 'text'; readonly text: string; readonly class?: CharacterClass }
  | { readonly kind: 'one' | 'some' | 'any' };

/** Belongs to its `[`. The tokens up to `end` remain, so that `app/[id]` also matches itself. */
interface CharacterClass {
  readonly has: (char: string) => boolean;
  readonly end: number;
}

export function matchesGlob(pattern: string, name: string): boolean {
  return compileGlob(pattern)(name);
}

export function compileGlob(pattern: string): (name: string) => boolean {
  if (!/[*?[\\]/.test(pattern)) return (name) => name === pattern;
  const [tokens, literals] = [tokenize(pattern), listLiterals(pattern)];
  return (name) => literals.every((text) => name.includes(text)) && matchesTokens(tokens, name);
}

/** Returns texts that every match contains. They reject most names cheaply. */
export function listLiterals(pattern: string): string[] {
  return /[[\\]/.test(pattern) ? [] : (pattern.match(/[^*?]+/g) ?? []);
}

function matchesTokens(tokens: readonly Token[], name: string): boolean {
  // Positions in the pattern that the name so far can have reached: at most its length, so the cost is pattern × name.
  let positions = addEmptyMatches(new Set([0]), tokens);
  for (const char of name) {
    positions = addEmptyMatches(advance(positions, tokens, char), tokens);
    if (positions.size === 0) return false;
  }
  return positions.has(tokens.length);
}

/** For labels and logins. GitHub ignores their case, and brackets in them are text: `[WIP]`, `renovate[bot]`. */
export function matchesName(pattern: string, name: string): boolean {
  return matchesGlob(pattern.toLowerCase().replaceAll(/[[\\]/g, '\\$&'), name.toLowerCase());
}

/** `owner/name` means GitHub. For another forge a pattern needs the host, or must be a URL. */
export function matchesRepository(pattern: string, repository: string): boolean {
  const host = parseForgeHost(repository);
  const isItsUrl = host !== undefined && URL.canParse(pattern) && toForgeHost(pattern) === host;
  return matchesGlob(readRepositoryPattern(pattern), repositoryKey(isItsUrl ? withoutHost(repository) : repository));
}

/** For patterns that protect a repository: they apply on every forge, so a wrong or missing host exposes nothing. */
export function restrictsRepository(pattern: string, repository: string): boolean {
  return matchesRepository(pattern, repository) || matchesRepository(withoutHost(pattern), withoutHost(repository));
}

function tokenize(pattern: string): Token[] {
  const parts = pattern.match(/\*+|\\.|./gsu) ?? [];
  return parts.map((part, at) => {
    if (part === '?') return { kind: 'one' };
    if (part.startsWith('*')) return { kind: part === '*' ? 'some' : 'any' };
    const found = part === '[' ? parseClass(parts, at) : undefined;
    return { kind: 'text', text: unescapePart(part), class: found };
  });
}

function unescapePart(part: string): string {
  return part.length > 1 && part.startsWith('\\') ? part.slice(1) : part;
}

const POSIX_CLASSES: ReadonlyMap<string, RegExp> = new Map(
  Object.entries({
    alnum: /[A-Za-z\d]/,
    alpha: /[A-Za-z]/,
    lower: /[a-z]/,
    upper: /[A-Z]/,
    digit: /\d/,
    xdigit: /[\dA-Fa-f]/,
    blank: /[ \t]/,
    space: /[ \t\n\r]/,
    cntrl: /\p{Cc}/u,
    graph: /[!-~]/,
    print: /[ -~]/,
    punct: /[!-/:-@[-`{-~]/,
  }),
);

/** Undefined if the bracket is not closed. */
function parseClass(parts: readonly string[], open: number): CharacterClass | undefined {
  const isNegated = parts[open + 1] === '!' || parts[open + 1] === '^';
  const members: ((char: string) => boolean)[] = [];
  for (let at = open + (isNegated ? 2 : 1); at < parts.length; at++) {
    const [first = '', dash, last = ']'] = parts.slice(at, at + 3);
    if (first === ']' && members.length > 0) {
      return { has: (char) => char !== '/' && members.some((has) => has(char)) !== isNegated, end: at + 1 };
    }
    const [posixText = '', name = ''] = /^\[:([a-z]+):\]/.exec(parts.slice(at, at + 10).join('')) ?? [];
    const posix = POSIX_CLASSES.get(name);
    if (posix !== undefined) {
      members.push((char) => posix.test(char));
      at += posixText.length - 1;
    } else if (dash === '-' && last !== ']') {
      members.push((char) => char >= unescapePart(first) && char <= unescapePart(last));
      at += 2;
    } else members.push((char) => unescapePart(first).includes(char));
  }
  return undefined;
}

function advance(positions: ReadonlySet<number>, tokens: readonly Token[], char: string): Set<number> {
  const next = new Set<number>();
  for (const position of positions) {
    const token = tokens[position];
    if (token === undefined) continue;
    if (matchesChar(token, char)) next.add(isStar(token) ? position : position + 1);
    if (token.kind === 'text' && token.class?.has(char)) next.add(token.class.end);
  }
  return next;
}

function matchesChar(token: Token, char: string): boolean {
  if (token.kind === 'text') return token.text === char;
  return token.kind === 'any' || char !== '/';
}

/** A star also matches nothing. */
function addEmptyMatches(positions: Set<number>, tokens: readonly Token[]): Set<number> {
  for (const position of positions) {
    const token = tokens[position];
    if (token !== undefined && isStar(token)) positions.add(position + 1);
  }
  return positions;
}

function isStar(token: Token): boolean {
  return token.kind === 'some' || token.kind === 'any';
}
