/** Lines that a text cites. */
interface Citation {
  /** The files that it may mean, as they are written: a path, or the end of one. */
  readonly files: readonly string[];
  /** The files of earlier sentences, the nearest first. */
  readonly before: readonly string[];
  /** Whether it may mean the finding's own file. */
  readonly mayBeOwn: boolean;
  readonly from: number;
  readonly to: number;
}

const PATH = String.raw`[\w@+./[\]-]+`;
const RANGE = String.raw`L?(\d{1,7})(?:(?: ?[-\u2013] ?| to | through )L?(\d{1,7}))?\b`;
const RANGES = new RegExp(RANGE, 'g');
/** `a.ts:12`, `a.ts:12-14,20`, `a.ts#L12` */
const WITH_PATH = new RegExp(`(${PATH})(?::|#(?=L))(${RANGE}(?:,${RANGE})*)`, 'g');
/** `line 12`, `lines 12-14 and 20`, `L12` */
const WITHOUT_PATH = new RegExp(
  String.raw`\b(?:[Ll]ines? ~?|(?=L\d))(${RANGE}(?:(?:,? (?:and|or) |, ?|/)${RANGE})*)`,
  'g',
);
const FILE = new RegExp(String.raw`${PATH}\.[A-Za-z]\w*`, 'g');
const IDENTIFIER = /[A-Za-z_$][\w$]*/g;
/** `hasStem`, `has_stem`, or any name before a parenthesis. */
const CODE_NAME = /\b(?:\w*(?:[a-z][A-Z]|[A-Za-z]_[A-Za-z])\w*|\w+(?=\())/g;
/** Keywords and literals, which occur in any code. */
const COMMON_NAMES: ReadonlySet<string> = new Set(
  `and async await catch const def else err error false for func function int len let new nil None not null return self
  string this throw true try undefined var while`.split(/\s+/),
);
const MIN_NAME_CHARS = 3;

/** A line without a path belongs to the finding's file, or to a file that its sentence names, or else an earlier one. */
export function listCitations(text: string): Citation[] {
  const toCitations = (ranges: string, where: Pick<Citation, 'files' | 'before' | 'mayBeOwn'>) =>
    Array.from(ranges.matchAll(RANGES), ([, from, to = from]) => ({ ...where, from: Number(from), to: Number(to) }));
  const earlier: string[] = [];
  return text.split(/[.!?;]\s|\n/).flatMap((sentence) => {
    const before = earlier.toReversed();
    earlier.push(...listFileNames(sentence));
    const [withPath, withoutPath] = [
      sentence.matchAll(WITH_PATH),
      sentence.replaceAll(WITH_PATH, '$1').matchAll(WITHOUT_PATH),
    ];
    return [
      ...withPath.flatMap(([, file = '', ranges = '']) =>
        toCitations(ranges, { files: [file], before: [], mayBeOwn: false }),
      ),
      ...withoutPath.flatMap(([, ranges = '']) =>
        toCitations(ranges, { files: listFileNames(sentence), before, mayBeOwn: true }),
      ),
    ];
  });
}

/** Returns the words that look like the name of a file. */
export function listFileNames(text: string): string[] {
  return [...new Set(text.match(FILE))];
}

/** Returns the identifiers in backticks, and the words that are spelled like code. */
export function listCodeNames(text: string): ReadonlySet<string> {
  const quoted = (text.match(/`[^`\n]+`/g) ?? []).flatMap((span) => [...listWords(span.replaceAll(WITH_PATH, ''))]);
  const names = [...quoted, ...(text.match(CODE_NAME) ?? [])];
  return new Set(names.filter((name) => name.length >= MIN_NAME_CHARS && !COMMON_NAMES.has(name)));
}

export function listWords(text: string): ReadonlySet<string> {
  return new Set(text.match(IDENTIFIER));
}

/** Includes short names such as `os`. Omits `$`, because a shell defines `$HOME` as `HOME`. */
export function listPossibleNames(text: string): ReadonlySet<string> {
  return new Set(text.match(/[A-Za-z_]\w*/g)).difference(COMMON_NAMES);
}
