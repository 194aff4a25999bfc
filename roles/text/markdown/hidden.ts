import { AUTOLINK, type Chunk, INNER_FENCE, readChunk, TAG } from './chunks.ts';
import {
  endsWithParagraph,
  FILTERED_TAG,
  findElementEnd,
  type HtmlTag,
  hasTextAttribute,
  hidesContent,
  isMeantAsText,
  isQuoteMark,
  leavesMarkupOpen,
  parseTag,
} from './html-tag.ts';
import { CONTAINERS, findNextLine, matchAt } from './lines.ts';
import { parseDefinition, parseLinkTail } from './links.ts';
import { type ParagraphMarks, scanMarks } from './paragraph-marks.ts';
import type { HiddenKind, RemovalTally } from './removals.ts';
import { countTableColumns, findExtraCells } from './table-cells.ts';

/**
 * Returns a Markdown text as a forge renders it, still as Markdown: without comments, tags, alt texts, titles, hidden
 * elements, definitions and excess table cells. In doubt it removes something visible rather than keep something
 * hidden. Linear in the length of the text.
 * @param hasTagFilter whether the forge shows tags like `<title>` as text; if not, they hide their content
 * @param keepsPlaceholders whether tags like `<namespace>` stay, although no forge shows them
 */
export function stripHidden(
  text: string,
  tally: RemovalTally,
  hasTagFilter: boolean,
  keepsPlaceholders = false,
): string {
  return new VisibleTextReader(text, tally, hasTagFilter, keepsPlaceholders).read();
}

const SPECIAL = /[\\`<!\]\n]/g;
const PUNCTUATION = /[!-/:-@[-`{-~]/;
/** The first word names the language; the rest of the line is not shown. */
const LANGUAGE = /^[ \t]*([\w+#.-]{0,40})([^\n]*)/;
/** A comment to a browser, text in Markdown. */
const BOGUS_COMMENT = /^<!(?!--|\[CDATA\[|[A-Za-z])/;
const LIST_ITEM = /^[ \t>]{0,100}(?:[-+*]|\d{1,9}[.)])(?:[ \t]|$)/m;
/** A line end, and the indentation of a line that is not blank. */
const INDENT = /\n[ \t>]*(?![ \t>\n])/g;
const BLANK_LINE = /[ \t>]*(?:\n|$)/y;
/** At most three short words. */
const PLACEHOLDER = /^<[\w.-]{1,30}(?: [\w.-]{1,20}){0,2}>$/;
/** Limit for the cost of unclosed tags, in multiples of the text's length. */
const UNCLOSED_TAG_BUDGET = 20;

class VisibleTextReader {
  readonly #text: string;
  readonly #tally: RemovalTally;
  readonly #hasTagFilter: boolean;
  readonly #keepsPlaceholders: boolean;
  readonly #out: string[] = [];
  #at = 0;
  /** Where the paragraph or HTML block begins. */
  #blockStart = 0;
  /** Characters read for tags that turned out to be unclosed. */
  #wasted = 0;
  /** Position of the next closing mark of each kind. */
  readonly #nextCloses = new Map<string, number>();
  /** Whether the lines here begin with a `>` of their own, which ends no tag. */
  #isQuoted = false;
  /** Columns by which these lines are indented, if they may belong to the item of a list. */
  #itemIndent = 0;
  readonly #firstItem: number;
  #footnotes: ReadonlySet<string> | undefined;

  constructor(text: string, tally: RemovalTally, hasTagFilter: boolean, keepsPlaceholders: boolean) {
    this.#text = text;
    this.#tally = tally;
    this.#hasTagFilter = hasTagFilter;
    this.#keepsPlaceholders = keepsPlaceholders;
    this.#firstItem = LIST_ITEM.exec(text)?.index ?? text.length;
  }

  read(): string {
    while (this.#at < this.#text.length) {
      const chunk = readChunk(this.#text, this.#at);
      this.#blockStart = this.#at;
      if (chunk.kind === 'code') this.#readCode(chunk);
      else if (chunk.kind === 'table') this.#readTable(chunk);
      else this.#readMarkup(chunk);
    }
    return this.#out.join('');
  }

  #readCode({ from, to }: Chunk): void {
    const fence = /^(?:`+|~+)/.exec(this.#text.slice(from, to))?.[0] ?? '';
    const [infoString = '', language = '', rest = ''] = LANGUAGE.exec(this.#text.slice(from + fence.length, to)) ?? [];
    if (rest.trim() !== '') this.#tally.add('attribute');
    this.#out.push(fence, language, this.#text.slice(from + fence.length + infoString.length, to));
    this.#at = to;
  }

  /** Reads each row alone: no code span or tag continues in the next row. */
  #readTable({ to }: Chunk): void {
    const columns = countTableColumns(this.#text, this.#at) ?? 0;
    while (this.#at < to) {
      const next = findNextLine(this.#text, this.#at);
      const end = this.#text[next - 1] === '\n' ? next - 1 : next;
      const extra = findExtraCells(this.#text, this.#at, end, columns);
      this.#readMarkup({ kind: 'text', from: this.#at, to: extra });
      if (/[^|\s]/.test(this.#text.slice(this.#at, end))) {
        this.#tally.add('cell');
        this.#at = this.#skipHidden(end, to, false);
      }
      this.#at = this.#keep(Math.max(this.#at, next));
    }
  }

  /** What is removed may reach beyond the end of the chunk; the next chunk begins there. */
  #readMarkup({ kind, to }: Chunk): void {
    const isParagraph = kind === 'text';
    const containers = matchAt(CONTAINERS, this.#text, this.#at)?.[0] ?? '';
    this.#isQuoted = containers.includes('>');
    this.#itemIndent = !isParagraph && this.#at >= this.#firstItem ? containers.length : 0;
    const marks = scanMarks(this.#text, this.#at, to);
    this.#beginLine(marks, to);
    while (this.#at < to) {
      SPECIAL.lastIndex = this.#at;
      const next = Math.min(SPECIAL.exec(this.#text)?.index ?? to, to);
      this.#at = this.#keep(next);
      if (next === to) return;
      this.#at = this.#readSpecial(this.#text[next] ?? '', to, marks, isParagraph);
      if (this.#text[next] === '\n') this.#beginLine(marks, to);
    }
  }

  /**
   * Writes what remains of the construct that begins here, and returns where to continue. Whether something is an HTML
   * block depends on everything before it, so links and images are removed there too; code and escapes, which keep
   * more, do not count there.
   */
  #readSpecial(character: string, to: number, marks: ParagraphMarks, isParagraph: boolean): number {
    const next = this.#text[this.#at + 1] ?? '';
    if (character === '<') return this.#readHtml(to, isParagraph);
    if (character === '!' && next === '[') return this.#readImage(marks, to, isParagraph);
    if (character === ']' && next === '(' && (marks.isClose(this.#at) || !isParagraph))
      return this.#readLink(to, isParagraph);
    if (character === '\\' && isParagraph) return this.#keep(this.#at + (PUNCTUATION.test(next) ? 2 : 1));
    if (character === '`' && isParagraph) return this.#readCodeSpan(marks, to);
    return this.#keep(this.#at + 1);
  }

  #keep(to: number): number {
    this.#out.push(this.#text.slice(this.#at, to));
    return to;
  }

  #skip(to: number, kind: HiddenKind): number {
    this.#tally.add(kind);
    return to;
  }

  #skipRest(kind: HiddenKind): number {
    this.#tally.add('rest');
    return this.#skip(this.#text.length, kind);
  }

  /** Skips what is not rendered. If it is HTML after all, a tag or comment may start in it and end after it. */
  #skipHidden(end: number, to: number, isParagraph: boolean): number {
    const kept = this.#out.length;
    while (!isParagraph) {
      const next = this.#text.slice(this.#at, end).indexOf('<');
      if (next < 0) break;
      this.#at += next;
      this.#at = this.#readHtml(to, false);
    }
    this.#out.length = kept;
    if (this.#at <= end) return end;
    // To be safe, the rest of the line where the tag ends counts as hidden too.
    const lineEnd = this.#text.indexOf('\n', this.#at);
    return lineEnd < 0 ? this.#text.length : lineEnd;
  }

  #readCodeSpan(marks: ParagraphMarks, to: number): number {
    let end = this.#at;
    while (this.#text[end] === '`') end += 1;
    return this.#keep(Math.min(marks.afterCode(this.#at, end - this.#at) ?? end, to));
  }

  #readImage(marks: ParagraphMarks, to: number, isParagraph: boolean): number {
    const close = marks.closeOf(this.#at + 1);
    if (close === undefined) return this.#keep(this.#at + 2);
    const tail = parseLinkTail(this.#text, close + 1, to);
    const reference = this.#text[close + 1] === '[' ? marks.closeOf(close + 1) : undefined;
    if (`${this.#text.slice(this.#at + 2, close)}${tail?.title ?? ''}`.trim() !== '') this.#tally.add('image');
    this.#out.push(IMAGE_PLACEHOLDER);
    return this.#skipHidden(tail?.end ?? (reference ?? close) + 1, to, isParagraph && tail !== undefined);
  }

  #readLink(to: number, isParagraph: boolean): number {
    const tail = parseLinkTail(this.#text, this.#at + 1, to);
    // In HTML a tag may begin there.
    const isAddress = isParagraph || tail?.address.includes('<', 1) === false;
    if (tail === undefined || !isAddress) return this.#keep(this.#at + 1);
    if (tail.title.trim() !== '') this.#tally.add('title');
    this.#out.push(`](${tail.address})`);
    return this.#skipHidden(tail.end, to, isParagraph);
  }

  #beginLine(marks: ParagraphMarks, to: number): void {
    this.#skipDefinitions(marks, to);
    const [fence] = matchAt(INNER_FENCE, this.#text, this.#at) ?? [];
    if (fence === undefined || this.#at + fence.length > to) return;
    this.#at = this.#keep(this.#at + fence.length);
    const lineEnd = this.#text.indexOf('\n', this.#at);
    const end = lineEnd < 0 ? to : lineEnd;
    if (this.#text.slice(this.#at, end).trim() !== '') this.#tally.add('attribute');
    this.#at = this.#skipHidden(end, to, false);
  }

  /** Removes all definitions that begin at this line. */
  #skipDefinitions(marks: ParagraphMarks, to: number): void {
    while (this.#at < to) {
      const definition = parseDefinition(this.#text, this.#at, marks.closeOf, to);
      if (definition === undefined || (definition.isFootnote && this.#isReferenced(definition.label))) return;
      this.#tally.add('definition');
      this.#at = this.#skipHidden(definition.end, to, false);
      if (this.#text[this.#at] === '\n') this.#at = this.#keep(this.#at + 1);
    }
  }

  #isReferenced(label: string): boolean {
    this.#footnotes ??= new Set(
      [...this.#text.matchAll(/\[(\^[^\]\s]{1,100})\](?!:)/g)].map((match) => match[1] ?? ''),
    );
    return this.#footnotes.has(label);
  }

  #readHtml(to: number, isParagraph: boolean): number {
    const link = isParagraph ? matchAt(AUTOLINK, this.#text, this.#at) : undefined;
    if (link !== undefined) return this.#keep(this.#at + link[0].length);
    const begin = this.#text.slice(this.#at, this.#at + 9);
    if (/^<(?:[!?]|\/(?![A-Za-z]))/.test(begin)) return this.#skipDeclaration(begin, to, isParagraph);
    const [inlineTag] = (isParagraph && matchAt(TAG, this.#text, this.#at)) || [];
    if (isParagraph && (inlineTag === undefined || this.#at + inlineTag.length > to)) return this.#keep(this.#at + 1);
    if (this.#hasTagFilter && matchAt(FILTERED_TAG, this.#text, this.#at)) return this.#readFilteredTag(inlineTag);
    if (this.#wasted > UNCLOSED_TAG_BUDGET * this.#text.length) return this.#skipRest('instruction');
    const tag = parseTag(this.#text, this.#at, to);
    if (tag === undefined) return this.#keep(this.#at + 1);
    if (tag !== 'open') return this.#readTag(tag, to, isParagraph);
    this.#wasted += to - this.#at;
    // A paragraph shows an unclosed tag; in HTML it swallows everything after it.
    return isParagraph ? this.#keep(this.#at + 1) : this.#skipRest('instruction');
  }

  /** Only its `<` is escaped, so markup may begin in its attributes. */
  #readFilteredTag(inlineTag = '<'): number {
    const mayOpenMarkup = inlineTag.includes('<', 1) || /\n[ \t]*>/.test(inlineTag);
    return mayOpenMarkup ? this.#skipRest('attribute') : this.#keep(this.#at + inlineTag.length);
  }

  #skipElement(tag: HtmlTag, to: number, isParagraph: boolean): number {
    const end = findElementEnd(this.#text, tag);
    if (end !== undefined) return this.#skip(end, 'element');
    this.#wasted += this.#text.length - this.#at;
    // Other tags in the paragraph could keep the element open.
    const isAlone = this.#text.slice(this.#blockStart, to).split('<', 3).length === 2;
    const isLastLine = this.#text[to - 1] === '\n' && matchAt(BLANK_LINE, this.#text, to) !== undefined;
    const isClosed = isParagraph && endsWithParagraph(tag) && isAlone && isLastLine;
    return isClosed ? this.#skip(to - 1, 'element') : this.#skipRest('element');
  }

  #readTag(tag: HtmlTag, to: number, isParagraph: boolean): number {
    if (hidesContent(tag)) return this.#skipElement(tag, to, isParagraph);
    const isClosed = (name: string) => !isParagraph || Number.isFinite(this.#findNext(`</${name}`, tag.end));
    if (tag.name === 'br') this.#out.push('\n');
    if (tag.name === 'img' || tag.name === 'image') {
      if (/\b(?:alt|title|aria-[\w-]+)\s{0,9}=/i.test(tag.attributes)) this.#tally.add('image');
      this.#out.push(IMAGE_PLACEHOLDER);
    } else if (hasTextAttribute(tag)) this.#tally.add('attribute');
    else if (isMeantAsText(tag, isClosed)) {
      if (this.#keepsPlaceholders && PLACEHOLDER.test(this.#text.slice(this.#at, tag.end))) return this.#keep(tag.end);
      this.#tally.add('markup');
    }
    return this.#findRealTagEnd(tag.end);
  }

  /** Returns the real end of a tag that seems to end with the `>` at the beginning of a quoted line. */
  #findRealTagEnd(end: number): number {
    let real = end;
    while (this.#isQuoted && real < this.#text.length && isQuoteMark(this.#text, real - 1)) {
      const marks = matchAt(CONTAINERS, this.#text, real)?.[0] ?? '';
      const next = this.#text.indexOf('>', real + marks.length);
      if (next < 0) return this.#text.length;
      real = next + 1;
    }
    if (real > end) this.#tally.add('attribute');
    return real;
  }

  /** Caches the result while it lies ahead; otherwise unclosed openings would take quadratic time. */
  #findNext(close: string, from: number): number {
    const known = this.#nextCloses.get(close);
    if (known !== undefined && known >= from) return known;
    const found = this.#text.indexOf(close, from);
    const next = found < 0 ? Number.POSITIVE_INFINITY : found;
    this.#nextCloses.set(close, next);
    return next;
  }

  /** Skips comments, declarations, processing instructions, and end tags without a name. */
  #skipDeclaration(begin: string, to: number, isParagraph: boolean): number {
    if (isParagraph && BOGUS_COMMENT.test(begin)) return this.#keep(this.#at + 1);
    const isComment = begin.startsWith('<!--');
    const close = CLOSING_MARKS.find(([opening]) => begin.startsWith(opening))?.[1] ?? '>';
    const found = this.#findNext(close, this.#at + 2);
    const end = close === '>' ? this.#findRealTagEnd(found + 1) : found + close.length;
    const isClosed = end <= to;
    if (!isClosed && isParagraph) return this.#keep(this.#at + 1);
    const inside = this.#text.slice(this.#at, isClosed ? found : this.#at);
    // A blockquote ends at a line without `>`, and markup that is open there stays open.
    const leavesQuote = this.#isQuoted && /\n(?![ \t]*>)/.test(inside);
    // The same applies to a list item at a line with less indentation.
    const leavesItem = [...inside.matchAll(INDENT)].some(([line]) => line.length <= this.#itemIndent);
    const hidesRest =
      !isClosed || leavesQuote || leavesItem || (!isComment && close !== '>' && leavesMarkupOpen(inside));
    const kind = isComment ? 'comment' : 'instruction';
    return hidesRest ? this.#skipRest(kind) : this.#skip(end, kind);
  }
}

/** Replaces an image without repeating its text. */
const IMAGE_PLACEHOLDER = '[image]';
const CLOSING_MARKS = [
  ['<!--', '-->'],
  ['<![CDATA[', ']]>'],
  ['<?', '?>'],
] as const;
