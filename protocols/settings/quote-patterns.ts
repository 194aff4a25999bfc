import { withLineFeeds } from './text.ts';

/** YAML reads a value that begins with `!` as a tag and one with `*` as an alias, and refuses one with `@` or a class. */
const BARE_VALUE = /^(\s*(?:- +)*(?:[\w-]+:[ \t]+)?(?:&[\w.-]+[ \t]+)?)([!*@].*|\[[^\s[\]]+\][^\s,:#}\]].*)$/;
/** A value between brackets or braces; quoted text is skipped. */
const BARE_ITEM = /"(?:[^"\\]|\\.)*"|'[^']*'|(^|[[,]|:(?= ))(\s*)([!*@](?:[^,[\]{}]|\[[^[\]]*\]|\{[^{}]*\})*)/g;
/** A multi-line text begins below this line. */
const BLOCK = /(?:^|[ :-])[|>][+-]?\d?[ \t]*(?:#.*)?$/;
/** Nobody writes longer lines by hand, and matching time grows faster than their length. */
const LONGEST = 1_000;
const FLOW = /^(\s*(?:- +)*(?:[\w-]+:[ \t]+)?(?:&[\w.-]+[ \t]+)?)(\[.*|\{ *[\w-]+: .*)$/;

/**
 * Quotes values that begin with these characters, as their author meant them: most are patterns. Lines keep their
 * numbers, so that problems name the right one.
 * @param lists keys of lists of patterns, which may also be written one to a line without dashes
 */
export function quotePatterns(given: string, lists: readonly string[]): string {
  const text = withLineFeeds(given.replace(/^\uFEFF/, ''));
  const anchors = new Set(Array.from(text.matchAll(/(?:^|[\s[{,])&([^\s,[\]{}]+)/g), ([, name]) => `*${name}`));
  const quote = (value: string) => quoteValue(value, anchors);
  let block: number | undefined;
  let open = 0;
  return withDashes(text.split('\n'), lists)
    .map((line) => {
      if (line.length > LONGEST) return line;
      const indent = line.search(/\S/);
      if (block !== undefined && (indent < 0 || indent > block)) return line;
      block = BLOCK.test(line) ? (/^\s*(?:- +)*/.exec(line)?.[0].length ?? 0) : undefined;
      const [, key = '', value] = (open === 0 && BARE_VALUE.exec(line)) || [];
      if (value !== undefined) return key + quote(value);
      const [, before = '', flow] = open > 0 ? [line, '', line] : (FLOW.exec(line) ?? []);
      if (flow === undefined) return line;
      open = Math.max(0, open + depthOf(flow));
      const quoted = flow.replace(BARE_ITEM, (whole, mark: string, space: string, item?: string) => {
        return item === undefined ? whole : `${mark}${space}${quote(item)}`;
      });
      return before + quoted;
    })
    .join('\n');
}

/** A key whose value begins on the next line, with or without `|` or `>`. */
const HEAD = /^( *(?:- +)*)([\w-]+):(?: +[|>][+-]?)?(?: +#.*| *)$/;

/** YAML would join the lines below such a key into one text, which matches nothing. */
function withDashes(lines: readonly string[], lists: readonly string[]): string[] {
  const dashed = [...lines];
  for (const [at, line] of lines.entries()) {
    const [, before = '', key = ''] = (line.length <= LONGEST && HEAD.exec(line)) || [];
    if (!lists.includes(key)) continue;
    const items = linesBelow(lines, at, before.length);
    const texts = items.map((item) => (lines[item] ?? '').trim());
    const isFlowOrMapping = texts.some((text) => /^\[(?![^\s[\]]+\][^\s#])|^&|^[\w-]+:(?: |$)/.test(text));
    if (isFlowOrMapping || texts.length === 0) continue;
    dashed[at] = `${before}${key}:`;
    for (const [i, item] of items.entries()) {
      dashed[item] = `${' '.repeat(before.length + 2)}- ${texts[i]?.replace(/^-(?:\s+|(?=[!*"'])|$)/, '')}`;
    }
  }
  return dashed;
}

/** Returns the indexes of the lines with a value that are indented below a line. */
function linesBelow(lines: readonly string[], head: number, indent: number): number[] {
  const found: number[] = [];
  for (let at = head + 1; at < lines.length; at++) {
    const line = lines[at] ?? '';
    if (/^\s*(?:#.*)?$/.test(line)) continue;
    if (line.search(/[^ ]/) <= indent) break;
    found.push(at);
  }
  return found;
}

/** @param anchors the aliases that the file defines */
function quoteValue(given: string, anchors: ReadonlySet<string>): string {
  const [, value = given, rest = ''] = /^(.*?)(\s*(?:\s#.*)?)$/.exec(given) ?? [];
  if (value.startsWith('!!') || anchors.has(value)) return given;
  const bare = value.replace(/^(!\s*)(["'])(.*)\2$/, '$1$3');
  return `'${bare.replaceAll("'", "''")}'${rest}`;
}

function depthOf(flow: string): number {
  const bare = flow.replace(/"(?:[^"\\]|\\.)*"|'[^']*'|\s#.*$/g, '');
  return (bare.match(/[[{]/g)?.length ?? 0) - (bare.match(/[\]}]/g)?.length ?? 0);
}
