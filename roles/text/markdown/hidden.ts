import { AUTOLINK, type Chunk, chunkAt, INNER_FENCE, TAG } from './chunks.ts';
import { afterElement, type HtmlTag, hidesContent, isQuoteMark, leavesOpen, saysSomething, tagAt } from './html-tag.ts';
import { CONTAINERS, matchAt, nextLine } from './lines.ts';
import { definitionAt, linkTailAt } from './links.ts';
import { type Marks, marksOf } from './paragraph-marks.ts';
import type { Tally } from './removed.ts';
import { columnsAt, extraCellsAt } from './table-cells.ts';

/**
 * Returns a Markdown text as GitHub shows it, still as Markdown: without comments, tags, texts of images, titles,
 * hidden elements, definitions and table cells without a column. In doubt it removes something visible rather than keep
 * something hidden. Linear in the length of the text.
 */
export function withoutHidden(text: string, tally: Tally): string {
  return new Reader(text, tally).read();
}

const SPECIAL = /[\\`<!\]\n]/g;
const PUNCTUATION = /[!-/:-@[-`{-~]/;
/** The first word names the language; the rest of the line is not shown. */
const LANGUAGE = /^[ \t]*([\w+#.-]{0,40})([^\n]*)/;
/** A comment to a browser, text in Markdown. */
const NO_DECLARATION = /^<!(?!--|\[CDATA\[|[A-Za-z])/;
const ITEM = /^[ \t>]{0,100}(?:[-+*]|\d{1,9}[.)])(?:[ \t]|$)/m;
/** A line end, and the indentation of a line that is not blank. */
const INDENT = /\n[ \t>]*(?![ \t>\n])/g;
/** Limit for the cost of unclosed tags, in lengths of the text. */
const OPEN_TAGS = 20;

class Reader {
  readonly #text: string;
  readonly #tally: Tally;
  readonly #out: string[] = [];
  #at = 0;
  /** Characters read for tags that turned out to be unclosed. */
  #wasted = 0;
  /** Position of the next closing mark of each kind. */
  readonly #nexts = new Map<string, number>();
  /** Whether the lines here begin with a `>` of their own, which ends no tag. */
  #isQuoted = false;
  /** Columns by which these lines are indented, if they may belong to the item of a list. */
  #itemIndent = 0;
  readonly #firstItem: number;
  #footnotes: ReadonlySet<string> | undefined;

  constructor(text: string, tally: Tally) {
    this.#text = text;
    this.#tally = tally;
    this.#firstItem = ITEM.exec(text)?.index ?? text.length;
  }

  read(): string {
    while (this.#at < this.#text.length) {
      const chunk = chunkAt(this.#text, this.#at);
      if (chunk.kind === 'code') this.#code(chunk);
      else if (chunk.kind === 'table') this.#table(chunk);
      else this.#marked(chunk);
    }
    return this.#out.join('');
  }

  #code({ from, to }: Chunk): void {
    const fence = /^(?:`+|~+)/.exec(this.#text.slice(from, to))?.[0] ?? '';
    const [whole = '', language = '', rest = ''] = LANGUAGE.exec(this.#text.slice(from + fence.length, to)) ?? [];
    if (rest.trim() !== '') this.#tally.add('attribute');
    this.#out.push(fence, language, this.#text.slice(from + fence.length + whole.length, to));
    this.#at = to;
  }

  /** Reads each row alone: no code span or tag continues in the next row. */
  #table({ to }: Chunk): void {
    const columns = columnsAt(this.#text, this.#at) ?? 0;
    while (this.#at < to) {
      const next = nextLine(this.#text, this.#at);
      const end = this.#text[next - 1] === '\n' ? next - 1 : next;
      const extra = extraCellsAt(this.#text, this.#at, end, columns);
      this.#marked({ kind: 'text', from: this.#at, to: extra });
      if (/[^|\s]/.test(this.#text.slice(this.#at, end))) {
        this.#tally.add('cell');
        this.#at = this.#pass(end, to, false);
      }
      this.#at = this.#keep(Math.max(this.#at, next));
    }
  }

  /** What is removed may reach beyond the end of the chunk; the next chunk begins there. */
  #marked({ kind, to }: Chunk): void {
    const isParagraph = kind === 'text';
    const containers = matchAt(CONTAINERS, this.#text, this.#at)?.[0] ?? '';
    this.#isQuoted = containers.includes('>');
    this.#itemIndent = !isParagraph && this.#at >= this.#firstItem ? containers.length : 0;
    const marks = marksOf(this.#text, this.#at, to);
    this.#beginLine(marks, to);
    while (this.#at < to) {
      SPECIAL.lastIndex = this.#at;
      const next = Math.min(SPECIAL.exec(this.#text)?.index ?? to, to);
      this.#at = this.#keep(next);
      if (next === to) return;
      this.#at = this.#special(this.#text[next] ?? '', to, marks, isParagraph);
      if (this.#text[next] === '\n') this.#beginLine(marks, to);
    }
  }

  /**
   * Writes what remains of the construct that begins here, and returns where to continue. Whether something is an HTML
   * block depends on everything before it, so links and images are removed there too; code and escapes, which keep
   * more, do not count there.
   */
  #special(character: string, to: number, marks: Marks, isParagraph: boolean): number {
    const next = this.#text[this.#at + 1] ?? '';
    if (character === '<') return this.#html(to, isParagraph);
    if (character === '!' && next === '[') return this.#image(marks, to, isParagraph);
    if (character === ']' && next === '(' && (marks.isClose(this.#at) || !isParagraph))
      return this.#link(to, isParagraph);
    if (character === '\\' && isParagraph) return this.#keep(this.#at + (PUNCTUATION.test(next) ? 2 : 1));
    if (character === '`' && isParagraph) return this.#codeSpan(marks, to);
    return this.#keep(this.#at + 1);
  }

  #keep(to: number): number {
    this.#out.push(this.#text.slice(this.#at, to));
    return to;
  }

  #skip(to: number, kind: 'comment' | 'element' | 'instruction'): number {
    this.#tally.add(kind);
    return to;
  }

  /** Skips what is not shown. If it is HTML after all, a tag or comment may begin in it and end behind it. */
  #pass(end: number, to: number, isParagraph: boolean): number {
    const kept = this.#out.length;
    while (!isParagraph) {
      const next = this.#text.slice(this.#at, end).indexOf('<');
      if (next < 0) break;
      this.#at += next;
      this.#at = this.#html(to, false);
    }
    this.#out.length = kept;
    if (this.#at <= end) return end;
    // In doubt the rest of the line where the tag ends is hidden too.
    const lineEnd = this.#text.indexOf('\n', this.#at);
    return lineEnd < 0 ? this.#text.length : lineEnd;
  }

  #codeSpan(marks: Marks, to: number): number {
    let end = this.#at;
    while (this.#text[end] === '`') end += 1;
    return this.#keep(Math.min(marks.afterCode(this.#at, end - this.#at) ?? end, to));
  }

  #image(marks: Marks, to: number, isParagraph: boolean): number {
    const close = marks.closeOf(this.#at + 1);
    if (close === undefined) return this.#keep(this.#at + 2);
    const tail = linkTailAt(this.#text, close + 1, to);
    const reference = this.#text[close + 1] === '[' ? marks.closeOf(close + 1) : undefined;
    if (`${this.#text.slice(this.#at + 2, close)}${tail?.title ?? ''}`.trim() !== '') this.#tally.add('image');
    this.#out.push(IMAGE);
    return this.#pass(tail?.end ?? (reference ?? close) + 1, to, isParagraph && tail !== undefined);
  }

  #link(to: number, isParagraph: boolean): number {
    const tail = linkTailAt(this.#text, this.#at + 1, to);
    // In HTML a tag may begin there.
    const isAddress = isParagraph || tail?.address.includes('<', 1) === false;
    if (tail === undefined || !isAddress) return this.#keep(this.#at + 1);
    if (tail.title.trim() !== '') this.#tally.add('title');
    this.#out.push(`](${tail.address})`);
    return this.#pass(tail.end, to, isParagraph);
  }

  #beginLine(marks: Marks, to: number): void {
    this.#definitions(marks, to);
    const [fence] = matchAt(INNER_FENCE, this.#text, this.#at) ?? [];
    if (fence === undefined || this.#at + fence.length > to) return;
    this.#at = this.#keep(this.#at + fence.length);
    const lineEnd = this.#text.indexOf('\n', this.#at);
    const end = lineEnd < 0 ? to : lineEnd;
    if (this.#text.slice(this.#at, end).trim() !== '') this.#tally.add('attribute');
    this.#at = this.#pass(end, to, false);
  }

  /** Removes all definitions that begin at this line. */
  #definitions(marks: Marks, to: number): void {
    while (this.#at < to) {
      const definition = definitionAt(this.#text, this.#at, marks.closeOf, to);
      if (definition === undefined || (definition.isFootnote && this.#isReferredTo(definition.label))) return;
      this.#tally.add('definition');
      this.#at = this.#pass(definition.end, to, false);
      if (this.#text[this.#at] === '\n') this.#at = this.#keep(this.#at + 1);
    }
  }

  #isReferredTo(label: string): boolean {
    this.#footnotes ??= new Set(
      [...this.#text.matchAll(/\[(\^[^\]\s]{1,100})\](?!:)/g)].map((match) => match[1] ?? ''),
    );
    return this.#footnotes.has(label);
  }

  #html(to: number, isParagraph: boolean): number {
    const link = isParagraph ? matchAt(AUTOLINK, this.#text, this.#at) : undefined;
    if (link !== undefined) return this.#keep(this.#at + link[0].length);
    const begin = this.#text.slice(this.#at, this.#at + 9);
    if (/^<(?:[!?]|\/(?![A-Za-z]))/.test(begin)) return this.#declaration(begin, to, isParagraph);
    const [written] = (isParagraph && matchAt(TAG, this.#text, this.#at)) || [];
    if (isParagraph && (written === undefined || this.#at + written.length > to)) return this.#keep(this.#at + 1);
    const limit = OPEN_TAGS * this.#text.length;
    if (this.#wasted > limit) return this.#skip(this.#text.length, 'instruction');
    const tag = tagAt(this.#text, this.#at, to);
    if (tag === undefined) return this.#keep(this.#at + 1);
    if (tag !== 'open') return this.#tag(tag);
    this.#wasted += to - this.#at;
    // A paragraph shows an unclosed tag; in HTML it swallows everything after it.
    return isParagraph ? this.#keep(this.#at + 1) : this.#skip(this.#text.length, 'instruction');
  }

  #tag(tag: HtmlTag): number {
    if (hidesContent(tag)) return this.#skip(afterElement(this.#text, tag), 'element');
    if (tag.name === 'br') this.#out.push('\n');
    if (tag.name === 'img' || tag.name === 'image') {
      if (/\b(?:alt|title|aria-[\w-]+)\s{0,9}=/i.test(tag.attributes)) this.#tally.add('image');
      this.#out.push(IMAGE);
    } else if (saysSomething(tag)) this.#tally.add('attribute');
    return this.#afterMarks(tag.end);
  }

  /** Returns the real end of a tag that seems to end with the `>` at the beginning of a quoted line. */
  #afterMarks(end: number): number {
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

  /** Searches once while the result lies ahead; otherwise unclosed openings would cost the square of their number. */
  #next(close: string, from: number): number {
    const known = this.#nexts.get(close);
    if (known !== undefined && known >= from) return known;
    const found = this.#text.indexOf(close, from);
    const next = found < 0 ? Number.POSITIVE_INFINITY : found;
    this.#nexts.set(close, next);
    return next;
  }

  /** Skips comments, declarations, processing instructions, and end tags without a name. */
  #declaration(begin: string, to: number, isParagraph: boolean): number {
    if (isParagraph && NO_DECLARATION.test(begin)) return this.#keep(this.#at + 1);
    const isComment = begin.startsWith('<!--');
    const close = CLOSES.find(([opening]) => begin.startsWith(opening))?.[1] ?? '>';
    const found = this.#next(close, this.#at + 2);
    const end = close === '>' ? this.#afterMarks(found + 1) : found + close.length;
    const isClosed = end <= to;
    if (!isClosed && isParagraph) return this.#keep(this.#at + 1);
    const inside = this.#text.slice(this.#at, isClosed ? found : this.#at);
    // A quote ends at a line without its mark, and what is open there stays open.
    const leavesQuote = this.#isQuoted && /\n(?![ \t]*>)/.test(inside);
    // So does an item at a line that is indented less.
    const leavesItem = [...inside.matchAll(INDENT)].some(([line]) => line.length <= this.#itemIndent);
    const hidesRest = !isClosed || leavesQuote || leavesItem || (!isComment && close !== '>' && leavesOpen(inside));
    return this.#skip(hidesRest ? this.#text.length : end, isComment ? 'comment' : 'instruction');
  }
}

/** Replaces an image without repeating its text. */
const IMAGE = '[image]';
const CLOSES = [
  ['<!--', '-->'],
  ['<![CDATA[', ']]>'],
  ['<?', '?>'],
] as const;
