import { CONTAINERS, matchAt, nextLine, PREFIX } from './lines.ts';
import { columnsAt } from './table-cells.ts';

/** A part of a Markdown text that is read in one way. `to` is its end, including the line end. */
export interface Chunk {
  readonly kind: 'code' | 'html' | 'table' | 'text';
  readonly from: number;
  readonly to: number;
}

/** A fence at the very beginning of a line: only an HTML block around it can make it anything else. */
const FENCE = /(`{3,}(?=[^`\n]*(?:\n|$))|~{3,})([^\n]*)/y;
/** A tag as Markdown knows it (CommonMark 0.31.2, section 6.6). Within a paragraph anything else is shown as it stands. */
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
export const INNER_FENCE = new RegExp(`${PREFIX}(?:\`{3,}(?=[^\`\\n]*(?:\\n|$))|~{3,})[ \\t]*[\\w+#.-]{0,40}`, 'y');
const BLOCK_BEGIN = `<[!?]|<(?:pre|script|style|textarea|/?(?:${BLOCK_NAMES.join('|')}))(?=[\\s>]|/>|$)`;
/** Begins an HTML block (CommonMark 0.31.2, section 4.6), also within quotes and lists; a paragraph goes on before other tags. */
const HTML_IN_PARAGRAPH = new RegExp(`${PREFIX}(?:${BLOCK_BEGIN})`, 'iy');
const HTML = new RegExp(`${PREFIX}(?:${BLOCK_BEGIN}|${TAG.source}[ \\t]*(?=\\n|$))`, 'iy');
/** A line that is no paragraph, or need not be one: a heading or its underline, a table's, a definition, or indented code. */
const NO_PARAGRAPH = /(?: {4}|\t)|[ \t>*+\-\d.)]*(?:[#[]|[ \t=_|:*-]*(?:\n|$))/y;
const BLANK = /[ \t]*(?:\n|$)/y;
const BLANK_IN_QUOTE = /[ \t>]*(?:\n|$)/y;

/** HTML blocks that do not end at a blank line (kinds 1 to 5). */
const ENDS: readonly (readonly [begin: RegExp, end: RegExp])[] = [
  [new RegExp(`${PREFIX}<!--`, 'y'), /-->/g],
  [new RegExp(`${PREFIX}<\\?`, 'y'), /\?>/g],
  [new RegExp(`${PREFIX}<!\\[CDATA\\[`, 'y'), /\]\]>/g],
  [new RegExp(`${PREFIX}<![A-Za-z]`, 'y'), /[^\s>][^\n>]*>/g],
  [new RegExp(`${PREFIX}<(?:script|pre|style|textarea)(?=[\\s>]|$)`, 'iy'), /<\/(?:script|pre|style|textarea)>/gi],
];

/** Returns the chunk that begins at the line `from`. It is `code` only if people certainly see code. */
export function chunkAt(text: string, from: number): Chunk {
  const fence = matchAt(FENCE, text, from);
  if (fence !== undefined) return { kind: 'code', from, to: afterFence(text, from, fence[1] ?? '') };
  if (matchAt(HTML, text, from) !== undefined) return { kind: 'html', from, to: afterHtml(text, from) };
  const isTable = columnsAt(text, from) !== undefined;
  // A fence that may be none extends to the next one, like code in a paragraph.
  const fenceWithin = matchAt(INNER_FENCE, text, from) === undefined ? INNER_FENCE : FENCE;
  let line = from;
  let to = nextLine(text, from);
  while (to < text.length) {
    const html = isTable || matchAt(NO_PARAGRAPH, text, line) === undefined ? HTML_IN_PARAGRAPH : HTML;
    // Another block begins there.
    if ([BLANK_IN_QUOTE, fenceWithin, html].some((form) => matchAt(form, text, to) !== undefined)) break;
    if (!isTable && columnsAt(text, to) !== undefined) break;
    line = to;
    to = nextLine(text, to);
  }
  return { kind: isTable ? 'table' : 'text', from, to };
}

function afterFence(text: string, from: number, fence: string): number {
  const close = new RegExp(`^ {0,3}${fence[0] === '~' ? '~' : '`'}{${fence.length},}[ \\t]*$`, 'gm');
  close.lastIndex = nextLine(text, from);
  const found = close.lastIndex < text.length ? close.exec(text) : null;
  return found === null ? text.length : nextLine(text, found.index);
}

function afterHtml(text: string, from: number): number {
  for (const [begin, end] of ENDS) {
    const begun = matchAt(begin, text, from);
    if (begun === undefined) continue;
    // `<!-->` is a whole comment, and `<!X>` a whole declaration.
    end.lastIndex = from + begun[0].length - (begun[0].endsWith('--') ? 2 : 1);
    const ended = end.exec(text);
    return ended === null ? text.length : nextLine(text, ended.index);
  }
  const blank = matchAt(CONTAINERS, text, from)?.[0].includes('>') === true ? BLANK_IN_QUOTE : BLANK;
  let to = nextLine(text, from);
  while (to < text.length && matchAt(blank, text, to) === undefined) to = nextLine(text, to);
  return to;
}
