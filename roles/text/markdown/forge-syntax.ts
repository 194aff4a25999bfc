// Adapts markdown-it where it would show text that a forge hides, and makes it report positions within a paragraph.
import MarkdownIt, { type MarkdownIt as Parser, type StateBlock, type StateInline, type Token } from 'markdown-it';
import { type StepBudget, TooComplexError } from './step-budget.ts';

/** Shared by the parts of one text. markdown-it adds the link definitions. */
export type ParseState = { readonly budget: StepBudget; mayHaveLinks?: boolean };

/** Of quotes, lists and their items, and of brackets. markdown-it stops parsing there. */
const MAX_NESTING = 40;
const FOOTNOTE = /^\[\^([^\]]+)\]:[ \t]*/;
const FOOTNOTE_REFERENCE = /\[\^([^\s[\]<`\\]+)\]/y;
/** A comment, CDATA, a declaration or a processing instruction. Its end may be anywhere in the rest of the paragraph. */
const OPEN_UNTIL_CLOSED = /<(?:!(?:--|\[CDATA\[|[a-zA-Z])|\?)/y;
/** Neither the underline of a heading nor the item of a list. */
const DELIMITER_ROW = /^(?!- )[- \t]*[|:]/;
const DELIMITER = /^\|?[ \t]*:?-+:?[ \t]*$/;
const LAST_PIPE = /(?<!\\)\|[ \t]*$/;
/** An empty line, or a lone tag, which starts an HTML block. */
const END_OF_TABLE = /^(?:<\/?[a-z][\w-]*(?:[ /][^<>|]*)?>[ \t]*)?$/i;
/** For a line without `>` after a quote. markdown-it may read the whole rest of the text for each such quote. */
const QUOTE_STEPS = 16;

/** Created lazily. */
let parsers: { readonly main: Parser; readonly definitions: Parser } | undefined;

/** Returns the block tokens. Link definitions are still part of their paragraphs, as in the specification. */
export function parseBlocks(text: string, state: ParseState): Token[] {
  const tokens = getParsers().main.parse(text, state);
  if (tokens.some(({ level }) => level >= MAX_NESTING - 1)) throw new TooComplexError();
  return tokens;
}

/** Returns the link definitions at the start of a paragraph, and adds them to the state. */
export function parseDefinitions(paragraph: string, state: ParseState): Token[] {
  const tokens: Token[] = [];
  if (hasAmbiguousSpace(paragraph)) throw new TooComplexError();
  const { definitions } = getParsers();
  if (paragraph.startsWith('['))
    definitions.block.parse(paragraph.replaceAll(/\n[ \t]+/g, '\n'), definitions, state, tokens);
  return tokens.filter(({ type }) => type === 'reference_definition');
}

/**
 * Returns the tokens of a paragraph. `map` has the offsets of raw HTML, entities, images and footnote references, and
 * in `link_close` those of what follows the link's text.
 */
export function parseInline(paragraph: string, state: ParseState): Token[] {
  const tokens: Token[] = [];
  if (!/[<\]&]/.test(paragraph)) return tokens;
  if (hasAmbiguousSpace(paragraph)) throw new TooComplexError();
  const { main } = getParsers();
  state.mayHaveLinks = /!\[|\][([]/.test(paragraph);
  main.inline.parse(paragraph, main, state, tokens);
  return tokens;
}

/** In a tag or a link label, GitHub reads a form feed or a vertical tab as a space. markdown-it reads them as text. */
export function hasAmbiguousSpace(text: string): boolean {
  return /[\f\v]/.test(text) && /[<\]]/.test(text);
}

function getParsers(): NonNullable<typeof parsers> {
  if (parsers !== undefined) return parsers;
  const main = new MarkdownIt({ html: true, maxNesting: MAX_NESTING });
  const definitions = new MarkdownIt('zero').enable('reference');
  // A forge drops an unsafe address, but still hides the title.
  main.validateLink = definitions.validateLink = () => true;
  main.block.ruler.before('lheading', 'forge_table', readTable, { alt: ['paragraph'] });
  main.block.ruler.before('reference', 'footnote', readFootnote, { alt: ['paragraph', 'blockquote'] });
  main.block.ruler.before('code', 'count', countLine, { alt: ['paragraph', 'blockquote', 'list'] });
  const { ruler } = new MarkdownIt().inline;
  for (const name of ['link', 'image', 'html_inline', 'entity']) {
    ruler.enableOnly(name);
    for (const rule of ruler.getRules('')) main.inline.ruler.at(name, withPosition(rule, name === 'html_inline'));
  }
  main.inline.ruler.after('link', 'footnote_reference', readFootnoteReference);
  parsers = {
    main: main.disable(['table', 'reference', 'inline', 'newline', 'emphasis', 'strikethrough']),
    definitions,
  };
  return parsers;
}

function withPosition(rule: typeof readFootnoteReference, isHtml: boolean): typeof rule {
  return (state, isSilent) => {
    const { pos, tokens, src } = state;
    const env = state.env as ParseState;
    const count = tokens.length;
    // Open brackets alone hide nothing, and a pasted log with colour codes has many.
    if (state.level >= MAX_NESTING && env.mayHaveLinks) throw new TooComplexError();
    const isFound = rule(state, isSilent);
    OPEN_UNTIL_CLOSED.lastIndex = pos;
    const hasSearchedRest = isHtml && !isFound && OPEN_UNTIL_CLOSED.test(src);
    env.budget.spendChars((hasSearchedRest ? src.length : state.pos) - pos);
    const last = tokens.at(-1);
    if (!isFound || isSilent || last === undefined) return isFound;
    const link = tokens.slice(count).find(({ type }) => type === 'link_open');
    const from = link === undefined ? pos : state.md.helpers.parseLinkLabel(state, pos) + 1;
    Object.assign(last, { map: [from, state.pos] }, link && { attrs: link.attrs, meta: link.meta });
    return true;
  };
}

/** Runs whenever markdown-it looks at a line. */
function countLine({ env, parentType }: StateBlock, _line: number, _end: number, isSilent: boolean): boolean {
  (env as ParseState).budget.spend(isSilent && parentType === 'blockquote' ? QUOTE_STEPS : 1);
  return false;
}

/** Returns a line without its indentation; empty if it is indented code. */
function getLine({ src, bMarks, eMarks, tShift, sCount, blkIndent }: StateBlock, line: number): string {
  return (sCount[line] ?? 0) - blkIndent >= 4 ? '' : src.slice((bMarks[line] ?? 0) + (tShift[line] ?? 0), eMarks[line]);
}

/** Splits a row of a table before each of its pipes. */
export function splitCells(row: string): string[] {
  return row.split(/(?<!\\)(?=\|)/);
}

/** markdown-it's rule takes precedence over HTML blocks, requires a pipe in the header, and reports no positions. */
function readTable(state: StateBlock, line: number, end: number, isSilent: boolean): boolean {
  const getCells = (at: number) => splitCells(getLine(state, at).replace(LAST_PIPE, ''));
  const isInBlock = (at: number) => at < end && (state.sCount[at] ?? 0) >= state.blkIndent;
  if (!isInBlock(line + 1) || !DELIMITER_ROW.test(getLine(state, line + 1))) return false;
  const delimiters = getCells(line + 1);
  if (!delimiters.every((cell) => DELIMITER.test(cell)) || getCells(line).length !== delimiters.length) return false;
  if (isSilent) return true;
  const interrupting = state.md.block.ruler.getRules('blockquote');
  const isRow = (at: number) =>
    !END_OF_TABLE.test(getLine(state, at)) && !interrupting.some((rule) => rule(state, at, end, true));
  state.line = line + 2;
  while (isInBlock(state.line) && isRow(state.line)) state.line += 1;
  Object.assign(state.push('table', '', 0), { map: [line, state.line], meta: { columns: delimiters.length } });
  return true;
}

/** Like the item of a list, a footnote continues in indented lines. */
function readFootnote(state: StateBlock, line: number, end: number, isSilent: boolean): boolean {
  const [marker, label] = FOOTNOTE.exec(getLine(state, line)) ?? [];
  if (marker === undefined || isSilent) return marker !== undefined;
  const open = state.push('footnote_open', 'li', 1);
  state.blkIndent += 4;
  state.tShift[line] = (state.tShift[line] ?? 0) + marker.length;
  state.sCount[line] = state.blkIndent;
  state.md.block.tokenize(state, line, end);
  state.blkIndent -= 4;
  Object.assign(open, { info: label, map: [line, state.line] });
  state.push('footnote_close', 'li', -1);
  return true;
}

function readFootnoteReference(state: StateInline, isSilent: boolean): boolean {
  FOOTNOTE_REFERENCE.lastIndex = state.pos;
  // While markdown-it looks for the end of a link's text, it would take the reference for a nested link.
  const [reference, label] = (!isSilent && FOOTNOTE_REFERENCE.exec(state.src)) || [];
  if (reference === undefined) return false;
  Object.assign(state.push('footnote_reference', '', 0), {
    info: label,
    map: [state.pos, state.pos + reference.length],
  });
  state.pos += reference.length;
  return true;
}
