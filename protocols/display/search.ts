import { KIND_NAMES } from './kind-names.ts';

/** How every search matches what people type. Shared by the node and the dashboard. Loads no schema. */

/** Only the accents of Latin, Greek and Cyrillic. In other scripts, marks are vowels or make another letter. */
const FOLDED = /[\u0300-\u036fßæœøłđıς‘’]/g;
const PLAIN: Readonly<Record<string, string>> = {
  ß: 'ss',
  æ: 'ae',
  œ: 'oe',
  ø: 'o',
  ł: 'l',
  đ: 'd',
  ı: 'i',
  ς: 'σ',
  '‘': "'",
  '’': "'",
};
const ACCENTS = '[\\u0300-\\u036f]*';
const QUOTES = /["“”„«»]|(?<!\S)'|'(?!\S)/;
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['pr', 'pull request'],
  ['prs', 'pull request'],
]);

/** Code points of the letters with accents, and of typographic apostrophes. */
const VARIANT_RANGES = [
  [0xc0, 0x52f],
  [0x1e00, 0x2019],
] as const;
let variants: ReadonlyMap<string, readonly string[]> | undefined;

/** Removes case and accents. */
function fold(text: string): string {
  return text
    .toLowerCase()
    .normalize('NFD')
    .replace(FOLDED, (found) => PLAIN[found] ?? '')
    .normalize();
}

/** Returns the characters that are folded to a letter or a pair, such as `ß` for `ss`. */
function listVariants(plain: string): string {
  variants ??= Map.groupBy(
    VARIANT_RANGES.flatMap(([from, to]) =>
      Array.from({ length: to - from + 1 }, (_, at) => String.fromCharCode(from + at)),
    ),
    fold,
  );
  return variants.get(plain)?.join('') ?? '';
}

/** Returns a pattern for every spelling of a folded word. Folding each stored text instead would slow down a search. */
function toPattern(word: string): string {
  const spell = (letter: string) => `[${RegExp.escape(letter)}${listVariants(letter)}]`;
  const parts = (word.match(/ss|ae|oe|./gs) ?? []).map((part) =>
    part.length === 1 ? spell(part) : `(?:${Array.from(part, spell).join(ACCENTS)}|[${listVariants(part)}])`,
  );
  return parts.join(ACCENTS);
}

/** A word, or a phrase in quotes. */
export interface Term {
  /** The kinds of events that it names, as `opened` does in `issue opened`. */
  readonly kinds: ReadonlySet<string>;
  readonly pattern: RegExp;
}

export function parseSearch(typed = ''): Term[] {
  const phrases = fold(typed)
    .split(QUOTES)
    .flatMap((part, at) => {
      const words = part.match(/\S+/g) ?? [];
      return at % 2 === 0 ? words.map((word) => [word]) : words.length > 0 ? [words] : [];
    });
  // Only the whole name of a thing selects its kinds: `request timeout` is not about pull requests.
  const all = listWords(phrases.flat());
  const named = Object.entries(KIND_NAMES)
    .filter(([, [thing]]) => thing.split(' ').every((word) => all.some((each) => isFormOf(each, word))))
    .map(([kind, names]) => ({ kind, words: names.join(' ').split(' ') }));
  return phrases.map((phrase) => {
    const own = listWords(phrase);
    const kinds = named.filter(({ words }) => own.every((each) => words.some((word) => isFormOf(each, word))));
    return {
      kinds: new Set(kinds.map(({ kind }) => kind)),
      pattern: new RegExp(phrase.map(toPattern).join(`${ACCENTS}\\s+`), 'i'),
    };
  });
}

function listWords(phrase: readonly string[]): string[] {
  return phrase.flatMap((word) => (SYNONYMS.get(word) ?? word).split(' '));
}

function isFormOf(typed: string, word: string): boolean {
  return typed === word || typed === `${word}s` || typed === `${word}es`;
}

/** Returns the terms that occur in a text, or name one of the kinds. */
export function findTerms(terms: readonly Term[], text: string, kinds: readonly string[] = []): Term[] {
  return terms.filter((term) => term.pattern.test(text) || kinds.some((kind) => term.kinds.has(kind)));
}

export function hasTerms(terms: readonly Term[], text: string, kinds?: readonly string[]): boolean {
  return findTerms(terms, text, kinds).length === terms.length;
}

/** Returns a test for a login or the name of a repository. A part of the name is enough, unless it is in quotes. */
export function createNameMatcher(typed: string): (name: string) => boolean {
  const [, whole] = fold(typed).split(QUOTES);
  if (whole !== undefined) return (name) => fold(name) === whole;
  const terms = parseSearch(typed);
  return (name) => hasTerms(terms, name);
}
