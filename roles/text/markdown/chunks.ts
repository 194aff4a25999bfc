import { CONTAINER_PREFIX, CONTAINERS, findNextLine, matchAt } from './lines.ts';
import { countTableColumns } from './table-cells.ts';

/** A part of a Markdown text that is parsed in one way. `to` is its end, including the line break. */
export interface Chunk {
  readonly kind: 'code' | 'html' | 'table' | 'text';
  readonly from: number;
  readonly to: number;
}

/** A fence at the very beginning of a line: only an HTML block around it can make it anything else. */
const FENCE = /(`{3,}(?=[^`\n]*(?:\n|$))|~{3,})([^\n]*)/y;
/**
 * A tag as Markdown defines it (CommonMark 0.31.2, section 6.6). Within a paragraph anything else is rendered
 * literally.
 */
export const TAG =
  /<(?:[A-Za-z][A-Za-z0-9-]*(?:\s+[A-Za-z_:][\w:.-]*(?:\s*=\s*(?:[^\s"'=<>`]+|'[^']*'|"[^"]*"))?)*\s*\/?|\/[A-Za-z][A-Za-z0-9-]*\s*)>/y;
export const AUTOLINK = /<(?:[A-Za-z][A-Za-z0-9+.-]{1,31}:[^\s<>]*|[\w.!#$%&'*+/=?^`{|}~-]{1,100}@[\w.-]{1,250})>/y;
const BLOCK_NAMES = [
  'address',
  'article',
  'aside',
  'base',
  'basefont',
  'blockquote',
  'body',
  'caption',
  'center',
  'col',
  'colgroup',

  'dd',
  'details',
  'dialog',
  'dir',
  'div',
  'dl',
  'dt',
  'fieldset',
  'figcaption',
  'figure',
  'footer',
  'form',
  'frame',

  'frameset',
  'h[1-6]',
  'head',
  'header',
  'hr',
  'html',
  'iframe',
  'legend',
  'li',
  'link',
  'main',
  'menu',
  'menuitem',
  'nav',
  'noframes',
  'ol',
  'optgroup',
  'option',
  'p',
  'param',
  'search',
  'section',
  'source',
  'summary',
  'table',
  'tbody',
  'td',
  'tfoot',
  'th',
  'thead',
  'title',
  'tr',
  'track',
  'ul',
];
/** A fence in a quote or list, up to the name of the language. */
export const INNER_FENCE = new RegExp(
  `${CONTAINER_PREFIX}(?:\`{3,}(?=[^\`\\n]*(?:\\n|$))|~{3,})[ \\t]*[\\w+#.-]{0,40}`,
  'y',
);
const BLOCK_START = `<[!?]|<(?:pre|script|style|textarea|/?(?:${BLOCK_NAMES.join('|')}))(?=[\\s>]|/>|$)`;
/**
 * Starts an HTML block (CommonMark 0.31.2, section 4.6), also within quotes and lists; other tags do not interrupt a
 * paragraph.
 */
const HTML_IN_PARAGRAPH = new RegExp(`${CONTAINER_PREFIX}(?:${BLOCK_START})`, 'iy');
const HTML = new RegExp(`${CONTAINER_PREFIX}(?:${BLOCK_START}|${TAG.source}[ \\t]*(?=\\n|$))`, 'iy');
/**
 * A line that is not, or need not be, a paragraph: a heading or its underline, a table row, a definition, or indented
 * code.
 */
const NON_PARAGRAPH = /(?: {4}|\t)|[ \t>*+\-\d.)]*(?:[#[]|[ \t=_|:*-]*(?:\n|$))/y;
const BLANK = /[ \t]*(?:\n|$)/y;
const BLANK_IN_QUOTE = /[ \t>]*(?:\n|$)/y;

/** HTML blocks that do not end at a blank line (kinds 1 to 5). */
const HTML_BLOCK_ENDS: readonly (readonly [begin: RegExp, end: RegExp])[] = [
  [new RegExp(`${CONTAINER_PREFIX}<!--`, 'y'), /-->/g],
  [new RegExp(`${CONTAINER_PREFIX}<\\?`, 'y'), /\?>/g],
  [new RegExp(`${CONTAINER_PREFIX}<!\\[CDATA\\[`, 'y'), /\]\]>/g],
  [new RegExp(`${CONTAINER_PREFIX}<![A-Za-z]`, 'y'), /[^\s>][^\n>]*>/g],
  [
    new RegExp(`${CONTAINER_PREFIX}<(?:script|pre|style|textarea)(?=[\\s>]|$)`, 'iy'),
    /<\/(?:script|pre|style|textarea)>/gi,
  ],
];

/** Returns the chunk that starts at the line `from`. It is `code` only if it is certain to render as code. */
export function readChunk(text: string, from: number): Chunk {
  const fence = matchAt(FENCE, text, from);
  if (fence !== undefined) return { kind: 'code', from, to: findFenceEnd(text, from, fence[1] ?? '') };
  if (matchAt(HTML, text, from) !== undefined) return { kind: 'html', from, to: findHtmlEnd(text, from) };
  const isTable = countTableColumns(text, from) !== undefined;
  // An ambiguous fence extends to the next one, like code in a paragraph.
  const fenceWithin = matchAt(INNER_FENCE, text, from) === undefined ? INNER_FENCE : FENCE;
  let line = from;
  let to = findNextLine(text, from);
  while (to < text.length) {
    const html = isTable || matchAt(NON_PARAGRAPH, text, line) === undefined ? HTML_IN_PARAGRAPH : HTML;
    // Another block begins there.
    if ([BLANK_IN_QUOTE, fenceWithin, html].some((pattern) => matchAt(pattern, text, to) !== undefined)) break;
    if (!isTable && countTableColumns(text, to) !== undefined) break;
    line = to;
    to = findNextLine(text, to);
  }
  return { kind: isTable ? 'table' : 'text', from, to };
}

function findFenceEnd(text: string, from: number, fence: string): number {
  const close = new RegExp(`^ {0,3}${fence[0] === '~' ? '~' : '`'}{${fence.length},}[ \\t]*$`, 'gm');
  close.lastIndex = findNextLine(text, from);
  const found = close.lastIndex < text.length ? close.exec(text) : null;
  return found === null ? text.length : findNextLine(text, found.index);
}

function findHtmlEnd(text: string, from: number): number {
  for (const [begin, end] of HTML_BLOCK_ENDS) {
    const opening = matchAt(begin, text, from);
    if (opening === undefined) continue;
    // `<!-->` is a whole comment, and `<!X>` a whole declaration.
    end.lastIndex = from + opening[0].length - (opening[0].endsWith('--') ? 2 : 1);
    const closing = end.exec(text);
    return closing === null ? text.length : findNextLine(text, closing.index);
  }
  const blank = matchAt(CONTAINERS, text, from)?.[0].includes('>') === true ? BLANK_IN_QUOTE : BLANK;
  let to = findNextLine(text, from);
  while (to < text.length && matchAt(blank, text, to) === undefined) to = findNextLine(text, to);
  return to;
}
