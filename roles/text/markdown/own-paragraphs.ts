import MarkdownIt, { type MarkdownIt as Parser, type Token } from 'markdown-it';
import { OpenHtmlTracker } from './open-html.ts';
import { cleanMarkdown } from './untrusted.ts';

/** Has a number in the whole text, and its label in a paragraph alone. */
const FOOTNOTE_REFERENCE = /\[\^[^\s[\]]+\]/g;

/** Created lazily. */
let parser: Parser | undefined;

/**
 * Returns the paragraphs of a comment that are its author's own words, each on one line. Quotes, code blocks,
 * tables, HTML elements and hidden text do not count.
 */
export function listOwnParagraphs(comment: string, repository?: string): readonly string[] {
  parser ??= new MarkdownIt({ html: true, maxNesting: 20 });
  // Cleaning removes the tags of a quote, and only the whole text shows what is hidden.
  const tokens = parser.parse(comment, {});
  const visible = toVisibleLine(comment, repository);
  if (visible === '') return [];
  const html = new OpenHtmlTracker();
  const paragraphs: string[] = [];
  let quotes = 0;
  for (const [at, { type, nesting, content, children }] of tokens.entries()) {
    if (type.startsWith('blockquote_')) quotes += nesting;
    if (type === 'html_block') html.read(content);
    if (type !== 'inline') continue;
    let isOwn = quotes === 0 && tokens[at - 1]?.type === 'paragraph_open' && !html.isInsideElement;
    for (const child of children ?? []) {
      if (child.type === 'html_inline') html.read(child.content);
      if (html.isInsideElement || child.type === 's_open') isOwn = false;
    }
    if (isOwn) paragraphs.push(toVisibleLine(content + formatDefinitions(children ?? []), repository));
  }
  return paragraphs.filter((paragraph) => paragraph !== '' && visible.includes(paragraph));
}

/** Without the definitions of its links, a paragraph would read differently than in the whole text. */
function formatDefinitions(tokens: readonly Token[]): string {
  const definitions = tokens
    .filter(({ meta }) => typeof meta?.label === 'string' && !meta.label.startsWith('^'))
    .map((token) => `\n\n[${token.meta?.label}]: <${token.attrGet('href') ?? token.attrGet('src')}>`);
  return [...new Set(definitions)].join('');
}

function toVisibleLine(markdown: string, repository: string | undefined): string {
  return cleanMarkdown(markdown, repository).value.replaceAll(FOOTNOTE_REFERENCE, '').replaceAll(/\s+/g, ' ').trim();
}
