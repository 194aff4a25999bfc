import { replaceLongWords } from './long-words.ts';
import { OWN_SECRET_MASK } from './own-secret-mask.ts';
import { isMostlyWords, isRandom } from './secret-shapes.ts';

export const PRIVATE_KEY_KIND = 'a private key';

/** Size of a private key of 16 384 bits as text. */
export const MAX_KEY_CHARS = 13_000;

const LABEL = '[A-Z0-9 ]{0,30}PRIVATE KEY(?: BLOCK)?-----';
const PEM = blockPattern('-----BEGIN ', LABEL, `-----END ${LABEL}`);
/** https://the.earth.li/~sgtatham/putty/0.83/htmldoc/AppendixC.html */
const PUTTY = blockPattern('Private-Lines: ', '\\d{1,4}', 'Private-MAC: [0-9a-f]{0,64}');

/** Captures the body and the end; without an end, as much as a key could have. */
function blockPattern(begin: string, label: string, end: string): RegExp {
  return new RegExp(`${begin}${label}((?:(?!${begin}|${end})[\\s\\S]){0,${MAX_KEY_CHARS}})(${end})?`, 'g');
}

/** Line ends may be escaped, as in JSON. */
const LINE_END = /(\r?\n|\\{1,4}[nr])/;
/** The numbers and the sign that a diff or a listing puts before a line. */
const LINE_PREFIX = /^[ \t]{0,200}(?:\d{1,7}(?::|[ \t]|$)[ \t]{0,200}){0,2}[+-]?/;
const BASE64 = /[A-Za-z0-9+/](?:[A-Za-z0-9+/]|\\\/){0,13000}={0,2}/g;
/** Lines of a key that have none of its data. */
const ARMOR = /^\W{0,200}(?:$|(?:Proc-Type|DEK-Info|Version|Comment):)/;
const ONE_WORD = /^\W{0,200}[A-Za-z0-9+/]{1,200}\W{0,200}$/;
const MIN_DATA_CHARS = 16;

/** Masks private keys line by line. Line ends, prefixes of lines and code around the data stay. */
export function replacePrivateKeys(text: string, mask: () => string): string {
  if (!text.includes('PRIVATE KEY') && !text.includes('Private-Lines')) return text;
  const replace = (match: string, body: string, end: string | undefined): string => {
    const masked = maskBody(body, end !== undefined, mask);
    // Code that reads or writes keys has the header as a string.
    if (masked === body && /^(?:\\{1,4}[nr]){0,2}\\?["'`/]/.test(body)) return match;
    return collapseMasks(`${mask()}${masked}${end === undefined ? '' : mask()}`, mask());
  };
  return text.replace(PEM, replace).replace(PUTTY, replace);
}

/**
 * The key continues until a line has something else. After that, data is still masked if an end follows: a log or a
 * script may have lines of its own in between.
 */
function maskBody(body: string, hasEnd: boolean, mask: () => string): string {
  const pieces = body.split(LINE_END);
  let isInKey = true;
  for (let at = 0; at < pieces.length && (isInKey || hasEnd); at += 2) {
    const line = pieces[at] ?? '';
    const prefix = at === 0 ? '' : (LINE_PREFIX.exec(line)?.[0] ?? '');
    const rest = line.slice(prefix.length);
    const hasData = rest.match(BASE64)?.some(isData) === true;
    // The last line of a key may be as short as a word of code.
    const isShortLine: boolean = isInKey && ONE_WORD.test(rest) && (hasEnd || rest.includes('='));
    const isBeforeEnd = hasData && hasEnd && at === pieces.length - 1;
    const masked = rest.replace(BASE64, (run, from: number) => {
      const isLast = isBeforeEnd && rest.slice(from + run.length).trim() === '';
      return isData(run) || isLast || (isShortLine && /\w/.test(run)) ? mask() : run;
    });
    pieces[at] = prefix + masked;
    isInKey &&= hasData || isShortLine || ARMOR.test(rest) || rest.includes(OWN_SECRET_MASK);
  }
  return pieces.join('');
}

/** A full line of PEM, OpenSSH or MIME, also with the `n` of an escaped line end before it. */
const FULL_LINE = /(?<![A-Za-z0-9+/])n?[A-Za-z0-9+/]{64}(?:[A-Za-z0-9+/]{6}){0,2}(?![A-Za-z0-9+/])/g;
const MIN_FULL_LINE_CHARS = 64;
const FOOTER = new RegExp(`-----END ${LABEL}|Private-MAC: `);

/**
 * Masks the data of keys whose header is missing, as in a log that starts within one. Certificates look the same, and
 * are masked too.
 */
export function replaceKeyData(lines: readonly string[], mask: string): string[] {
  const maskWord = (word: string) =>
    word.length < MIN_FULL_LINE_CHARS ? word : word.replace(FULL_LINE, (run) => (isRandom(run) ? mask : run));
  return lines.map((line, at) => {
    const masked = replaceLongWords(line, maskWord);
    if (!FOOTER.test(lines[at + 1] ?? '')) return masked;
    // The last line has any length.
    return masked.replace(BASE64, (run, from: number) => {
      const isPadded = run.endsWith('=') && run.length % 4 === 0 && !/\w/.test(masked.charAt(from + run.length));
      return isData(run) || isPadded || run === masked.trim() ? mask : run;
    });
  });
}

function isData(run: string): boolean {
  return run.length >= MIN_DATA_CHARS && !isMostlyWords(run);
}

/** A key within one line becomes one mask. */
function collapseMasks(text: string, mask: string): string {
  const [first = '', ...between] = text.split(mask);
  const last = between.pop() ?? '';
  return [first, ...between.filter((gap) => !/^(?: |\\{1,4}[nr]){0,8}$/.test(gap)), last].join(mask);
}
