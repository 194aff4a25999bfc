import MarkdownIt, { type MarkdownIt as Parser, type StateInline, type Token } from 'markdown-it';
import { hasAmbiguousSpace } from './forge-syntax.ts';
import { OpenHtmlTracker } from './open-html.ts';

const COMMAND_PREFIX = '/mindmesh';
const COMMAND_LINE_TOKEN = 'addressed_line';
const FOOTNOTE = /^\[\^[^\]\s]+\]:/;

/** Created lazily. */
let parser: Parser | undefined;

/**
 * Returns the lines of a comment that start with `/mindmesh` and that GitHub renders as the author's plain text,
 * verbatim. Quotes, code, tables, footnotes, link texts and struck out text do not count, nor does anything hidden or
 * folded.
 */
export function findCommandLines(comment: string): readonly string[] {
  // Anybody may comment: most comments are not parsed.
  if (!comment.includes(COMMAND_PREFIX) || hasAmbiguousSpace(comment)) return [];
  parser ??= createParser();
  const tokens = parser.parse(comment, {});
  const html = new OpenHtmlTracker();
  const lines: string[] = [];
  let quotes = 0;
  for (const [at, token] of tokens.entries()) {
    if (token.type.startsWith('blockquote_')) quotes += token.nesting;
    if (token.type === 'html_block') html.read(token.content);
    if (token.type !== 'inline') continue;
    const [first, ...rest] = token.children ?? [];
    // What follows a bullet does not begin its line.
    const isBulleted = first?.type === COMMAND_LINE_TOKEN && tokens[at - 2]?.type === 'list_item_open';
    const plain = collectPlainLines(isBulleted ? rest : token.children, html);
    if (quotes === 0 && isParagraph(tokens[at - 1]) && !FOOTNOTE.test(token.content)) lines.push(...plain);
  }
  return lines;
}

/** A line of dashes makes a heading of the text above it, often without intent. */
function isParagraph(opening: Token | undefined): boolean {
  return opening?.type === 'paragraph_open' || (opening?.type === 'heading_open' && !opening.markup.startsWith('#'));
}

function collectPlainLines(children: readonly Token[] | null, html: OpenHtmlTracker): string[] {
  const lines: string[] = [];
  let strikes = 0;
  for (const { type, nesting, content } of children ?? []) {
    if (type === 's_open' || type === 's_close') strikes += nesting;
    if (type === 'html_inline') html.read(content);
    if (type === COMMAND_LINE_TOKEN && strikes === 0 && !html.isInsideElement) lines.push(content);
  }
  return lines;
}

function createParser(): Parser {
  const markdown = new MarkdownIt({ html: true, maxNesting: 20 });
  markdown.inline.ruler.before('text', COMMAND_LINE_TOKEN, readLine);
  // Footnotes are GitHub's own. Without this rule some are definitions of links, and the line below them is a paragraph.
  const readParagraph = markdown.block.ruler.getRules('').at(-1);
  markdown.block.ruler.before(
    'reference',
    'footnote',
    (state, line, end, isSilent) => {
      const text = state.getLines(line, line + 1, state.blkIndent, false);
      return FOOTNOTE.test(text.trimStart()) && (isSilent || readParagraph?.(state, line, end, false) === true);
    },
    { alt: ['paragraph', 'reference'] },
  );
  return markdown;
}

/**
 * Inline rule for the start of a command line. The parser calls it only where text may start: not within code, tags or
 * titles.
 */
function readLine(state: StateInline, isSilent: boolean): boolean {
  const { src, pos, linkLevel } = state;
  if (linkLevel > 0 || !src.startsWith(COMMAND_PREFIX, pos) || !isLineStart(src, pos)) return false;
  if (!/\s/.test(src[pos + COMMAND_PREFIX.length] ?? ' ')) return false;
  if (!isSilent) {
    const end = src.indexOf('\n', pos);
    state.push(COMMAND_LINE_TOKEN, '', 0).content = src.slice(pos, end < 0 ? undefined : end);
  }
  state.pos += COMMAND_PREFIX.length;
  return true;
}

function isLineStart(text: string, at: number): boolean {
  let before = at - 1;
  while (text[before] === ' ' || text[before] === '\t') before -= 1;
  return before < 0 || text[before] === '\n';
}
