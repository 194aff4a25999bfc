/** One tag as a browser reads it. */
export interface HtmlTag {
  /** Lower case. */
  readonly name: string;
  readonly isClosing: boolean;
  /** Everything between the name and the `>`. */
  readonly attributes: string;
  /** Position after the `>`. */
  readonly end: number;
}

const TAG_NAME = /<(\/?)([A-Za-z][^\s/>]*)/y;

/** Returns the tag that begins at `from`; undefined if none does, 'open' if it does not end before `limit`. */
export function parseTag(text: string, from: number, limit: number): HtmlTag | 'open' | undefined {
  TAG_NAME.lastIndex = from;
  const [begin, slash, name] = TAG_NAME.exec(text) ?? [];
  if (begin === undefined || name === undefined) return undefined;
  const after = from + begin.length;
  const close = findTagEnd(text, after, limit);
  if (close === undefined) return 'open';
  return {
    name: name.toLowerCase(),
    isClosing: slash === '/',
    attributes: text.slice(after, close),
    end: close + 1,
  };
}

/** Returns the position of the `>` that ends a tag. Quotes count only after a `=`. */
function findTagEnd(text: string, from: number, limit: number): number | undefined {
  for (let at = from; at < limit; at++) {
    const character = text[at];
    if (character === '>') return at;
    if (character !== '=') continue;
    while (at + 1 < limit && /\s/.test(text[at + 1] ?? '')) at += 1;
    const quote = text[at + 1];
    if (quote !== '"' && quote !== "'") continue;
    const end = text.indexOf(quote, at + 2);
    if (end < 0 || end >= limit) return undefined;
    at = end;
  }
  return undefined;
}

/** Elements whose content is never shown. */
const HIDDEN_ELEMENTS = new Set([
  'script',
  'style',
  'template',
  'noscript',
  'noembed',
  'noframes',
  'iframe',
  'object',
  'applet',
  'title',
  'datalist',
  'canvas',
  'audio',
  'video',
  'svg',
  'math',
  'xml',
  'metadata',
  'desc',
]);
const VOID_ELEMENTS = new Set([
  'area',
  'base',
  'br',
  'col',
  'embed',
  'hr',
  'img',
  'input',
  'link',
  'meta',
  'source',
  'track',
  'wbr',
]);
const HIDING_ATTRIBUTES =
  /(?:^|[\s"'/])hidden(?=[\s=/"']|$)|display\s{0,9}:\s{0,9}none|visibility\s{0,9}:\s{0,9}(?:hidden|collapse)|font-size\s{0,9}:\s{0,9}0|opacity\s{0,9}:\s{0,9}0(?!\.?0{0,9}[1-9])|color\s{0,9}:\s{0,9}(?:white|transparent|#fff)|(?:width|height)\s{0,9}[:=]\s{0,9}["']?0(?![\d.])/i;

export function hidesContent({ name, attributes, isClosing }: HtmlTag): boolean {
  return !isClosing && !VOID_ELEMENTS.has(name) && (HIDDEN_ELEMENTS.has(name) || HIDING_ATTRIBUTES.test(attributes));
}

/** Whether the end of a paragraph closes this element. The others are markers in a browser's list of open elements. */
export function endsWithParagraph({ name }: HtmlTag): boolean {
  return /^(?:datalist|canvas|audio|video|svg|math|xml|metadata|desc)$/.test(name);
}

/** GitHub shows these tags as text: https://github.github.com/gfm/#disallowed-raw-html-extension- */
export const FILTERED_TAG =
  /<\/?(?:title|textarea|style|xmp|iframe|noembed|noframes|script|plaintext)(?=[ \t\n]|\/?>)/iy;

/** Elements that forges render. Other tags, like that of `List<String>`, vanish. */
const FORMATTING_ELEMENTS =
  /^(?:a|abbr|b|blockquote|br|caption|center|cite|code|d[dlt]|del|details|div|em|figcaption|figure|font|h[1-6r]|i|image|img|ins|kbd|li|mark|[ou]l|p|picture|pre|q|r[pt]|ruby|s|samp|small|source|span|strike|strong|su[bp]|summary|t[dhrt]|table|tbody|tfoot|thead|u|var|wbr)$/;

/**
 * Whether an opening tag is probably a word of its sentence rather than markup.
 * @param isClosed whether its element ends
 */
export function isMeantAsText({ name, isClosing }: HtmlTag, isClosed: (name: string) => boolean): boolean {
  return !isClosing && (!FORMATTING_ELEMENTS.test(name) || !(VOID_ELEMENTS.has(name) || isClosed(name)));
}

/** Whether an attribute may contain hidden text: any but a few for layout and URLs. */
export function hasTextAttribute({ attributes }: HtmlTag): boolean {
  return /\b(?!(?:href|src|srcset|width|height|align|valign|open|colspan|rowspan|start|rel|target|type|media)\b)[a-z][\w-]*\s{0,9}=/i.test(
    attributes,
  );
}

/** Returns the position after the element that the tag opens; undefined if it is never closed. */
export function findElementEnd(text: string, { name, end }: HtmlTag): number | undefined {
  if (!/^[a-z][a-z0-9-]{0,30}$/.test(name)) return end;
  const tags = new RegExp(`<(/?)${name}(?![a-z0-9-])`, 'gi');
  tags.lastIndex = end;
  for (let depth = 1, tag = tags.exec(text); tag !== null; tag = tags.exec(text)) {
    depth += tag[1] === '/' ? -1 : 1;
    if (depth > 0) continue;
    const close = text.indexOf('>', tags.lastIndex);
    return close < 0 ? undefined : close + 1;
  }
  return undefined;
}

/** Whether a `>` is the quote marker of its line. */
export function isQuoteMark(text: string, at: number): boolean {
  let before = at - 1;
  while (/[ \t>]/.test(text[before] ?? '')) before -= 1;
  return text[before] === '\n';
}

/**
 * To a browser an instruction ends at its first `>`: returns whether a comment or a tag starts after that and does not
 * end with it.
 */
export function leavesMarkupOpen(instruction: string): boolean {
  let at = instruction.indexOf('>');
  while (at >= 0) {
    at = instruction.indexOf('<', at);
    if (at < 0) return false;
    const tag = parseTag(instruction, at, instruction.length);
    const isComment = instruction.startsWith('<!--', at);
    if (tag === 'open' || (isComment && !instruction.includes('-->', at + 2))) return true;
    at = isComment ? instruction.indexOf('-->', at + 2) : (tag?.end ?? at + 1);
  }
  return false;
}
