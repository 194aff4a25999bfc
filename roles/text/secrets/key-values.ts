// Finds the values in the lines of a key file. No parser can do that: a file may be a template, a script or only a part.
import { KEY_MASK } from '#protocols/secrets/replace-secrets.ts';
import { mayBeKey, namesSecret } from './may-be-key.ts';

/** Returns what replaces a key. */
export type ReplaceValue = (value: string) => string;

export interface LineOptions {
  readonly replace: ReplaceValue;
  /** In a script, whatever assigns nothing is a command. */
  readonly isScript?: boolean;
  /** Whether a line is secret by its place, as in the data of a Secret. */
  isInSecret?(line: string): boolean;
}

/** A mask counts as one word, so that a text can be masked twice. */
const MASK = RegExp.escape(KEY_MASK);
const QUOTED = String.raw`"(?:[^"\\]|\\.)*"|'[^']*'|${MASK}`;
/** `NAME=`, `export NAME=`, `- name: `, `"name":` and npm's `//host/:name=`, also if commented out. */
const ASSIGNMENT =
  /^(\s*(?:[#;]\s*)?(?:-\s+|export\s+|(?:local|readonly|declare -x)\s+)?(?:["']([\w.@/:-]{1,100})["']\s*[:=]|([\w.-]{1,100}|(?:@|\/\/)[\w.:/-]{1,200})(?:\s*=|:(?=\s|$)))\s*)(.*)$/s;
/** The last line of base64 looks like an assignment without a value. */
const PADDED_BASE64 = /^\s*(?![A-Z]{1,15}=\s*$|[a-z]{1,15}=\s*$)[A-Za-z0-9]+==?["']?\s*$/;
/** A value, and the comma, comment or command after it. */
const SCALAR = new RegExp(
  String.raw`^(${QUOTED}|\$?\{\{.*\}\}|.*?\S)(,?\s*|\s+#.*|(?:;\s|\s(?:&&|\|\|?|;)\s).*)$`,
  's',
);
const SHELL_SCALAR = new RegExp(String.raw`^((?:${QUOTED}|[^\s;&|])*)(.*)$`, 's');
/** A word of an inline list or map and the sign that makes it a name, or a bracket. */
const INLINE_WORD = new RegExp(
  String.raw`(${QUOTED}|\{\{[^{}]*\}\}|[^\s,:=[\]{}]+)(\s*:(?=[\s"[{]|(?<=":))|\s*=)?|[[\]{}]`,
  'g',
);
const WORD = new RegExp(String.raw`(?:${MASK}|[^\s"',;])+`, 'g');
/** Brackets, separators, sections of an INI file, and the first and last line of a PEM block. */
const STRUCTURE =
  /^(?:[-[\]{}(),#\s]*|\[[a-z][\w .-]{0,40}\]|<\/?[a-z-]{1,20}>|-----(?:BEGIN|END) [A-Z0-9 ]+-----["']?)$/;
const URL_PARTS = new RegExp(
  String.raw`^([a-z][\w+.:-]*://)(?:((?:${MASK}|[^\s@])+)@(?!.*@))?([\w.-]*(?::\d+)?/?)(.*)$`,
  'is',
);
/** A longer line is data. It is one value, which bounds the time of the patterns above. */
const MAX_LINE_CHARS = 20_000;

/** Replaces the keys in lines that may assign them to names. What is indented below a secret name is secret too. */
export function replaceValues(lines: readonly string[], options: LineOptions): string[] {
  let secretIndent = Number.POSITIVE_INFINITY;
  /** The value of several lines that is open: a here-document, or a quotation. */
  let open: { readonly end: string; readonly isSecret: boolean } | undefined;
  return lines.map((line) => {
    if (open !== undefined) {
      const { end, isSecret } = open;
      if (line.trimEnd().endsWith(end)) open = undefined;
      if (line.trim() === end) return line;
      return isSecret ? replaceBareKey(line, options.replace) : replaceLine(line, false, true, options);
    }
    // YAML allows the items of a list at the indentation of its name.
    const indent = line.search(/\S/) + (/^\s*- /.test(line) ? 0.5 : 0);
    if (/^\s*[^\s#]/.test(line) && indent <= secretIndent) secretIndent = Number.POSITIVE_INFINITY;
    const isInSecret = indent > secretIndent || options.isInSecret?.(line) === true;
    const [, , quotedName, name = quotedName ?? '', value = ''] = parseAssignment(line) ?? [];
    const isSecret = isInSecret || namesSecret(name);
    if (isSecret && !isInSecret && /^(?:|[[{(]|[|>][+-]?)$/.test(value.trim()) && !/=\s*$/.test(line))
      secretIndent = indent;
    const end = /^<<-?["']?(\w+)|^(["'])(?!.*\2)/s.exec(value)?.slice(1).find(Boolean);
    if (end !== undefined && !/^\s*[#;]/.test(line)) open = { end, isSecret };
    return replaceLine(line, isInSecret, false, options);
  });
}

function parseAssignment(line: string): RegExpExecArray | undefined {
  return (line.length > MAX_LINE_CHARS || PADDED_BASE64.test(line) ? null : ASSIGNMENT.exec(line)) ?? undefined;
}

/** @param isInText whether the line is a part of a value of several lines, such as a script */
function replaceLine(line: string, isInSecret: boolean, isInText: boolean, options: LineOptions): string {
  const { replace, isScript } = options;
  if (line.length > MAX_LINE_CHARS || PADDED_BASE64.test(line)) return replaceBareKey(line, replace);
  const [, start, quotedName, name = quotedName ?? '', rest = ''] = parseAssignment(line) ?? [];
  if (start !== undefined) return start + replaceValue(rest, isInSecret || namesSecret(name), options);
  if (STRUCTURE.test(line.trim())) return line;
  const [indent = ''] = /^\s*(?:-\s+)?/.exec(line) ?? [];
  const text = line.slice(indent.length);
  if (text.startsWith('#')) return indent + replaceWords(text, replace);
  if (isScript && !isInText) return line;
  // Such a file may be nothing but a password.
  const isAlone = !isInText && indent === '' && /^[^\s[{]+\s*$/.test(text);
  return indent + replaceValue(text, isInSecret || isAlone, { replace });
}

/** Replaces a line that has no name. */
export function replaceBareKey(line: string, replace: ReplaceValue): string {
  const key = line.trim();
  return /^(?:|-----(?:BEGIN|END) [A-Z0-9 ]+-----["']?)$/.test(key) ? line : line.replace(key, () => replace(key));
}

function replaceValue(text: string, isSecret: boolean, { replace, isScript }: LineOptions): string {
  // A command computes the value.
  if ((isScript ? /^(?!').*(?:\$\(|`)/ : /^"?(?:\$\(.*\)|`.*\s.*`)"?\s*$/).test(text)) return text;
  if (/^(?:\[|\{(?!\{))/.test(text) && !text.startsWith(KEY_MASK)) return replaceInline(text, isSecret, replace);
  const [, value = text, end = ''] = (isScript ? SHELL_SCALAR : SCALAR).exec(text) ?? [];
  // The comment beside a key often has an earlier one.
  const comment = (each: string) => (isSecret ? replace(each) : replaceWords(each, replace));
  return replaceScalar(value, isSecret, replace) + end.replace(/(?<=^,?\s+)#.*\S/s, comment);
}

function replaceInline(text: string, isSecret: boolean, replace: ReplaceValue): string {
  const outer: boolean[] = [];
  let isNamed = isSecret;
  return text.replace(INLINE_WORD, (all, word?: string, sign?: string) => {
    if (word !== undefined && sign === undefined) return replaceScalar(word, isNamed, replace);
    if (word !== undefined) isNamed = outer.at(-1) === true || namesSecret(word.replaceAll(/["']/g, ''));
    else if ('[{'.includes(all)) outer.push(isNamed);
    else isNamed = outer.pop() ?? isSecret;
    return all;
  });
}

function replaceScalar(text: string, isSecret: boolean, replace: ReplaceValue): string {
  const quote = /^(["']).*\1$/s.exec(text)?.[1] ?? '';
  const value = text.slice(quote.length, text.length - quote.length);
  if (!mayBeKey(value, isSecret)) return text;
  return quote + (isSecret || !URL_PARTS.test(value) ? replace(value) : replaceWords(value, replace)) + quote;
}

/** The host of a URL stays, because a review must see where something is sent. */
function replaceWords(text: string, replace: ReplaceValue): string {
  const judge = (value: string, isSecret = false) => (mayBeKey(value, isSecret) ? replace(value) : value);
  return text.replace(WORD, (word) => {
    const [, scheme, login, host, path = ''] = URL_PARTS.exec(word) ?? [];
    if (scheme === undefined) return judge(word);
    const [, user = '', password] = /^([^:]*)(?::(.*))?$/s.exec(login ?? '') ?? [];
    const credentials = judge(user) + (password === undefined ? '' : `:${judge(password, true)}`);
    return `${scheme}${login === undefined ? '' : `${credentials}@`}${host}${judge(path)}`;
  });
}
