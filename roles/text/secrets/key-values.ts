// Finds the values in one line of a key file. A line is judged alone, and whatever is not clearly a name is a value.
import { KEY_MASK } from '#protocols/secrets/replace-secrets.ts';
import { isSecretName } from './redact.ts';

/** Returns what replaces a value. */
export type ReplaceValue = (value: string) => string;

/** A mask counts as one word, so that a text can be masked twice. */
const QUOTED = String.raw`"(?:[^"\\]|\\.)*"|'[^']*'|${RegExp.escape(KEY_MASK)}`;
/** `NAME=`, `export NAME=`, `- name: `, `"name":` and npm's `//host/:name=`, also if commented out. */
const ASSIGNMENT =
  /^(\s*(?:[#;]\s*)?(?:-\s+|export\s+)?(?:"([\w.@/:-]{1,100})"\s*[:=]|([\w.-]{1,100}|(?:@|\/\/)[\w.:/-]{1,200})(?:\s*=|:(?=\s|$)))\s*)(.*)$/s;
/** The last line of base64 looks like an assignment without a value. */
const PADDED_BASE64 = /^\s*(?![A-Z]{1,15}=\s*$|[a-z]{1,15}=\s*$)[A-Za-z0-9]+==?\s*$/;
/** A value, and the comma or comment after it. */
const SCALAR = new RegExp(String.raw`^(${QUOTED}|.*?\S)(,?\s*|\s+#.*)$`, 's');
/** A word of an inline list or map, and the sign that makes it a name. */
const INLINE_WORD = new RegExp(String.raw`(${QUOTED}|[^\s,:=[\]{}]+)(\s*:(?=[\s"[{]|(?<=":))|\s+=\s)?`, 'g');
/** Brackets, separators, sections of an INI file, and the first and last line of a PEM block. */
const STRUCTURE = /^(?:[-[\]{}(),#\s]*|\[[a-z][a-z ._-]{0,40}\]|-----(?:BEGIN|END) [A-Z0-9 ]+-----|EO[FT])$/;
/** The start of a value of several lines, or a reference to a value that is kept elsewhere. */
const NO_VALUE = /^(?:|[|>][+-]?|<<-?[A-Z]+|\$\{\w+\}|\$\(?[A-Z_]+\)?|\$?\{\{.*\}\})$/;
const PLAIN_WORD =
  /^(?:true|false|yes|no|on|off|null|none|localhost|127\.0\.0\.1|0\.0\.0\.0|local|dev|development|test|testing|staging|prod|production|debug|info|warn|warning|error)$/i;
/** A port or a count. */
const PLAIN_NUMBER = /^\d{1,5}$/;
/** Some registries have a token in their URL, so only one without a login and with short words as its path is plain. */
const PLAIN_REGISTRY = /^https?:\/\/[\w.-]+(?::\d+)?(?:\/[a-z-]{0,15}\d?)*$/;
/** A longer line is data. It is one value, which bounds the time of the patterns above. */
const MAX_LINE_CHARS = 20_000;

/** Replaces the values of a line that may assign them to names. Comments count as values, because they often quote one. */
export function replaceValues(line: string, replace: ReplaceValue): string {
  if (line.length > MAX_LINE_CHARS || PADDED_BASE64.test(line)) return replaceBareKey(line, replace);
  const [, start, quotedName, name = quotedName, rest = ''] = ASSIGNMENT.exec(line) ?? [];
  if (start !== undefined) return start + replaceValue(rest, name ?? '', replace);
  if (STRUCTURE.test(line.trim())) return line;
  const [indent = ''] = /^\s*(?:-\s+)?/.exec(line) ?? [];
  return indent + replaceValue(line.slice(indent.length), undefined, replace);
}

/** Replaces a line that has no name. */
export function replaceBareKey(line: string, replace: ReplaceValue): string {
  const key = line.trim();
  return key === '' || /^-----(?:BEGIN|END) [A-Z0-9 ]+-----$/.test(key) ? line : line.replace(key, () => replace(key));
}

function replaceValue(text: string, name: string | undefined, replace: ReplaceValue): string {
  if (NO_VALUE.test(text.trim())) return text;
  if (/^[[{](?!\{)/.test(text))
    return text.replace(INLINE_WORD, (all, word: string, sign?: string) =>
      sign === undefined ? replaceScalar(word, undefined, replace) : all,
    );
  const [, value = text, end = ''] = SCALAR.exec(text) ?? [];
  return replaceScalar(value, name, replace) + end.replace(/#.*\S/s, replace);
}

/** A plain value stays, unless its name says that it is a password. A number without a name could be one too. */
function replaceScalar(text: string, name: string | undefined, replace: ReplaceValue): string {
  const quote = /^(["']).*\1$/s.exec(text)?.[1] ?? '';
  const value = text.slice(quote.length, text.length - quote.length);
  const isPassword = name !== undefined && (isSecretName(name) || /(?:^|[_.-])(?:pin|pass|pwd?|key)$/i.test(name));
  const isRegistry = name?.endsWith('registry') === true && PLAIN_REGISTRY.test(value);
  const isPlain = isRegistry || PLAIN_WORD.test(value) || (name !== undefined && PLAIN_NUMBER.test(value));
  return NO_VALUE.test(value) || (isPlain && !isPassword) ? text : quote + replace(value) + quote;
}
