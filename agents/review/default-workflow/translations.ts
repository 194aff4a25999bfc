import { compareText } from '../../../protocols/ids.ts';
import type { ChangedFile } from '../../../roles/ports/forge/forge.ts';

/** Fewer locales are all shown. */
const MIN_LOCALES = 3;
/** A file with a longer changed line is shown. */
const MAX_TRANSLATION_CHARS = 2_000;

const LOCALE = '(?<locale>[a-z]{2}(?:[-_](?:r?[A-Za-z]{2}|[A-Z][a-z]{3}|\\d{3})){0,2})';
const DIRECTORY = '(?:^|/)(?:_?locales?|i18n|l10n|langs?|languages|translations?|po)/';
/** Data formats only. Catalogues in JavaScript or PHP are code. */
const EXTENSION = '\\.(?:json|ya?ml|properties|po|arb)$';
const CATALOGUES = [
  `${DIRECTORY}${LOCALE}/.*${EXTENSION}`,
  `${DIRECTORY}(?:.*/)?(?:[^/]*?[._-])??${LOCALE}${EXTENSION}`,
  `(?:^|/)[mM]essages(?:_${LOCALE})?\\.properties$`,
  `(?:^|/)res/values(?:-${LOCALE})?/strings\\.xml$`,
  `(?:^|/)${LOCALE}\\.lproj/[^/]+\\.strings$`,
].map((source) => new RegExp(source, 'd'));

/** Each captures a key and its text. */
const ENTRIES = [
  /^(\s*"[^"\\]+"\s*[:=])\s*"((?:[^"\\]|\\.)*)"[,;]?$/,
  /^(\s*[\w.-]+:|msgstr(?:\[\d\])?) "((?:[^"\\]|\\.)*)"$/,
  /^(\s*[\w.-]+:) '((?:[^']|'')*)'$/,
  /^(\s*<string name="[\w.]+">)([^<]*)<\/string>$/,
  /^(\s*[\w.-]+) *=(.+)$/,
  // Without quotes, YAML takes a colon or a first punctuation mark for syntax, and Rails `No` for a boolean.
  /^(\s*[\w.-]+): (?!.*:(?: |$)|(?:yes|no|on|off)$)([\p{L}\p{N}].*)$/iu,
];
/** A setting, also in quotes. */
const VALUE = /^ *(?:true|false|null|\P{L}*)$/u;
/** Placeholders, and tags that cannot turn the text between them into code. */
const PLACEHOLDER = /%?\{\{? ?\w+ ?\}\}?|%(?:\d\$|\(\w+\))?[sd@]|<\/?(?:b|i|p|em|strong|br|code) ?\/?>/g;
/** With a word in these places, a text can be a program. */
const MARKUP = /[<{`$]/;
/** Spaces, and punctuation that no programming language uses. */
const SEPARATOR =
  /[ \u00a0\u00a1\u00ab\u00bb\u00bf\u060c\u061f\u0964\u2013-\u2026\u202f\u3000-\u3011\uff01\uff08\uff09\uff0c\uff1a\uff1f]+/;
/** A word or an abbreviation, with the punctuation of a sentence. */
const PROSE = /^(?:\(?(?:[\p{L}\p{M}\p{N}]+(?:(?:-|\\?''?)[\p{L}\p{M}\p{N}]+)*-?|(?:\p{L}\.){2,})\)?)?[.,:!?]*$/u;

interface Entry {
  /** With the sign of the diff. A line that is no entry is its own key, so it must be the same in all locales. */
  readonly key: string;
  readonly text: string;
}

interface Catalogue {
  readonly file: ChangedFile;
  readonly isSource: boolean;
  /** The same for files that differ only in their locale and their texts. */
  readonly signature: string;
  readonly entries: readonly Entry[];
}

/** Returns the files that change the same keys as one that is not returned, and differ from it only in prose. */
export function findRepeatedTranslations(files: readonly ChangedFile[]): ChangedFile[] {
  const catalogues = files.flatMap((file) => parseCatalogue(file) ?? []);
  catalogues.sort((a, b) => Number(b.isSource) - Number(a.isSource) || compareText(a.file.path, b.file.path));
  return [...Map.groupBy(catalogues, ({ signature }) => signature).values()].flatMap(([shown, ...others]) => {
    if (others.length + 1 < MIN_LOCALES) return [];
    const repeats = ({ text }: Entry, at: number) => isTranslationOf(text, shown?.entries[at]?.text ?? '');
    return others.filter(({ entries }) => entries.every(repeats)).map(({ file }) => file);
  });
}

function parseCatalogue(file: ChangedFile): Catalogue | undefined {
  const {
    path,
    status,
    patch,
    additions: _added,
    deletions: _deleted,
    isFromGit: _source,
    blobId: _id,
    ...unusual
  } = file;
  // Whatever else is known about a file, such as a rename, is worth showing.
  if (patch === undefined || Object.values(unusual).some(Boolean)) return undefined;
  const match = CATALOGUES.map((form) => form.exec(path)).find(Boolean);
  if (!match) return undefined;
  const lines = patch.split(/\r?\n/).filter((line) => /^[+-]\s*\S/.test(line));
  if (lines.length === 0 || lines.some(({ length }) => length > MAX_TRANSLATION_CHARS)) return undefined;
  const { locale = 'en' } = match.groups ?? {};
  const [from, to] = match.indices?.groups?.locale ?? [0, 0];
  const family = path.slice(0, from).replace(/[_-]$/, '') + path.slice(to);
  const entries = lines.map((line) => parseEntry(line, locale)).sort((a, b) => compareText(a.key, b.key));
  const signature = JSON.stringify([family, status, entries.map(({ key }) => key)]);
  return { file, isSource: locale.startsWith('en'), signature, entries };
}

function parseEntry(line: string, locale: string): Entry {
  const [sign, content] = [line.charAt(0), line.slice(1)];
  // Rails nests all keys below the locale.
  if (content === `${locale}:`) return { key: sign, text: '' };
  // Android, and Java in a message with arguments, need apostrophes to be escaped.
  if (/<string |\{\d/.test(content) && /(?<![\\'])'(?!')/.test(content)) return { key: line, text: '' };
  const [, key = content, text = ''] = ENTRIES.map((form) => form.exec(content)).find(Boolean) ?? [];
  const decoded = text.replace(/\\u([\da-fA-F]{4})/g, (_, code: string) => String.fromCharCode(Number(`0x${code}`)));
  // A missing comma or semicolon breaks the file.
  const terminator = /"([,;])$/.exec(content)?.[1] ?? '';
  return { key: sign + key + terminator, text: sign === '+' ? decoded : '' };
}

/** Whether a text has the placeholders and numbers of the shown one, and besides prose only words that the shown one has too. */
function isTranslationOf(text: string, shown: string): boolean {
  if (text === shown) return true;
  if (VALUE.test(text) || VALUE.test(shown)) return false;
  // Those without a name or a number must keep their order.
  const listPlaceholders = (each: string) =>
    [each.match(PLACEHOLDER)?.toSorted(), each.match(/%[sd@]/g), each.match(/\d+/g)?.toSorted()].join();
  const listWords = (each: string) => each.replace(PLACEHOLDER, 'x').split(SEPARATOR);
  const known = new Set(listWords(shown));
  return (
    listPlaceholders(text) === listPlaceholders(shown) &&
    listWords(text).every((word) => PROSE.test(word) || (known.has(word) && !MARKUP.test(word)))
  );
}
