import { KIND_NAMES } from './kind-names.ts';

/** How every search matches what people type. Shared by the node and the dashboard. Loads no schema. */

const NON_ASCII = /\P{ASCII}/u;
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
const QUOTES = /["“”„«»]|(?<!\S)'|'(?!\S)/;
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['pr', 'pull request'],
  ['prs', 'pull request'],
]);

/** Removes case and accents. */
function fold(text: string): string {
  if (!NON_ASCII.test(text)) return text.toLowerCase();
  return text
    .normalize('NFKD')
    .toLowerCase()
    .replace(FOLDED, (found) => PLAIN[found] ?? '');
}

/** A word, or a phrase in quotes. */
export interface Term {
  /** The kinds of events that it names, as `opened` does in `issue opened`. */
  readonly kinds: ReadonlySet<string>;
  isIn(folded: string): boolean;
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
    const pattern = new RegExp(phrase.map(RegExp.escape).join('\\s+'));
    const [first = ''] = phrase;
    return {
      kinds: new Set(kinds.map(({ kind }) => kind)),
      isIn: (folded) => folded.includes(first) && (phrase.length === 1 || pattern.test(folded)),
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
  if (terms.length === 0) return [];
  const folded = fold(text);
  return terms.filter((term) => term.isIn(folded) || kinds.some((kind) => term.kinds.has(kind)));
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
