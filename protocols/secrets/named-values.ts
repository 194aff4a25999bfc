/** Finds the values of names such as `password`, in the forms of `named-forms.ts`. */
import { isCode } from './assigned-code.ts';
import { isErrorProse } from './error-prose.ts';
import { DOUBT, type Form, LAST_WORD, NAMES, QUOTE, VALUE_BEFORE, WRAPPERS } from './named-forms.ts';
import { isMostlyWords } from './secret-shapes.ts';

/** A part of one line. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

interface Value extends Span {
  /** Position after the closing quote, if the value is quoted. */
  readonly end?: number;
}

const MAX_NAME_CHARS = 80;
const MAX_VALUE_CHARS = 4_000;
/** An unquoted value is judged by its start: a long word may contain many names. */
const JUDGED_CHARS = 200;
/** How much of its line decides whether a value is code. */
const CONTEXT_CHARS = 120;
const MIN_CHARS = 8;

/** Returns the values in the order of their start. They may overlap. */
export function findNamedValues(text: string): Span[] {
  const spans: Span[] = [];
  for (let word = matchAt(LAST_WORD, text, 0); word !== undefined;) {
    const nameEnd = word.index + word[0].length;
    const last = spans.at(-1);
    const isInValue = last !== undefined && last.from <= word.index && nameEnd < last.to;
    if (!isInValue) spans.push(...findValues(text, readName(text, nameEnd), nameEnd));
    word = matchAt(LAST_WORD, text, nameEnd);
  }
  return spans.sort((a, b) => a.from - b.from);
}

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | undefined {
  pattern.lastIndex = at;
  return pattern.exec(text) ?? undefined;
}

/** The `n` of an escaped line end is no part of a name. */
const NAME_BEFORE = new RegExp(String.raw`(?<=((?:(?!(?<=\\)[nt])[\w./-]){1,${MAX_NAME_CHARS}}))`, 'y');

function readName(text: string, end: number): string {
  return matchAt(NAME_BEFORE, text, end)?.[1] ?? '';
}

const NEXT_ITEM = new RegExp(String.raw`,(?:\s|\\{1,4}n){0,80}(?=b?${QUOTE})`, 'y');
const MAX_ITEMS = 20;

function findValues(text: string, name: string, nameEnd: number): Span[] {
  const known = NAMES.find(({ pattern }) => pattern.test(name));
  if (known === undefined) return [];
  const separated = findMatch(known.forms, ({ separator }) => matchAt(separator, text, nameEnd));
  const start = separated?.end ?? findValueBefore(text, nameEnd);
  if (start === undefined) return [];
  const form: Pick<Form, 'doubt' | 'value'> = separated?.row ?? { doubt: DOUBT.prose };
  const wrapped = findMatch(WRAPPERS, ({ pattern }) => matchAt(pattern, text, start));
  const doubt = Math.max(known.doubt, form.doubt, wrapped?.row.doubt ?? DOUBT.none);
  const spans: Span[] = [];
  for (let at: number | undefined = wrapped?.end ?? start; at !== undefined && spans.length < MAX_ITEMS;) {
    const value = readValue(text, at, form.value);
    if (value === undefined || !isSecret(text, value, name, doubt)) break;
    const hasRest = value.end === undefined && value.to - value.from === JUDGED_CHARS;
    const rest = hasRest ? matchAt(UNQUOTED_REST, text, value.to)?.[0] : undefined;
    spans.push({ from: value.from, to: value.to + (rest?.length ?? 0) });
    const gap = wrapped?.row.isList && value.end !== undefined ? matchAt(NEXT_ITEM, text, value.end) : undefined;
    at = gap && gap.index + gap[0].length;
  }
  return spans;
}

function findValueBefore(text: string, nameEnd: number): number | undefined {
  const fields = matchAt(VALUE_BEFORE, text, nameEnd)?.[1];
  return fields === undefined ? undefined : nameEnd - fields.length;
}

function findMatch<Row>(
  rows: readonly Row[],
  match: (row: Row) => RegExpExecArray | undefined,
): { readonly row: Row; readonly end: number } | undefined {
  for (const row of rows) {
    const found = match(row);
    if (found !== undefined) return { row, end: found.index + found[0].length };
  }
  return undefined;
}

/** With the prefix of Python's bytes, or of a string of SQL. */
const OPENING = new RegExp(`[bEN]?(${QUOTE})|\`{1,3}`, 'y');
/** The scheme of an Authorization header stays. */
const SCHEME = /(?:Bearer|Basic|Token|Api-?Key|Key|OAuth|Negotiate|Bot|SSWS|Splunk|GenieKey) (?=\S{8}|\[)/iy;

function readValue(text: string, at: number, value: Form['value']): Value | undefined {
  if (value instanceof RegExp) {
    const found = matchAt(value, text, at)?.[0].trimEnd();
    return found === undefined ? undefined : { from: at, to: at + found.length, end: at + found.length };
  }
  const [opening = '', quote] = matchAt(OPENING, text, at) ?? [];
  const start = at + opening.length;
  const from = start + (matchAt(SCHEME, text, start)?.[0].length ?? 0);
  const quoted = quote === undefined ? undefined : readQuoted(text, from, quote);
  if (quoted !== undefined) return quoted;
  // The closing quote is missing in a truncated line. Before an operator, the quote closed a string.
  const isReadable = quote === undefined ? value !== 'quoted' : !/[+,.;)\]]/.test(text.charAt(from));
  return isReadable ? readUnquoted(text, from) : undefined;
}

function readQuoted(text: string, from: number, quote: string): Value | undefined {
  const mark = quote.replace(/^\\{1,7}/, '');
  const depth = quote.length - mark.length;
  let backslashes = 0;
  for (let at = from; at < Math.min(text.length, from + MAX_VALUE_CHARS) && text[at] !== '\n'; at += 1) {
    // Each level of escaping doubles the backslashes, and adds one before a quote.
    if (backslashes % (2 * depth + 2) === depth && text.startsWith(mark, at)) {
      const end = at + mark.length;
      const next = text.slice(end, end + 2);
      // SQL and YAML escape a quote by doubling it.
      if (mark === "'" && at > from && /^'\w/.test(next)) at += 1;
      // Before a word, the quote opens a string, so the first one closed another.
      else return /^\w/.test(next) ? undefined : { from, to: at - depth, end };
    }
    backslashes = text[at] === '\\' ? backslashes + 1 : 0;
  }
  return undefined;
}

const NEXT_FIELD = String.raw`(?:[&;] ?|,)[a-z][\w ]{1,30}[=:]`;
/** Brackets and `$` are code, unless they are within a word and have no partner. */
const VALUE_CHARACTER = String.raw`(?:[^\s"'\u201d<>{}$()\\]|\\(?!\\{0,6}(?:["'nr]|u00))|\$(?![{(])|[)}>](?=[a-z0-9])|\((?![^\n)]{0,60}\))(?=\w)|\{(?![^\n}]{0,60}\})(?=\w)|<(?![^\n>]{0,60}>)(?=\w))`;
const UNQUOTED = new RegExp(
  `(?![$({<]|${NEXT_FIELD})${VALUE_CHARACTER}{1,${MIN_CHARS}}(?:(?!${NEXT_FIELD})${VALUE_CHARACTER}){0,${JUDGED_CHARS - MIN_CHARS}}`,
  'iy',
);
const UNQUOTED_REST = new RegExp(`${VALUE_CHARACTER}{0,${MAX_VALUE_CHARS}}`, 'iy');

function readUnquoted(text: string, from: number): Value | undefined {
  const word = matchAt(UNQUOTED, text, from)?.[0];
  if (word === undefined) return undefined;
  const closers = word.includes('[') ? ',;`' : ',;`]';
  let { length } = word;
  while (length > 0 && closers.includes(word.charAt(length - 1))) length -= 1;
  return { from, to: from + length };
}

/** Values that are no secret under any name. */
const NOT_SECRET = new RegExp(
  [
    // Interpolation: `${password}`, `{{ .Values.password }}`, `$(cat file)`, `{password}`, `echo $PASSWORD`.
    /^(?:[$#]\{|\{\{|\$\(|<%)|[$#{]\{[^{}]{1,200}\}|\$\([^()]{1,200}\)|\{[a-z_.:]{0,40}\}| \$[a-z_]{3}/,
    // A variable, a format or a placeholder.
    /^(?:\$[a-z_]{1,80}|\$\d|\$(?-i:[A-Z][A-Z\d]{0,20}_\w{1,60})|%\(?\w{0,40}\)?[sqv%]|<[^<>]{1,80}>)$/,
    // An operator, or what a program prints instead of a secret.
    /^(?:\W{1,3}|[*.?…]{1,80}|\[?(?:redacted|filtered|withheld|hidden)\]?)$/,
    // The version of a package such as `auth-token`.
    /^[~^v]?\d{1,3}\.\d{1,3}\.\d{1,3}$/,
    // The quote ends a string, and code follows: `"password=" + password + "&"`, `"PASSWORD '" + password + "'"`.
    /^(?:\\?["'`] ?[+.].{1,100}["'`]|(?: ?[+.,] |\+(?=.{1,100}\+$))[\w$@.()[\]]{1,100}(?: ?\+| \.|,) ?)$/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'i',
);
/** Has a digit, and is neither code nor a type or an encoding. */
const SHORT_PASSWORD = /^(?=\D{0,6}\d)(?![a-z]{0,6}(?:16|32|64|128|256|512)$)[\w!@#$%*-]{6,7}$/i;
const FILE_PATH = /^[.~]{0,2}(?:\/[a-z][a-z\d_.-]{0,60}){2,12}$/;
/** Enough of a name to recognise its last word. */
const NAME_END_CHARS = 6;
/** Of validators and usage messages: `'password' => 'required|min:8'`, `--password requires a value`. */
const RULE = /^(?:require[ds]|argument|optional|nullable|sometimes|confirmed)(?:$|\|)/;

function isSecret(text: string, { from, to, end }: Value, name: string, doubt: number): boolean {
  const value = text.slice(from, to);
  const isLongEnough = value.length >= MIN_CHARS || SHORT_PASSWORD.test(value);
  if (value === '' || NOT_SECRET.test(value) || RULE.test(value)) return false;
  if (doubt >= DOUBT.short && !isLongEnough) return false;
  if (isWorkingDirectory(text, from, name, value)) return false;
  const [right = ''] = text.slice(from, to + CONTEXT_CHARS).split('\n', 1);
  const after = right.slice((end ?? to) - from);
  if (doubt >= DOUBT.prose && isProse(value, name, end === undefined ? after : '')) return false;
  if (doubt >= DOUBT.words && !isToken(value, name, end === undefined ? '' : after)) return false;
  if (end !== undefined) return true;
  const before = text.slice(Math.max(0, from - CONTEXT_CHARS), from);
  // The name may be on the line before.
  const left = before.slice(before.lastIndexOf('\n', before.trimEnd().length - 1) + 1);
  if (isErrorProse(left, value, after)) return false;
  // A parenthesis without a partner, as in `password=ab(3cd`, opens no call.
  if (/\S[=:]$/.test(left) && /\(.{0,200}\d/.test(value) && !after.startsWith(',')) return true;
  // The next line of a diff, after a name without a value.
  const code = left.endsWith('\n') ? right.replace(/^[+-]/, '') : right;
  return !isCode({ left, right: code.trimEnd() });
}

const DIRECTORY = /^(?:\/[\w.@-]{1,100}){1,30}\/?$/;

/** The shell's `PWD`, but not that of ODBC: `UID=app;PWD=…`. */
function isWorkingDirectory(text: string, from: number, name: string, value: string): boolean {
  if (name.toUpperCase() !== 'PWD' || !DIRECTORY.test(value)) return false;
  return /^\/[a-z_.-]{2,40}(?:\/|$)/i.test(value) && !/; ?pwd=$/i.test(text.slice(Math.max(0, from - 6), from));
}

/** @param after what follows an unquoted value */
function isProse(value: string, name: string, after: string): boolean {
  if (/\s/.test(value)) return !/[A-Za-z]\d|\d[A-Za-z]/.test(value);
  if (FILE_PATH.test(value)) return true;
  if (/\d/.test(value)) return false;
  const repeatsName = value.toLowerCase().includes(name.slice(-NAME_END_CHARS).replace(/^\W/, '').toLowerCase());
  return repeatsName || (isMostlyWords(value) && /^ [a-z]{1,20}(?:$|[\s,.])/.test(after));
}

/** @param after what follows a quoted value */
function isToken(value: string, name: string, after: string): boolean {
  // The next name in a list or an object.
  if (value.toLowerCase().startsWith(name.toLowerCase()) && value.length <= name.length + 2) return false;
  if (/\s|:\/\//.test(value) || /^ ?(?::|=>)/.test(after) || value.length < MIN_CHARS) return false;
  return (
    /\d/.test(value) || (/^[A-Za-z]{12,200}$/.test(value) && /[a-z][A-Z]/.test(value) && !isMostlyWords(value, 0.5))
  );
}
