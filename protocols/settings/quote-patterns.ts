import { normalizeText } from './text.ts';

/**
 * YAML reads a value that starts with `!` as a tag and one with `*` as an alias, and rejects one with `@` or a
 * character class.
 */
const BARE_VALUE = /^(\s*(?:- +)*(?:[\w-]+:[ \t]+)?(?:&[\w.-]+[ \t]+)?)([!*@].*|\[[^\s[\]]+\][^\s,:#}\]].*)$/;
/** A value between brackets or braces; quoted text is skipped. */
const BARE_ITEM = /"(?:[^"\\]|\\.)*"|'[^']*'|(^|[[,]|:(?= ))(\s*)([!*@](?:[^,[\]{}]|\[[^[\]]*\]|\{[^{}]*\})*)/g;
/** A block scalar starts below this line. */
const BLOCK_SCALAR_START = /(?:^|[ :-])[|>][+-]?\d?[ \t]*(?:#.*)?$/;
/** Nobody writes longer lines by hand, and matching time grows faster than their length. */
const MAX_LINE_LENGTH = 1_000;
const FLOW = /^(\s*(?:- +)*(?:[\w-]+:[ \t]+)?(?:&[\w.-]+[ \t]+)?)(\[.*|\{ *[\w-]+: .*)$/;

/**
 * Quotes values that begin with these characters, as their author meant them: most are patterns. Lines keep their
 * numbers, so that problems name the right one.
 * @param lists keys of lists of patterns, which may also be written one to a line without dashes
 */
export function quotePatterns(raw: string, lists: readonly string[]): string {
  const text = normalizeText(raw);
  const anchors = new Set(Array.from(text.matchAll(/(?:^|[\s[{,])&([^\s,[\]{}]+)/g), ([, name]) => `*${name}`));
  const quote = (value: string) => quoteValue(value, anchors);
  let block: number | undefined;
  let flowDepth = 0;
  return addListDashes(text.split('\n'), lists)
    .map((line) => {
      if (line.length > MAX_LINE_LENGTH) return line;
      const indent = line.search(/\S/);
      if (block !== undefined && (indent < 0 || indent > block)) return line;
      block = BLOCK_SCALAR_START.test(line) ? (/^\s*(?:- +)*/.exec(line)?.[0].length ?? 0) : undefined;
      const [, key = '', value] = (flowDepth === 0 && BARE_VALUE.exec(line)) || [];
      if (value !== undefined) return key + quote(value);
      const [, before = '', flow] = flowDepth > 0 ? [line, '', line] : (FLOW.exec(line) ?? []);
      if (flow === undefined) return line;
      flowDepth = Math.max(0, flowDepth + countOpenBrackets(flow));
      const quoted = flow.replace(BARE_ITEM, (match, mark: string, space: string, item?: string) => {
        return item === undefined ? match : `${mark}${space}${quote(item)}`;
      });
      return before + quoted;
    })
    .join('\n');
}

/** A key whose value begins on the next line, with or without `|` or `>`. */
const LIST_KEY_LINE = /^( *(?:- +)*)([\w-]+):(?: +[|>][+-]?)?(?: +#.*| *)$/;

/** YAML would fold the lines below such a key into one string, which matches nothing. */
function addListDashes(lines: readonly string[], lists: readonly string[]): string[] {
  const dashed = [...lines];
  for (const [index, line] of lines.entries()) {
    const [, before = '', key = ''] = (line.length <= MAX_LINE_LENGTH && LIST_KEY_LINE.exec(line)) || [];
    if (!lists.includes(key)) continue;
    const items = findChildLines(lines, index, before.length);
    const texts = items.map((item) => (lines[item] ?? '').trim());
    const isFlowOrMapping = texts.some((text) => /^\[(?![^\s[\]]+\][^\s#])|^&|^[\w-]+:(?: |$)/.test(text));
    if (isFlowOrMapping || texts.length === 0) continue;
    dashed[index] = `${before}${key}:`;
    for (const [i, item] of items.entries()) {
      dashed[item] = `${' '.repeat(before.length + 2)}- ${texts[i]?.replace(/^-(?:\s+|(?=[!*"'])|$)/, '')}`;
    }
  }
  return dashed;
}

/** Returns the indexes of the lines with a value that are indented below a line. */
export function findChildLines(lines: readonly string[], head: number, indent: number): number[] {
  const found: number[] = [];
  for (let index = head + 1; index < lines.length; index++) {
    const line = lines[index] ?? '';
    if (/^\s*(?:#.*)?$/.test(line)) continue;
    if (line.search(/[^ ]/) <= indent) break;
    found.push(index);
  }
  return found;
}

/** @param anchors the aliases that the file defines */
function quoteValue(raw: string, anchors: ReadonlySet<string>): string {
  const [, value = raw, rest = ''] = /^(.*?)(\s*(?:\s#.*)?)$/.exec(raw) ?? [];
  if (value.startsWith('!!') || anchors.has(value)) return raw;
  const bare = value.replace(/^(!\s*)(["'])(.*)\2$/, '$1$3');
  return `'${bare.replaceAll("'", "''")}'${rest}`;
}

function countOpenBrackets(flow: string): number {
  const bare = flow.replace(/"(?:[^"\\]|\\.)*"|'[^']*'|\s#.*$/g, '');
  return (bare.match(/[[{]/g)?.length ?? 0) - (bare.match(/[\]}]/g)?.length ?? 0);
}
