import { sumBy } from '#lib/sum.ts';
import { detach, type LogLine } from './masked-lines.ts';
import { type Excerpt, toExcerpt } from './matches.ts';

/** Lines that differ only in numbers, ids and times. */
export interface Shape {
  readonly example: Excerpt;
  count: number;
  first: number;
  last: number;
  readonly sources: Set<string>;
  /** Whether it has a word such as "error". */
  readonly isProblem: boolean;
  /** Whether the lines also differ in words, such as the names of users. */
  readonly isLoose?: boolean;
}

export const MAX_SHAPES = 2_000;
/** Only problems get the last of the shapes, so that noise cannot keep a late error out. */
const RESERVED_SHAPES = 500;
/** More shapes with the same first word and punctuation count as one. */
const MAX_VARIANTS = 30;
/** Only the start of a line decides its shape. */
const SHAPE_CHARS = 1_000;

const PROBLEM = /error|warn|fatal|panic|exception|fail|denied|refused|timeout|timed out|^[EWF]\d{4} /i;
/** Values of JSON without a space are names, paths and ids, except under these keys. */
const JSON_NAME =
  /":(?<!(?:level|lvl|severity|msg|message|event|err|error|exception|reason|status|code|logger)":) ?"[^" ]*"/gi;
const WORD = /[\p{L}\d][\p{L}\d_.:-]*/gu;
/** The one number that tells lines apart. */
const FAILED_STATUS =
  /(?:(?:status|code)\w{0,5}\W{1,4}|HTTP\/[\d.]+"? |(?:GET|POST|PUT|PATCH|DELETE) \S+ )([45]\d\d)\b/i;

/** Counts lines by shape, in constant memory. */
export class Shapes {
  /** Lines whose shape exceeded the limit. */
  uncounted = 0;
  readonly #shapes = new Map<number, Shape>();
  readonly #families = new Map<string, Shape[]>();

  /** @param index where the line matched */
  add(line: LogLine, source: string, index: number): void {
    const shape = this.#find(line, source, index);
    if (shape === undefined) {
      this.uncounted += 1;
      return;
    }
    shape.count += 1;
    shape.first = Math.min(shape.first, line.time);
    shape.last = Math.max(shape.last, line.time);
    shape.sources.add(source);
  }

  list(): Shape[] {
    return [...this.#families.values()].flatMap((family) => (family.length > MAX_VARIANTS ? merge(family) : family));
  }

  #find(line: LogLine, source: string, index: number): Shape | undefined {
    const text = line.text.slice(0, SHAPE_CHARS);
    const status = FAILED_STATUS.exec(text)?.[1] ?? '';
    const words = text.startsWith('{') ? text.replace(JSON_NAME, '":') : text;
    const key = hashWords(words, Number(status));
    const known = this.#shapes.get(key);
    if (known !== undefined) return known;

    const problem = PROBLEM.exec(text)?.[0].replace(/\d+/, '') ?? status;
    const familyKey = `${problem} ${/\b[a-z]+\b/i.exec(words)?.[0]} ${words.replace(WORD, '')}`;
    const family = this.#families.get(familyKey) ?? [];
    if (family.length > MAX_VARIANTS) return family.at(-1);
    const isProblem = problem !== '';
    if (this.#shapes.size >= MAX_SHAPES - (isProblem ? 0 : RESERVED_SHAPES)) return undefined;
    const example = toExcerpt(line, source, index);
    const shape = { example, count: 0, first: line.time, last: line.time, sources: new Set<string>(), isProblem };
    this.#shapes.set(key, shape);
    this.#families.set(detach(familyKey), [...family, shape]);
    return shape;
  }
}

function merge(family: readonly Shape[]): Shape {
  return {
    ...family.reduce((most, shape) => (shape.count > most.count ? shape : most)),
    count: sumBy(family, ({ count }) => count),
    first: Math.min(...family.map(({ first }) => first)),
    last: Math.max(...family.map(({ last }) => last)),
    sources: new Set(family.flatMap(({ sources }) => [...sources])),
    isLoose: true,
  };
}

/** What a character can be part of. */
const [PUNCTUATION, HEX_LETTER, LETTER, DIGIT] = [0, 1, 2, 4];
const CLASSES = Uint8Array.from({ length: 128 }, (_, code) => {
  const character = String.fromCharCode(code);
  if (/\d/.test(character)) return DIGIT;
  if (/[a-f]/i.test(character)) return HEX_LETTER;
  return /[a-z]/i.test(character) ? LETTER : PUNCTUATION;
});

/**
 * Hashes the words that have no digit and are not hexadecimal. A regular expression that removes the others takes
 * several times as long.
 */
function hashWords(text: string, seed: number): number {
  let hash = seed;
  let withWord = seed;
  let classes = PUNCTUATION;
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    const kind = code < CLASSES.length ? (CLASSES[code] ?? LETTER) : LETTER;
    if (kind === PUNCTUATION) {
      if (classes >= LETTER && classes < DIGIT) hash = withWord;
      withWord = hash;
      classes = PUNCTUATION;
    } else {
      // FNV-1a.
      withWord = Math.imul(withWord ^ code, 0x01000193);
      classes |= kind;
    }
  }
  return classes >= LETTER && classes < DIGIT ? withWord : hash;
}
